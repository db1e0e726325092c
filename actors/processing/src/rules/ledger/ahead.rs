//! Prefetches what the next transfers need before they are posted.
//!
//! The memory reads of different transfers do not depend on each other, so many accounts and ids arrive together;
//! posting alone would wait for each. Nothing is decided here, and posting gives the same result without it.

use std::hint::black_box;

use super::Ledger;
use super::id::AccountId;
use super::transfer::Transfer;

/// Transfers at a time: their accounts and ids fill only part of the nearest caches.
pub(super) const LOOK_AHEAD: usize = 64;

/// Not open, or not looked up.
const NOWHERE: u32 = u32::MAX;

/// Where the accounts of a transfer are.
#[derive(Clone, Copy)]
pub(super) struct AccountPositions {
    debit: u32,
    credit: u32,
}

impl AccountPositions {
    pub(super) const UNKNOWN: AccountPositions = AccountPositions { debit: NOWHERE, credit: NOWHERE };

    pub(super) fn debit(self) -> Option<u32> {
        (self.debit != NOWHERE).then_some(self.debit)
    }

    pub(super) fn credit(self) -> Option<u32> {
        (self.credit != NOWHERE).then_some(self.credit)
    }
}

impl Ledger {
    /// Never call this in the middle of a chain: accounts that it opened may be removed again.
    pub(super) fn look_ahead(&self, next: &[Transfer], places: &mut Vec<AccountPositions>) {
        let place = |id: AccountId| self.index.get(&id).copied().unwrap_or(NOWHERE);
        let start = places.len();
        places.extend(
            next.iter()
                .map(|transfer| AccountPositions { debit: place(transfer.debit), credit: place(transfer.credit) }),
        );
        let limit = |index: u32| self.accounts.get(index as usize).map_or(0, |account| account.limit);
        let touched = places[start..].iter().fold(0, |seen, places| seen | limit(places.debit) | limit(places.credit));
        let known = next.iter().filter(|transfer| self.known.get(transfer.id).is_some()).count();
        black_box((touched, known));
    }
}
