//! The lots of one account, in the order in which they are used: the first to expire comes first.
//!
//! Invariants: sorted by expiry, origin, activation and campaign, no two the same; every amount is above zero and at
//! least what is held of it. Above [`LOTS_MERGED_ABOVE`] lots, the free parts of lots that differ only by origin are
//! merged.

use std::collections::BTreeMap;

use super::id::TransferId;
use super::transfer::{Day, LotSlice};

/// Most lots that one transfer may move: three years at one lot a day, in 37 kB. Later lots need another transfer.
pub const SLICES_MAX: usize = 1024;

/// Up to this many lots, each keeps the accrual that made it; beyond that, years of daily purchases would make every
/// payment slow.
const LOTS_MERGED_ABOVE: usize = 256;

/// A lot, and what is held of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LedgerLot {
    pub slice: LotSlice,
    pub held: i64,
}

impl LedgerLot {
    pub fn free(&self) -> i64 {
        self.slice.amount - self.held
    }

    /// Active and not expired.
    pub fn is_usable(&self, day: Day) -> bool {
        self.slice.activates_on <= day && day <= self.slice.expires_on
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Lots {
    sorted: Vec<LedgerLot>,
}

/// For an account that is just being opened.
pub(super) static NO_LOTS: Lots = Lots { sorted: Vec::new() };

type LotKey = (Day, TransferId, Day, u32);

fn key(slice: &LotSlice) -> LotKey {
    (slice.expires_on, slice.origin, slice.activates_on, slice.campaign)
}

/// Each lot once, in the order in which they are used.
pub(super) fn in_order(slices: &[LotSlice]) -> Vec<LotSlice> {
    let mut sorted = slices.to_vec();
    sorted.sort_unstable();
    sorted.dedup_by(|later, earlier| {
        let same = key(later) == key(earlier);
        if same {
            earlier.amount += later.amount;
        }
        same
    });
    sorted
}

/// The first `amount` of these.
pub(super) fn first_of(slices: &[LotSlice], mut amount: i64) -> Vec<LotSlice> {
    let mut first = Vec::new();
    for slice in slices {
        if amount == 0 {
            break;
        }
        let part = slice.amount.min(amount);
        first.push(LotSlice { amount: part, ..*slice });
        amount -= part;
    }
    first
}

impl Lots {
    /// Restores the lots of a page. `None` unless they are in order, add up to the balance and cover what the holds pin.
    pub(super) fn restored<'a>(
        slices: Vec<LotSlice>,
        balance: i64,
        pinned: impl Iterator<Item = &'a [LotSlice]>,
    ) -> Option<Lots> {
        let sum = slices.iter().map(|slice| i128::from(slice.amount)).sum::<i128>();
        let is_consistent = sum == i128::from(balance)
            && slices.iter().all(|slice| slice.amount > 0)
            && slices.is_sorted_by(|a, b| key(a) < key(b));
        let mut lots = Lots { sorted: slices.into_iter().map(|slice| LedgerLot { slice, held: 0 }).collect() };
        for slice in pinned.flatten() {
            let index = lots.find(slice)?;
            let lot = &mut lots.sorted[index];
            if slice.amount <= 0 || slice.amount > lot.free() {
                return None;
            }
            lot.held += slice.amount;
        }
        is_consistent.then_some(lots)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &LedgerLot> {
        self.sorted.iter()
    }

    pub(super) fn len(&self) -> usize {
        self.sorted.len()
    }

    fn usable(&self, day: Day) -> impl Iterator<Item = &LedgerLot> {
        let expired = self.sorted.partition_point(|lot| lot.slice.expires_on < day);
        self.sorted[expired..].iter().filter(move |lot| lot.is_usable(day) && lot.free() > 0).take(SLICES_MAX)
    }

    /// What one transfer can take on this day.
    pub(super) fn available(&self, day: Day) -> i64 {
        self.usable(day).map(LedgerLot::free).sum()
    }

    /// The parts that a debit takes, starting with the first to expire.
    pub(super) fn choose(&self, mut amount: i64, day: Day) -> Option<Vec<LotSlice>> {
        let mut chosen = Vec::new();
        for lot in self.usable(day) {
            let part = lot.free().min(amount);
            chosen.push(LotSlice { amount: part, ..lot.slice });
            amount -= part;
            if amount == 0 {
                return Some(chosen);
            }
        }
        None
    }

    /// The lots that these slices name. Where one was merged (here or at the node that names it), lots that differ only
    /// by origin stand in for it. Without a day, activation and expiry are not checked.
    pub(super) fn named(&self, slices: &[LotSlice], day: Option<Day>) -> Option<Vec<LotSlice>> {
        let mut taken: BTreeMap<usize, i64> = BTreeMap::new();
        let mut missing = Vec::new();
        for slice in in_order(slices) {
            let mut part = 0;
            if let Some(index) = self.find(&slice) {
                part = self.sorted[index].free().min(slice.amount);
                taken.insert(index, part);
            }
            if part < slice.amount {
                missing.push(LotSlice { amount: slice.amount - part, ..slice });
            }
        }

        for mut slice in missing {
            let start = self.sorted.partition_point(|lot| lot.slice.expires_on < slice.expires_on);
            for (index, lot) in self.sorted.iter().enumerate().skip(start) {
                if lot.slice.expires_on != slice.expires_on || slice.amount == 0 {
                    break;
                }
                if lot.slice.activates_on == slice.activates_on && lot.slice.campaign == slice.campaign {
                    let so_far = taken.entry(index).or_insert(0);
                    let part = (lot.free() - *so_far).min(slice.amount);
                    *so_far += part;
                    slice.amount -= part;
                }
            }
            if slice.amount > 0 {
                return None;
            }
        }

        taken.retain(|_, part| *part > 0);
        let usable = taken.keys().all(|index| day.is_none_or(|day| self.sorted[*index].is_usable(day)));
        let named = taken
            .into_iter()
            .map(|(index, part)| LotSlice { amount: part, ..self.sorted[index].slice })
            .collect::<Vec<_>>();
        (usable && named.len() <= SLICES_MAX).then_some(named)
    }

    fn find(&self, slice: &LotSlice) -> Option<usize> {
        self.sorted.binary_search_by_key(&key(slice), |lot| key(&lot.slice)).ok()
    }

    /// A slice whose lot is missing, which posting rules out, changes nothing; `check` reports it.
    fn update_each(&mut self, slices: &[LotSlice], change: impl Fn(&mut LedgerLot, i64)) {
        for slice in slices {
            if let Some(index) = self.find(slice) {
                change(&mut self.sorted[index], slice.amount);
                if self.sorted[index].slice.amount == 0 {
                    self.sorted.remove(index);
                }
            }
        }
    }

    pub(super) fn take(&mut self, slices: &[LotSlice]) {
        self.update_each(slices, |lot, amount| lot.slice.amount -= amount);
    }

    pub(super) fn pin(&mut self, slices: &[LotSlice]) {
        self.update_each(slices, |lot, amount| lot.held += amount);
    }

    pub(super) fn unpin(&mut self, slices: &[LotSlice]) {
        self.update_each(slices, |lot, amount| lot.held -= amount);
    }

    pub(super) fn add(&mut self, slices: &[LotSlice]) {
        for slice in slices {
            match self.sorted.binary_search_by_key(&key(slice), |lot| key(&lot.slice)) {
                Ok(index) => self.sorted[index].slice.amount += slice.amount,
                Err(index) => self.sorted.insert(index, LedgerLot { slice: *slice, held: 0 }),
            }
        }
        if self.sorted.len() > LOTS_MERGED_ABOVE {
            self.merge();
        }
    }

    /// Held parts stay where their hold will look for them.
    fn merge(&mut self) {
        let mut first: BTreeMap<(Day, Day, u32), usize> = BTreeMap::new();
        for index in 0..self.sorted.len() {
            let LedgerLot { slice, .. } = self.sorted[index];
            let into = *first.entry((slice.expires_on, slice.activates_on, slice.campaign)).or_insert(index);
            if into != index {
                let free = self.sorted[index].free();
                self.sorted[index].slice.amount -= free;
                self.sorted[into].slice.amount += free;
            }
        }
        self.sorted.retain(|lot| lot.slice.amount > 0);
    }
}
