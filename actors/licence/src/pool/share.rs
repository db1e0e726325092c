//! One store's share of the pool, the sums over all stores, and how many seats a store gets.

use std::collections::BTreeMap;

use domain::ids::{StoreId, TillId};
use serde::{Deserialize, Serialize};

use crate::check_in::LicensedMachine;
use crate::keys::LicencePublicKey;

/// The seats of one product, in a store or in the chain.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatUsage {
    /// The latest allotment gave this many seats.
    pub allotted: u32,
    /// Allotted, or taken back but not released yet. This is what the ceiling limits.
    pub held: u32,
    pub in_use: u32,
    /// Running tills without a seat.
    pub waiting: u32,
}

impl SeatUsage {
    /// How many seats this store should have, given what all `others` have together.
    pub(super) fn fair_share(self, others: SeatUsage, ceiling: u32, needed: u32, wanted: u32) -> u32 {
        let in_use = needed.min(self.allotted);
        let all_in_use = in_use + others.in_use;
        if all_in_use > ceiling {
            // The licence shrank. The first store to check in must not bear the whole cut.
            let part = u64::from(in_use) * u64::from(ceiling) / u64::from(all_in_use);
            return ceiling.saturating_sub(others.in_use).max(u32::try_from(part).unwrap_or(in_use));
        }

        let unclaimed = ceiling.saturating_sub(others.allotted + others.waiting);
        let available = ceiling.saturating_sub(others.held).max(self.allotted);
        needed.max(wanted.min(unclaimed)).min(available)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreShare {
    pub store: StoreId,
    /// When its allotment ends. `None`: the store is not in the pool.
    pub until_ms: Option<i64>,
    /// Its last check-in, up to an hour behind.
    pub renewed_ms: i64,
    /// The licence covers fewer stores than there are, and not this one.
    pub is_uncovered: bool,
    pub products: BTreeMap<String, SeatUsage>,
    pub machines: Vec<LicensedMachine>,
    pub modules: Vec<String>,
    pub(super) key: Option<LicencePublicKey>,
    pub(super) serial: u64,
    /// Machines that the store has yet to be told to forget.
    pub(super) dropped: Vec<TillId>,
}

impl StoreShare {
    pub fn new(store: StoreId) -> StoreShare {
        StoreShare {
            store,
            until_ms: None,
            renewed_ms: 0,
            is_uncovered: false,
            products: BTreeMap::new(),
            machines: Vec::new(),
            modules: Vec::new(),
            key: None,
            serial: 0,
            dropped: Vec::new(),
        }
    }

    /// Whether `machines` differ from the known ones in more than the times of their heartbeats.
    pub(super) fn differs_from(&self, machines: &[LicensedMachine]) -> bool {
        let timeless = |machine: &LicensedMachine| LicensedMachine { seen_ms: 0, ..machine.clone() };
        self.machines.iter().map(timeless).ne(machines.iter().map(timeless))
    }
}

/// These are kept up to date with every change, so that a check-in costs the same in a chain of any size.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PoolTotals {
    pub stores: u32,
    pub uncovered: u32,
    /// Stores that have not checked in since the head office started.
    pub absent: u32,
    pub tills: u32,
    pub products: BTreeMap<String, SeatUsage>,
    /// How many stores use each module.
    pub modules: BTreeMap<String, u32>,
}

impl PoolTotals {
    pub fn usage(&self, product: &str) -> SeatUsage {
        self.products.get(product).copied().unwrap_or_default()
    }

    /// Adds or subtracts a share, as `combine` does.
    pub(super) fn count(&mut self, share: &StoreShare, is_absent: bool, combine: fn(u32, u32) -> u32) {
        if share.until_ms.is_none() {
            return;
        }
        self.stores = combine(self.stores, 1);
        self.uncovered = combine(self.uncovered, share.is_uncovered.into());
        self.absent = combine(self.absent, is_absent.into());
        self.tills = combine(self.tills, u32::try_from(share.machines.len()).unwrap_or(u32::MAX));

        for (product, usage) in &share.products {
            let total = self.products.entry(product.clone()).or_default();
            total.allotted = combine(total.allotted, usage.allotted);
            total.held = combine(total.held, usage.held);
            total.in_use = combine(total.in_use, usage.in_use);
            total.waiting = combine(total.waiting, usage.waiting);
        }
        self.products.retain(|_, total| *total != SeatUsage::default());

        for module in &share.modules {
            let stores = self.modules.entry(module.clone()).or_default();
            *stores = combine(*stores, 1);
        }
        self.modules.retain(|_, stores| *stores > 0);
    }
}
