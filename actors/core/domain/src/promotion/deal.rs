//! The three forms to which every kind of offer comes down, and their arithmetic.

use derive_more::Display;
use rust_decimal::Decimal;
use rust_decimal::prelude::ToPrimitive;
use serde::{Deserialize, Serialize};

use super::{BasketLine, PromotionGoods};
use crate::fixed_point::fixed_point;
use crate::limits::AMOUNT_MAX;
use crate::money::{Money, Price};
use crate::quantity::Quantity;
use crate::validation::{ValidationError, check_amount};
use crate::{require, rounding};

/// An amount in units of 10⁻¹² of a penny. Percentages on top of each other are rounded once, at the end.
pub(super) type PreciseAmount = i128;
pub(super) const PENNY: PreciseAmount = 1_000_000_000_000;

pub(super) fn precise(amount: Money) -> PreciseAmount {
    PreciseAmount::from(amount.minor()) * PENNY
}

/// In hundredths of a per cent. Written as a decimal, "12.5".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Display)]
#[display("{}", Decimal::new(self.0, 2).normalize())]
pub struct Percent(i64);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{text}\" is not a percentage: digits with at most two decimals are expected")]
pub struct NotPercent {
    text: String,
}

fixed_point!(Percent, NotPercent, "a percentage", "12.5");

impl Percent {
    pub const ALL: Percent = Percent(10_000);

    pub fn hundredths(self) -> i64 {
        self.0
    }

    pub fn from_decimal_exact(decimal: Decimal) -> Option<Percent> {
        decimal
            .checked_mul(Decimal::ONE_HUNDRED)
            .filter(|hundredths| hundredths.fract().is_zero())?
            .to_i64()
            .map(Percent)
    }

    pub(super) fn of(self, sum: PreciseAmount) -> PreciseAmount {
        sum * PreciseAmount::from(self.0) / 10_000
    }

    /// What is left is rounded, as for a manual discount: 2.30 less 5 % is 2.19.
    pub(super) fn off(self, sum: Money) -> Money {
        sum - rounding::share(sum, 10_000 - self.0, 10_000)
    }

    /// It refuses anything outside 0.01 to 100.
    pub fn check(self, field: &str) -> Result<(), ValidationError> {
        require!((1..=10_000).contains(&self.0), field, "bad-range", given = self, min = "0.01", max = 100);
        Ok(())
    }
}

/// What happens to the price of one piece or one kilogram.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum PriceReduction {
    /// It costs this.
    Price(Price),
    Percent(Percent),
    /// It costs this much less.
    Amount(Money),
}

impl PriceReduction {
    /// What comes off `quantity` of an article, which costs `regular`. Each piece is rounded, as its shelf label is.
    pub(super) fn off(self, article: &BasketLine, quantity: Quantity, regular: Money) -> Money {
        let off = match (self, article.pieces()) {
            (PriceReduction::Price(price), Some(_)) => regular - rounding::line_amount(price.rounded(), quantity),
            (PriceReduction::Price(price), None) => regular - rounding::line_amount(price, quantity),
            (PriceReduction::Percent(percent), Some((_, each))) => rounding::line_amount(percent.off(each), quantity),
            (PriceReduction::Percent(percent), None) => percent.off(regular),
            (PriceReduction::Amount(amount), _) => rounding::line_amount(amount, quantity),
        };
        let extras = match (self, article.facts.dish) {
            (PriceReduction::Price(_), Some(dish)) => rounding::line_amount(dish.extras, quantity),
            _ => Money::ZERO,
        };
        (off - extras).clamp(Money::ZERO, regular)
    }

    pub(super) fn check(self) -> Result<(), ValidationError> {
        match self {
            PriceReduction::Price(price) => check_amount("price", price.rounded(), AMOUNT_MAX),
            PriceReduction::Percent(percent) => percent.check("percent"),
            PriceReduction::Amount(amount) => check_positive("amount", amount),
        }
    }
}

pub(super) fn check_positive(field: &str, amount: Money) -> Result<(), ValidationError> {
    let fits = amount.is_positive() && amount <= AMOUNT_MAX;
    require!(fits, field, "bad-range", given = amount, min = "0.01", max = AMOUNT_MAX);
    Ok(())
}

#[derive(Clone, Debug)]
pub(super) enum Deal<'a> {
    /// Each piece by itself.
    Each(PriceReduction),
    /// A percentage of the goods together, but no more than a sum.
    Together(Percent, Money),
    /// As many whole sets as there are.
    Sets(DealSet<'a>),
}

/// What comes off a set is what comes off its pieces, less `charge`. It is spread over all of them.
#[derive(Clone, Debug)]
pub(super) struct DealSet<'a> {
    pub(super) parts: Vec<SetPart<'a>>,
    /// The price of a set whose pieces are all free; below zero, a sum that comes off it.
    pub(super) charge: Money,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct SetPart<'a> {
    pub(super) goods: &'a PromotionGoods,
    pub(super) count: u32,
    /// The dearest pieces, which keep their price.
    pub(super) paid: u32,
    /// What comes off each of the others.
    pub(super) percent: Percent,
}

impl<'a> DealSet<'a> {
    /// Sets with this many pieces of each of these goods, reduced as a whole.
    pub(super) fn of(parts: impl IntoIterator<Item = (&'a PromotionGoods, u32)>, by: PriceReduction) -> Deal<'a> {
        let (percent, charge) = match by {
            PriceReduction::Price(price) => (Percent::ALL, price.rounded()),
            PriceReduction::Percent(percent) => (percent, Money::ZERO),
            PriceReduction::Amount(amount) => (Percent(0), -amount),
        };
        let parts = parts.into_iter().map(|(goods, count)| SetPart { goods, count, paid: 0, percent }).collect();
        Deal::Sets(DealSet { parts, charge })
    }

    /// How many pieces the last set may lack. It needs its paid pieces and one more; other sets must be whole.
    pub(super) fn may_lack(&self) -> u32 {
        match self.parts[..] {
            [only] if only.paid > 0 => only.count.saturating_sub(only.paid + 1),
            _ => 0,
        }
    }
}

impl SetPart<'_> {
    /// What comes off a piece in this place of the part, counted from 0 and from the dearest.
    pub(super) fn off(&self, place: u32, price: Money, article: &BasketLine) -> Money {
        if place < self.paid {
            Money::ZERO
        } else if self.percent == Percent::ALL {
            (price - article.extras()).max(Money::ZERO)
        } else {
            self.percent.off(price)
        }
    }
}
