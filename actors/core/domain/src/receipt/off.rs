//! What came off a line, part by part. A line's discount is the sum of its parts.

use serde::{Deserialize, Serialize};

use crate::money::Money;

/// Reasons, in the order of the parts; there is one part for each reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OffBy {
    /// Burned points, in money.
    Points,
    /// By its id.
    Promotion(u32),
    /// A discount that a cashier gave.
    Hand,
    /// The maker of the goods pays this back to the shop.
    MakerCoupon,
    /// Rounding to whole cash; below zero if the customer pays more.
    Rounding,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deduction {
    pub by: OffBy,
    pub amount: Money,
}

/// The parts of a discount for which only the sum and the share of `points` were stored.
pub fn parts_of(discount: Money, points: Money) -> Vec<Deduction> {
    let parts =
        [Deduction { by: OffBy::Points, amount: points }, Deduction { by: OffBy::Hand, amount: discount - points }];
    parts.into_iter().filter(|off| !off.amount.is_zero()).collect()
}

pub fn sum(off: &[Deduction]) -> Money {
    off.iter().map(|off| off.amount).sum()
}

/// Returns what the maker of the goods pays back to the shop.
pub fn maker_coupons(off: &[Deduction]) -> Money {
    off.iter().filter(|off| off.by == OffBy::MakerCoupon).map(|off| off.amount).sum()
}

/// Make the parts add up to `discount`: what the other reasons do not explain is attributed to `by`.
pub(super) fn now(off: &mut Vec<Deduction>, discount: Money, by: OffBy) {
    off.retain(|off| off.by != by);
    let amount = discount - sum(off);
    if !amount.is_zero() {
        let place = off.partition_point(|other| other.by < by);
        off.insert(place, Deduction { by, amount });
    }
}
