//! Recovery from a restored backup, which has forgotten seats that stores still hold.
//!
//! A head office cannot tell a restore from a restart, so each start skips a range of revisions and withholds free seats
//! while the stores check in. An allotment with a revision from the skipped range proves a restore, and the wait then
//! lasts until every store has been heard or every forgotten allotment has ended.

use std::ops::Range;

use runtime::clock::{HOUR_MS, MINUTE_MS};
use serde::{Deserialize, Serialize};

use super::SeatPool;
use super::share::{SeatUsage, StoreShare};
use crate::documents::{Allotment, SeatRelease, seats_of};
use crate::reason::LicenceReason;
use crate::time::SKEW_MS;

/// Time for every store that is online to check in.
pub const RECOUNT_MS: i64 = 2 * MINUTE_MS;
/// In a longer gap, stores may have joined that the pool knows nothing of.
const SHORT_STOP_MS: i64 = 2 * HOUR_MS;
const SKIPPED_REVISIONS_MIN: u64 = 1_000_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Recount {
    /// Its end is the revision at the last start.
    pub(super) skipped: Range<u64>,
    /// When a running head office last saved the pool.
    alive_ms: Option<i64>,
    earliest_end_ms: i64,
    latest_end_ms: i64,
    /// After a proven restore: how many stores must have joined for none to be missing.
    pub(super) expected: Option<u32>,
    /// Stores that joined during the recount. They do not stand in for forgotten ones.
    pub(super) newcomers: u32,
}

impl Recount {
    /// Keeps the time that is left when trusted time is corrected.
    pub(super) fn shift(&mut self, by_ms: i64) {
        self.earliest_end_ms += by_ms;
        self.latest_end_ms += by_ms;
    }
}

impl SeatPool {
    /// Call when a head-office process starts, before it answers any store.
    pub fn start(&mut self) {
        let now_ms = self.now_ms();
        let revision = self.checkpoint.revision;
        let recount = &mut self.recount;
        if revision != recount.skipped.end {
            recount.skipped.start = revision + 1;
        }
        // Revisions grow more slowly than milliseconds, so this is also past the starts that were forgotten.
        recount.skipped.end = (revision + SKIPPED_REVISIONS_MIN).max(now_ms.unsigned_abs());
        self.checkpoint.revision = recount.skipped.end;

        self.totals.absent = self.totals.stores;
        let newcomers = std::mem::take(&mut recount.newcomers);
        recount.expected = recount.expected.map(|joined| joined + newcomers);

        if self.terms.is_some() {
            recount.latest_end_ms = recount.latest_end_ms.max(now_ms + RECOUNT_MS);
            if recount.alive_ms.is_some_and(|alive_ms| now_ms - alive_ms > SHORT_STOP_MS) {
                recount.earliest_end_ms = now_ms + RECOUNT_MS;
            }
        }
        self.keep_alive();
    }

    /// Call regularly while the head office runs.
    pub fn keep_alive(&mut self) {
        self.recount.alive_ms = Some(self.now_ms() / MINUTE_MS * MINUTE_MS);
    }

    /// Whether free seats are withheld.
    pub fn is_recounting(&self) -> bool {
        let Recount { earliest_end_ms, latest_end_ms, expected, newcomers, .. } = self.recount;
        let is_incomplete =
            self.totals.absent > 0 || expected.is_some_and(|joined| self.checkpoint.joined < joined + newcomers);
        let end_ms = if is_incomplete { latest_end_ms } else { earliest_end_ms };
        self.now_ms() < end_ms
    }

    pub(super) fn end_recount_if_done(&mut self) {
        if !self.is_recounting() {
            self.recount.latest_end_ms = 0;
            self.recount.expected = None;
            self.recount.newcomers = 0;
        }
    }

    /// Compares an allotment that this pool once signed with what it remembers.
    pub(super) fn detect_restore(&mut self, share: &StoreShare, allotment: &Allotment) {
        // Times signed under an earlier licence may come from a wrong clock, which the new licence has corrected.
        if allotment.licence_serial == self.terms.as_ref().map(|terms| terms.serial) {
            self.time.witness(allotment.issued_ms);
        }

        let is_ahead = allotment.pool.revision > self.checkpoint.revision;
        if is_ahead {
            self.checkpoint.revision = allotment.pool.revision;
            self.start();
        }

        let is_forgotten =
            is_ahead || allotment.serial > share.serial || self.recount.skipped.contains(&allotment.pool.revision);
        if is_forgotten && self.terms.is_some() {
            if self.recount.expected.is_none() {
                self.recount.latest_end_ms = self.allotment_end_ms() + SKEW_MS;
            }
            self.recount.expected = self.recount.expected.max(Some(allotment.pool.joined));
        }
    }
}

impl StoreShare {
    /// Takes over a forgotten allotment.
    pub(super) fn adopt(&mut self, allotment: &Allotment, release: Option<&SeatRelease>) {
        let keeps = release.map_or(&allotment.seats, |release| &release.keeps);
        self.products.clear();
        for product in allotment.seats.keys().chain(keeps.keys()) {
            let allotted = seats_of(&allotment.seats, product);
            let held = allotted.max(seats_of(keeps, product));
            self.products.insert(product.clone(), SeatUsage { allotted, held, ..SeatUsage::default() });
        }
        self.serial = allotment.serial;
        self.until_ms = Some(allotment.until_ms);
        self.is_uncovered = allotment.remark == Some(LicenceReason::TooManyStores);
    }
}
