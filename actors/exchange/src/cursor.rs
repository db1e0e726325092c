//! Which documents of one till were taken. Sets rather than high-water marks, so that a late document still counts as
//! new (EX-1).

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// For how many past shifts the ids of cash movements are remembered.
const CASH_SHIFTS_KEPT: i64 = 7;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Cursor {
    pub(crate) receipts: Numbers,
    pub(crate) openings: Numbers,
    pub(crate) closings: Numbers,
    /// Cash movements have no numbers. All of them before this shift are taken.
    pub(crate) cash_from_shift: i64,
    /// Shift and id of the others that are taken.
    pub(crate) cash: BTreeSet<(i64, Uuid)>,
}

/// What identifies a document within its till.
#[derive(Clone, Copy)]
pub(crate) enum Key {
    Opening,
    Receipt(i64),
    Cash(Uuid),
    Closing,
}

impl Cursor {
    pub(crate) fn take(&mut self, shift: i64, key: Key) {
        match key {
            Key::Opening => self.openings.insert(shift),
            Key::Receipt(sequence) => self.receipts.insert(sequence),
            Key::Cash(id) => self.cash.extend([(shift, id)]),
            Key::Closing => self.closings.insert(shift),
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

/// A set of numbers from 1, as sorted inclusive ranges that do not touch.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Numbers(Vec<(i64, i64)>);

impl Numbers {
    pub(crate) fn below(first: i64) -> Numbers {
        Numbers(if first > 1 { vec![(1, first - 1)] } else { Vec::new() })
    }

    fn insert(&mut self, number: i64) {
        self.0.insert(self.0.partition_point(|(first, _)| *first < number), (number, number));
        self.0.dedup_by(|next, kept| {
            let touches = next.0 - 1 <= kept.1;
            if touches {
                kept.1 = kept.1.max(next.1);
            }
            touches
        });
    }

    /// The inclusive ranges of numbers up to `last` that are not in the set.
    pub(crate) fn gaps(&self, last: i64) -> Vec<(i64, i64)> {
        let before = [0].into_iter().chain(self.0.iter().map(|range| range.1));
        let ends = self.0.iter().map(|range| last.min(range.0 - 1)).chain([last]);
        before.zip(ends).filter(|(before, end)| before < end).map(|(before, end)| (before + 1, end)).collect()
    }
}
