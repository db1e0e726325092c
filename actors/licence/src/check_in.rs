//! What a store and the head office tell each other: the bodies of [`CheckInRpc`].

use domain::ids::TillId;
use link::requests::LinkRequest;
use serde::{Deserialize, Serialize};

use crate::documents::{Allotment, Licence, SeatRelease, Seats};
use crate::keys::LicencePublicKey;
use crate::signed::Signed;

/// One store has at most this many machines.
pub const MACHINES_MAX: usize = 1_000;
const PRODUCTS_MAX: usize = 16;
const MODULES_MAX: usize = 16;
/// It limits the names of machines, products and modules.
pub const NAME_BYTES_MAX: usize = 100;

/// A store asks the head office for its share of the licensed seats.
pub enum CheckInRpc {}

impl LinkRequest for CheckInRpc {
    const ID: u32 = 15;
    type Params = CheckIn;
    type Response = CheckInGrant;
}

/// A store sends this every minute. It is safe to repeat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckIn {
    pub store_key: LicencePublicKey,
    /// The store sends the licence that it holds, in case the head office was restored from a backup.
    pub licence: Option<Signed<Licence>>,
    pub allotment: Option<Signed<Allotment>>,
    pub release: Option<Signed<SeatRelease>>,
    /// Live leases, plus tills that are waiting for one.
    pub needed: Seats,
    /// All the store's tills, including those that are off. Granted while no other store needs the seats.
    pub wanted: Seats,
    pub machines: Vec<LicensedMachine>,
    /// The retail modules that the store's settings switch on.
    pub modules: Vec<String>,
}

impl CheckIn {
    pub fn is_within_limits(&self) -> bool {
        self.machines.len() <= MACHINES_MAX
            && self.machines.iter().all(|machine| machine.name.len().max(machine.product.len()) <= NAME_BYTES_MAX)
            && self.modules.len() <= MODULES_MAX
            && self.modules.iter().all(|module| module.len() <= NAME_BYTES_MAX)
            && is_plausible(&self.needed)
            && is_plausible(&self.wanted)
    }
}

/// Whether one store could have these seats.
pub(crate) fn is_plausible(seats: &Seats) -> bool {
    seats.len() <= PRODUCTS_MAX
        && seats.iter().all(|(product, seats)| product.len() <= NAME_BYTES_MAX && *seats as usize <= MACHINES_MAX)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicensedMachine {
    pub till: TillId,
    pub product: String,
    /// The name helps people recognise the computer.
    pub name: String,
    /// This is the time of its last heartbeat.
    pub seen_ms: i64,
    pub has_seat: bool,
}

/// The answer to a [`CheckIn`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckInGrant {
    /// This key signs allotments.
    pub authority: LicencePublicKey,
    /// The newest licence ever installed, even if it was removed since.
    pub licence: Option<Signed<Licence>>,
    pub allotment: Signed<Allotment>,
    /// Tills whose machines an administrator has dropped: the store forgets them and their leases. Sent once.
    pub dropped: Vec<TillId>,
}
