//! Which documents of one till were taken. Sets rather than high-water marks, so that a late document still counts as
//! new (EX-1).

use std::collections::BTreeSet;

use domain::numbers::NumberSet;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// For how many past shifts the ids of cash movements are remembered.
const CASH_SHIFTS_KEPT: i64 = 7;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct ExportCursor {
    pub(crate) receipts: NumberSet,
    pub(crate) openings: NumberSet,
    pub(crate) closings: NumberSet,
    /// Cash movements have no numbers. All of them before this shift are taken.
    pub(crate) cash_from_shift: i64,
    /// Shift and id of the others that are taken.
    pub(crate) cash: BTreeSet<(i64, Uuid)>,
}

/// Identifies a document within its till.
#[derive(Clone, Copy)]
pub(crate) enum DocumentKey {
    Opening,
    Receipt(i64),
    Cash(Uuid),
    Closing,
}

impl ExportCursor {
    pub(crate) fn take(&mut self, shift: i64, key: DocumentKey) {
        match key {
            DocumentKey::Opening => self.openings.insert(shift),
            DocumentKey::Receipt(sequence) => self.receipts.insert(sequence),
            DocumentKey::Cash(id) => self.cash.extend([(shift, id)]),
            DocumentKey::Closing => self.closings.insert(shift),
        }
    }

    pub(crate) fn cash_count(&self, shift: i64) -> u64 {
        self.cash.range((shift, Uuid::nil())..=(shift, Uuid::max())).count() as u64
    }

    /// Call when everything before `shift` has arrived and was taken.
    pub(crate) fn forget_cash_before(&mut self, shift: i64) {
        self.cash_from_shift = self.cash_from_shift.max(shift - CASH_SHIFTS_KEPT);
        self.cash = self.cash.split_off(&(self.cash_from_shift, Uuid::nil()));
    }
}
