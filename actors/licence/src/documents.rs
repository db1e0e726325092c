//! The four signed documents: the vendor's licence, the head office's allotment, a store's lease and release.
//!
//! Times are milliseconds since 1970, by the signer's [`crate::time::LicenceTime`].

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use domain::ids::{StoreId, TillId};
use runtime::clock::DAY_MS;
use serde::{Deserialize, Serialize};

use crate::keys::LicencePublicKey;
use crate::reason::LicenceReason;
use crate::signed::Signable;
use crate::time::start_ms;

/// The product of a retail till.
pub const RETAIL: &str = "store";
pub const PRODUCTS: [&str; 3] = [RETAIL, "service", "show"];
/// The module of a store that has label scales in its settings.
pub const SCALES: &str = "scales";
/// The module of a store or head office that has exchange partners in its settings.
pub const EXCHANGE: &str = "exchange";
pub const RETAIL_MODULES: [&str; 2] = [SCALES, EXCHANGE];
/// How many tills a single store runs without a licence and without a banner.
pub const FREE_TILLS: u32 = 2;
pub(crate) const OFFLINE_DAYS_MIN: u16 = 30;

/// Seats by product. A product that is not listed has none.
pub type Seats = BTreeMap<String, u32>;

pub fn seats_of(seats: &Seats, product: &str) -> u32 {
    seats.get(product).copied().unwrap_or(0)
}

/// The terms that a chain has bought.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Licence {
    pub customer: String,
    /// The [`LicencePublicKey::chain_id`] of the only head office that accepts it. `None`: any.
    pub chain: Option<String>,
    pub serial: u64,
    pub issued: NaiveDate,
    /// The last valid day, in UTC. `None`: perpetual.
    pub expires: Option<NaiveDate>,
    pub grace_days: u16,
    pub after_grace: AfterGrace,
    /// How many stores it covers. `None`: any number.
    pub sites: Option<u32>,
    pub products: BTreeMap<String, Entitlement>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum AfterGrace {
    /// Tills keep selling, marked as unlicensed.
    #[default]
    Sell,
    /// Tills refuse new shifts.
    Refuse,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entitlement {
    pub seats: u32,
    pub overage_percent: u16,
    /// Without a list, all modules are included.
    pub modules: Option<BTreeSet<String>>,
}

impl Entitlement {
    pub(crate) fn includes<'a>(&self, modules: impl IntoIterator<Item = &'a String>) -> bool {
        self.modules.as_ref().is_none_or(|bought| modules.into_iter().all(|module| bought.contains(module)))
    }
}

impl Licence {
    /// Seats plus overage, rounded down.
    pub fn ceiling(&self, product: &str) -> u32 {
        let Some(bought) = self.products.get(product) else { return 0 };
        u32::try_from(u64::from(bought.seats) * (100 + u64::from(bought.overage_percent)) / 100).unwrap_or(u32::MAX)
    }

    /// How long a store works without the head office. A short grace does not shorten it: an outage is no unpaid bill.
    pub fn offline_days(&self) -> u16 {
        self.grace_days.max(OFFLINE_DAYS_MIN)
    }

    pub fn has_expired(&self, now_ms: i64) -> bool {
        self.expires.is_some_and(|last_day| now_ms >= start_ms(last_day) + DAY_MS)
    }

    pub fn covers(&self, product: &str, modules: &[String]) -> Result<(), LicenceReason> {
        let bought = self.products.get(product).ok_or(LicenceReason::NoProduct)?;
        if bought.includes(modules) { Ok(()) } else { Err(LicenceReason::NoModule) }
    }

    /// Whether it may replace `current` in the chain whose head office has the key `authority`. The same licence may.
    pub fn may_replace(&self, current: Option<&Licence>, authority: &LicencePublicKey) -> Result<(), LicenceReason> {
        let is_for_this_chain = match &self.chain {
            Some(chain) => *chain == authority.chain_id(),
            None => current.is_none_or(|current| current.customer == self.customer),
        };
        if !is_for_this_chain {
            return Err(LicenceReason::Foreign);
        }
        match current {
            Some(current) if self.serial <= current.serial && self != current => Err(LicenceReason::Older),
            _ => Ok(()),
        }
    }
}

/// A store's share of the seats. It replaces all earlier ones, and may be smaller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allotment {
    pub store: StoreId,
    /// This key signs the store's leases and releases.
    pub store_key: LicencePublicKey,
    /// It never decreases under one authority key, even across a restore, and stays the same while the share does.
    pub serial: u64,
    /// `None`: the chain never had a licence, and `seats` sets no limit.
    pub licence_serial: Option<u64>,
    pub removed_ms: Option<i64>,
    /// When grace began, if this store or the head office uses a module that was not bought.
    pub module_grace_ms: Option<i64>,
    pub issued_ms: i64,
    /// No lease may run past this.
    pub until_ms: i64,
    pub seats: Seats,
    /// Seats that no store had at the time. They tell whether a new till would get one.
    pub spare: Seats,
    /// [`LicenceReason::Unlicensed`], [`LicenceReason::TooManyStores`] or [`LicenceReason::Recounting`].
    pub remark: Option<LicenceReason>,
    pub pool: Checkpoint,
}

/// How far the pool had come. Stores bring it back, which is how a restored head office learns what it has lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkpoint {
    pub revision: u64,
    /// How many stores have ever checked in.
    pub joined: u32,
}

/// One seat, lent by a store to a till.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatLease {
    pub store: StoreId,
    pub till: TillId,
    pub product: String,
    /// The fingerprint of the till's computer.
    pub machine: Vec<String>,
    pub issued_ms: i64,
    pub until_ms: i64,
}

/// A store's promise to lease no more than `keeps` until it gets another allotment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatRelease {
    pub store: StoreId,
    /// It identifies the allotment that the store has saved.
    pub serial: u64,
    /// The allotment's seats, or the live leases where those are more.
    pub keeps: Seats,
}

impl Signable for Licence {
    const KIND: &'static str = "licence";
}

impl Signable for Allotment {
    const KIND: &'static str = "allotment";
}

impl Signable for SeatLease {
    const KIND: &'static str = "lease";
}

impl Signable for SeatRelease {
    const KIND: &'static str = "release";
}
