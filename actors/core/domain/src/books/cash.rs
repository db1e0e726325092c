//! Follows cash that moves without a receipt: between the drawers, the safe and the bank.
//!
//! Invariants:
//! - BK-4 A safe has no balance before its first count. After a count it holds what was counted.

use serde::{Deserialize, Serialize};

use super::{BookAccount, BookPosting, PostingSide};
use crate::money::Money;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CashMoveKind {
    /// A shift begins with it.
    Float,
    Loan,
    Pickup,
    /// What was counted at the end of a shift goes to the safe, even if it stays in the drawer for the next one.
    Closing,
    PaidIn,
    PaidOut,
    Banking,
    FromBank,
    SafePaidOut,
    /// A count has found more in the safe than the books say. Its amount is below zero if cash is missing.
    SafeDifference,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CashMove {
    pub kind: CashMoveKind,
    pub amount: Money,
}

impl CashMove {
    pub fn postings(self) -> [BookPosting<'static>; 2] {
        let [from, to] = match self.kind {
            CashMoveKind::Float | CashMoveKind::Loan => [BookAccount::Safe, BookAccount::Cash],
            CashMoveKind::Pickup | CashMoveKind::Closing => [BookAccount::Cash, BookAccount::Safe],
            CashMoveKind::PaidIn => [BookAccount::PaidIn, BookAccount::Cash],
            CashMoveKind::PaidOut => [BookAccount::Cash, BookAccount::PaidOut],
            CashMoveKind::Banking => [BookAccount::Safe, BookAccount::InTransit],
            CashMoveKind::FromBank => [BookAccount::Bank, BookAccount::Safe],
            CashMoveKind::SafePaidOut => [BookAccount::Safe, BookAccount::PaidOut],
            CashMoveKind::SafeDifference => [BookAccount::OverShort, BookAccount::Safe],
        };
        let posting = |account, amount| BookPosting { side: PostingSide::Moved, account, amount, tax: None };
        [posting(from, -self.amount), posting(to, self.amount)]
    }

    /// Returns what it adds to this account.
    pub fn change_of(self, account: BookAccount) -> Money {
        self.postings().iter().filter(|posting| posting.account == account).map(|posting| posting.amount).sum()
    }
}

/// What a safe holds by the books. It is given each move and count in the order of their times.
#[derive(Clone, Copy, Debug, Default)]
pub struct SafeBalance(Option<Money>);

impl SafeBalance {
    pub fn amount(self) -> Option<Money> {
        self.0
    }

    /// Returns what the move adds to the safe.
    pub fn apply(&mut self, moved: CashMove) -> Money {
        let change = moved.change_of(BookAccount::Safe);
        self.0 = self.0.map(|balance| balance + change);
        change
    }

    /// Returns what was counted less what was expected. The first count has no difference.
    pub fn count(&mut self, counted: Money) -> Option<Money> {
        let Some(expected) = self.0 else {
            self.0 = Some(counted);
            return None;
        };
        Some(self.apply(CashMove { kind: CashMoveKind::SafeDifference, amount: counted - expected }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn moved(kind: CashMoveKind, minor: i64) -> CashMove {
        CashMove { kind, amount: Money::from_minor(minor) }
    }

    #[test]
    fn a_float_that_is_smaller_than_the_closing_count_leaves_the_rest_in_the_safe() {
        let mut safe = SafeBalance::default();
        safe.apply(moved(CashMoveKind::Pickup, 70));
        assert_eq!(safe.amount(), None);
        assert_eq!(safe.count(Money::from_minor(200)), None);

        safe.apply(moved(CashMoveKind::Closing, 100));
        safe.apply(moved(CashMoveKind::Float, 50));
        safe.apply(moved(CashMoveKind::PaidOut, 30));
        assert_eq!(safe.count(Money::from_minor(200)), Some(Money::from_minor(-50)));
        assert_eq!(safe.amount(), Some(Money::from_minor(200)));
    }
}
