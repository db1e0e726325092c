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
pub(super) struct Lots(Vec<LedgerLot>);

/// For an account that is just being opened.
pub(super) static NO_LOTS: Lots = Lots(Vec::new());

type LotKey = (Day, TransferId, Day, u32);

fn key(slice: &LotSlice) -> LotKey {
    (slice.expires_on, slice.origin, slice.activates_on, slice.campaign)
}

/// Each lot once, in the order in which they are used.
pub(super) fn in_order(slices: &[LotSlice]) -> Vec<LotSlice> {
    let mut sorted = slices.to_vec();
    sorted.sort_unstable();
    sorted.dedup_by(|later, kept| {
        let same = key(later) == key(kept);
        if same {
            kept.amount += later.amount;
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
    /// From a page. `None` unless the lots are in order, add up to the balance and cover what the holds pin.
    pub(super) fn restored<'a>(
        slices: Vec<LotSlice>,
        balance: i64,
        pinned: impl Iterator<Item = &'a [LotSlice]>,
    ) -> Option<Lots> {
        let sum = slices.iter().map(|slice| i128::from(slice.amount)).sum::<i128>();
        let sound = sum == i128::from(balance)
            && slices.iter().all(|slice| slice.amount > 0)
            && slices.is_sorted_by(|a, b| key(a) < key(b));
        let mut lots = Lots(slices.into_iter().map(|slice| LedgerLot { slice, held: 0 }).collect());
        for slice in pinned.flatten() {
            let at = lots.find(slice)?;
            let lot = &mut lots.0[at];
            if slice.amount <= 0 || slice.amount > lot.free() {
                return None;
            }
            lot.held += slice.amount;
        }
        sound.then_some(lots)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &LedgerLot> {
        self.0.iter()
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    fn usable(&self, day: Day) -> impl Iterator<Item = &LedgerLot> {
        let expired = self.0.partition_point(|lot| lot.slice.expires_on < day);
        self.0[expired..].iter().filter(move |lot| lot.is_usable(day) && lot.free() > 0).take(SLICES_MAX)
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
            let part = self.find(&slice).map_or(0, |at| {
                let part = self.0[at].free().min(slice.amount);
                taken.insert(at, part);
                part
            });
            if part < slice.amount {
                missing.push(LotSlice { amount: slice.amount - part, ..slice });
            }
        }
        for mut slice in missing {
            let start = self.0.partition_point(|lot| lot.slice.expires_on < slice.expires_on);
            for (at, lot) in self.0.iter().enumerate().skip(start) {
                if lot.slice.expires_on != slice.expires_on || slice.amount == 0 {
                    break;
                }
                if lot.slice.activates_on == slice.activates_on && lot.slice.campaign == slice.campaign {
                    let so_far = taken.entry(at).or_insert(0);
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
        let usable = taken.keys().all(|at| day.is_none_or(|day| self.0[*at].is_usable(day)));
        let named =
            taken.into_iter().map(|(at, part)| LotSlice { amount: part, ..self.0[at].slice }).collect::<Vec<_>>();
        (usable && named.len() <= SLICES_MAX).then_some(named)
    }

    fn find(&self, slice: &LotSlice) -> Option<usize> {
        self.0.binary_search_by_key(&key(slice), |lot| key(&lot.slice)).ok()
    }

    /// A slice whose lot is missing, which posting rules out, changes nothing; `check` reports it.
    fn each(&mut self, slices: &[LotSlice], change: impl Fn(&mut LedgerLot, i64)) {
        for slice in slices {
            if let Some(at) = self.find(slice) {
                change(&mut self.0[at], slice.amount);
                if self.0[at].slice.amount == 0 {
                    self.0.remove(at);
                }
            }
        }
    }

    pub(super) fn take(&mut self, slices: &[LotSlice]) {
        self.each(slices, |lot, amount| lot.slice.amount -= amount);
    }

    pub(super) fn pin(&mut self, slices: &[LotSlice]) {
        self.each(slices, |lot, amount| lot.held += amount);
    }

    pub(super) fn unpin(&mut self, slices: &[LotSlice]) {
        self.each(slices, |lot, amount| lot.held -= amount);
    }

    pub(super) fn add(&mut self, slices: &[LotSlice]) {
        for slice in slices {
            match self.0.binary_search_by_key(&key(slice), |lot| key(&lot.slice)) {
                Ok(at) => self.0[at].slice.amount += slice.amount,
                Err(at) => self.0.insert(at, LedgerLot { slice: *slice, held: 0 }),
            }
        }
        if self.0.len() > LOTS_MERGED_ABOVE {
            self.merge();
        }
    }

    /// Held parts stay where their hold will look for them.
    fn merge(&mut self) {
        let mut first: BTreeMap<(Day, Day, u32), usize> = BTreeMap::new();
        for at in 0..self.0.len() {
            let LedgerLot { slice, .. } = self.0[at];
            let into = *first.entry((slice.expires_on, slice.activates_on, slice.campaign)).or_insert(at);
            if into != at {
                let free = self.0[at].free();
                self.0[at].slice.amount -= free;
                self.0[into].slice.amount += free;
            }
        }
        self.0.retain(|lot| lot.slice.amount > 0);
    }
}
