//! Quantity: whole thousandths of the selling unit (a gram of a kilogram, a thousandth of a piece).

mod unit;

use derive_more::Display;
use rust_decimal::Decimal;
use rust_decimal::prelude::ToPrimitive;

use crate::fixed_point::fixed_point;
use crate::money::Money;
use crate::rounding::worth;
pub use unit::{Measure, Unit};

/// A quantity in thousandths. Written without trailing zeros ("2", "0.475").
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Display)]
#[display("{}", self.to_decimal().normalize().to_string())]
pub struct Quantity(i64);

/// Decimal places of a quantity.
pub const QUANTITY_SCALE: u32 = 3;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{text}\" is not a quantity: digits with at most three decimals are expected")]
pub struct NotQuantity {
    text: String,
}

fixed_point!(Quantity, NotQuantity, "a quantity", "0.475");

impl Quantity {
    pub const ZERO: Quantity = Quantity(0);
    pub const ONE: Quantity = Quantity(1000);

    pub const fn from_thousandths(thousandths: i64) -> Quantity {
        Quantity(thousandths)
    }

    pub const fn thousandths(self) -> i64 {
        self.0
    }

    pub fn to_decimal(self) -> Decimal {
        Decimal::new(self.0, QUANTITY_SCALE)
    }

    pub fn from_decimal_exact(decimal: Decimal) -> Option<Quantity> {
        let thousandths = decimal.checked_mul(Decimal::ONE_THOUSAND)?;
        if thousandths.fract().is_zero() { thousandths.to_i64().map(Quantity) } else { None }
    }

    pub const fn is_zero(self) -> bool {
        self.0 == 0
    }

    pub const fn is_positive(self) -> bool {
        self.0 > 0
    }

    /// This many of `each`, to a thousandth.
    #[must_use]
    pub fn times(self, each: Quantity) -> Quantity {
        self.scaled(each, Quantity::ONE)
    }

    /// Times `by` divided by `of`, which is positive; rounded and limited as [`worth`] does.
    #[must_use]
    pub fn scaled(self, by: Quantity, of: Quantity) -> Quantity {
        Quantity(worth(Money::from_minor(self.0), by, of).minor())
    }

    /// True if no part of a unit is left over.
    pub const fn is_whole(self) -> bool {
        self.0 % 1000 == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_without_trailing_zeros() {
        for (thousandths, text) in [(2000, "2"), (475, "0.475"), (1250, "1.25"), (0, "0"), (-500, "-0.5")] {
            assert_eq!(Quantity::from_thousandths(thousandths).to_string(), text);
            assert_eq!(text.parse(), Ok(Quantity::from_thousandths(thousandths)));
        }
        assert!("0.0001".parse::<Quantity>().is_err());
    }
}
