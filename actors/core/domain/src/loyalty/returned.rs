//! The points that a return gives back to the customer and takes back from them, exactly once.
//!
//! Both are functions of how much of each line was returned in total; one return is the difference between two of their
//! values. So partial returns in any order add up to what was burned and what was earned.

use serde::{Deserialize, Serialize};

use super::earn::{best_exclusive, points_by};
use super::{Award, CustomerFacts, LoyaltyLine, LoyaltyProgramme, Stacking, points_of};
use crate::money::Money;
use crate::quantity::Quantity;
use crate::returns;

/// A line as it was sold, and how much of it was already returned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OriginalLine {
    pub line: LoyaltyLine,
    pub returned: Quantity,
}

/// What happens when points that must be taken back are already spent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Clawback {
    /// Less money is refunded.
    #[default]
    ReduceRefund,
    /// The customer owes them.
    Owe,
    /// The shop bears the loss.
    Forgive,
}

/// How a take-back is settled: the three add up to the requested points, with `refund_less` converted at their worth.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClawbackSplit {
    /// Points taken from the account.
    pub points: Money,
    /// Money withheld from the refund.
    pub refund_less: Money,
    /// Points owed.
    pub owed: Money,
}

/// Points to give back for each line when `now` of it is returned (both lists in the order of the lines).
///
/// `line.points` is the part of the line that was paid with points, in the unit that the result should have: if a
/// programme's points are not worth 1.00 each, the caller passes points here, not money.
pub fn put_back(sold: &[OriginalLine], now: &[Quantity]) -> Vec<Money> {
    let part = |(sold, now): (&OriginalLine, &Quantity)| {
        let to = sold.returned + *now;
        up_to(&sold.line, to, sold.line.points) - up_to(&sold.line, sold.returned, sold.line.points)
    };
    sold.iter().zip(now).map(part).collect()
}

/// Points to take back from each of the sale's awards when `now` of its lines is returned, by the programme and the
/// facts of the sale.
pub fn take_back(
    programme: &LoyaltyProgramme,
    sold: &[OriginalLine],
    facts: &CustomerFacts,
    now: &[Quantity],
    earned: &[Award],
) -> Vec<Money> {
    let whole: Vec<LoyaltyLine> = sold.iter().map(|sold| sold.line.clone()).collect();
    let before: Vec<LoyaltyLine> = sold.iter().map(|sold| remaining_line(&sold.line, sold.returned)).collect();
    let after: Vec<LoyaltyLine> =
        sold.iter().zip(now).map(|(sold, now)| remaining_line(&sold.line, sold.returned + *now)).collect();
    let retained = |award: &Award, lines: &[LoyaltyLine]| retained_points(programme, facts, award, &whole, lines);
    earned.iter().map(|award| retained(award, &before) - retained(award, &after)).collect()
}

/// The part of an award that the customer keeps when only `lines` of the receipt remain.
fn retained_points(
    programme: &LoyaltyProgramme,
    facts: &CustomerFacts,
    award: &Award,
    whole: &[LoyaltyLine],
    lines: &[LoyaltyLine],
) -> Money {
    let rule = programme.earn.iter().find(|rule| rule.name == award.rule && rule.campaign == award.campaign);
    let still_earned = match rule {
        // For the remaining goods another exclusive rule may be better, as if only they had been bought.
        Some(rule) if rule.stacking == Stacking::Exclusive => {
            best_exclusive(programme, lines, facts).map_or(Money::ZERO, |(_, points)| points)
        }
        Some(rule) => points_by(programme, rule, lines, facts),
        // The rule was removed from the programme: keep a share in proportion to the money.
        None => {
            let sum = |lines: &[LoyaltyLine]| lines.iter().map(|line| i128::from(line.amount.minor())).sum::<i128>();
            points_of(i128::from(award.amount.minor()) * sum(lines) / sum(whole).max(1))
        }
    };
    still_earned.min(award.amount)
}

/// How `wanted` points are taken from a customer who has `available` (what is put back now included).
pub fn settle(programme: &LoyaltyProgramme, wanted: Money, available: Money, refund: Money) -> ClawbackSplit {
    let points = wanted.min(available).max(Money::ZERO);
    let shortfall = wanted - points;
    match programme.clawback {
        Clawback::Forgive => ClawbackSplit { points, ..ClawbackSplit::default() },
        Clawback::Owe => ClawbackSplit { points, owed: shortfall, ..ClawbackSplit::default() },
        Clawback::ReduceRefund => {
            let refund_less = programme.burn.money_for(shortfall).min(refund.max(Money::ZERO));
            let paid = if refund_less == programme.burn.money_for(shortfall) {
                shortfall
            } else {
                programme.burn.points_within(refund_less)
            };
            ClawbackSplit { points, refund_less, owed: shortfall - paid }
        }
    }
}

/// The line without its first `returned` units.
fn remaining_line(line: &LoyaltyLine, returned: Quantity) -> LoyaltyLine {
    let left = line.quantity - returned.min(line.quantity);
    let remainder_of = |sum: Money| sum - up_to(line, returned, sum);
    LoyaltyLine { quantity: left, amount: remainder_of(line.amount), points: remainder_of(line.points), ..line.clone() }
}

/// The share of `sum` that belongs to the first `quantity` of the line, as for its money in [`crate::returns`].
fn up_to(line: &LoyaltyLine, quantity: Quantity, sum: Money) -> Money {
    returns::up_to(line.quantity, quantity, sum)
}
