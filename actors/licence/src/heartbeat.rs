//! What a till and its store tell each other, in [`HeartbeatRpc`], and the terms that both keep.

use std::time::Duration;

use link::requests::LinkRequest;
use runtime::clock::MINUTE_MS;
use serde::{Deserialize, Serialize};

use crate::check_in::{CheckInGrant, NAME_BYTES_MAX};
use crate::documents::{Allotment, Licence, PRODUCTS, SeatLease};
use crate::fingerprint::Computer;
use crate::grace::{self, GraceStage, LicenceFault};
use crate::keys::vendor_keys;
use crate::reason::LicenceReason;
use crate::signed::Signed;

/// Ten missed heartbeats free a seat.
pub const LEASE_MS: i64 = 10 * MINUTE_MS;
/// The pause between heartbeats of a till, and between check-ins of a store.
pub(crate) const PAUSE: Duration = Duration::from_secs(60);
/// This is the pause while a seat or an answer is missing.
pub(crate) const SHORT_PAUSE: Duration = Duration::from_secs(5);
/// This is the pause while the line is down, when trying sends nothing.
pub(crate) const OFFLINE_PAUSE: Duration = Duration::from_secs(1);

/// A till takes, renews or gives back its seat at its store.
pub enum HeartbeatRpc {}

impl LinkRequest for HeartbeatRpc {
    const ID: u32 = 16;
    type Params = Heartbeat;
    type Response = Option<HeartbeatReply>;
}

/// Safe to repeat. The answer is a [`HeartbeatReply`], or nil from a store that has never heard from the head office.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    pub product: String,
    pub modules: Vec<String>,
    pub computer: Computer,
    pub occasion: HeartbeatReason,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HeartbeatReason {
    Routine,
    /// A cashier is waiting, so the store tries the head office before it refuses.
    OpeningShift,
    /// The till gives its seat back.
    Stopping,
}

impl Heartbeat {
    pub(crate) fn is_valid(&self) -> bool {
        let mut texts = self.computer.parts.iter().chain([&self.computer.name]);
        PRODUCTS.contains(&self.product.as_str()) && texts.all(|text| text.len() <= NAME_BYTES_MAX)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeartbeatReply {
    pub grant: CheckInGrant,
    /// Without a seat it ends when it begins, and only tells the store's time.
    pub lease: Signed<SeatLease>,
    /// [`LicenceReason::Overdue`]: a seat is probably free, but the head office cannot be asked.
    pub refusal: Option<LicenceReason>,
}

/// A [`CheckInGrant`] whose signatures are good. It is stored as signed, and checked again when it is read.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "CheckInGrant", into = "CheckInGrant")]
pub(crate) struct VerifiedGrant {
    pub(crate) grant: CheckInGrant,
    pub(crate) licence: Option<Licence>,
    pub(crate) allotment: Allotment,
}

impl TryFrom<CheckInGrant> for VerifiedGrant {
    type Error = LicenceReason;
    fn try_from(grant: CheckInGrant) -> Result<VerifiedGrant, LicenceReason> {
        let licence = grant.licence.as_ref().map(|licence| licence.verify(&vendor_keys())).transpose()?;
        let allotment = grant.allotment.verify(&[grant.authority])?;
        if allotment.licence_serial != licence.as_ref().map(|licence| licence.serial) {
            return Err(LicenceReason::Forged);
        }
        Ok(VerifiedGrant { grant, licence, allotment })
    }
}

impl From<VerifiedGrant> for CheckInGrant {
    fn from(terms: VerifiedGrant) -> CheckInGrant {
        terms.grant
    }
}

impl VerifiedGrant {
    /// Refuses to go back to an older licence, to an older allotment, or to no licence at all.
    pub(crate) fn may_replace(&self, current: Option<&VerifiedGrant>) -> Result<(), LicenceReason> {
        let Some(licence) = &self.licence else {
            let had_licence = current.is_some_and(|current| current.licence.is_some());
            return if had_licence { Err(LicenceReason::Removed) } else { Ok(()) };
        };

        // A head office that was set up anew is another chain to the vendor, whose serials may start again.
        let current = current.filter(|current| current.grant.authority == self.grant.authority);
        licence.may_replace(current.and_then(|current| current.licence.as_ref()), &self.grant.authority)?;
        match current {
            Some(current) if self.allotment.serial < current.allotment.serial => Err(LicenceReason::Older),
            _ => Ok(()),
        }
    }

    /// Returns the fault that concerns all the store's tills at the trusted time `now_ms`.
    pub(crate) fn fault(&self, now_ms: i64) -> Option<LicenceFault> {
        let Allotment { removed_ms, module_grace_ms, issued_ms, remark, .. } = self.allotment;
        let Some(licence) = &self.licence else {
            let is_unlicensed = remark == Some(LicenceReason::Unlicensed);
            return is_unlicensed.then(|| LicenceFault::new(LicenceReason::Unlicensed, GraceStage::Marked));
        };
        let licence_fault = grace::fault(licence, removed_ms, issued_ms, now_ms);
        let module_fault = grace::module_fault(licence, module_grace_ms, now_ms);
        LicenceFault::worst([licence_fault, module_fault].into_iter().flatten())
    }

    /// Why a till that finds no free seat is refused. It is not refused while seats cannot be counted.
    pub(crate) fn shortage(&self, now_ms: i64) -> Option<LicenceReason> {
        if self.licence.is_none() || now_ms >= self.allotment.until_ms {
            return None;
        }
        match self.allotment.remark {
            Some(LicenceReason::Recounting) => None,
            Some(LicenceReason::TooManyStores) => Some(LicenceReason::TooManyStores),
            _ => Some(LicenceReason::NoSeat),
        }
    }
}
