//! The units in which goods are sold, and the conversion of one weight into another.

use std::fmt;

use rust_decimal::Decimal;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Quantity;
use crate::rounding;
use crate::word::word_of;

/// The unit in which an item is priced, sold and kept in stock. It is written as its symbol, such as "kg".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub enum Unit {
    #[default]
    #[serde(rename = "pc")]
    Piece,
    #[serde(rename = "kg")]
    Kilogram,
    #[serde(rename = "g")]
    Gram,
    /// The avoirdupois pound.
    #[serde(rename = "lb")]
    Pound,
    /// A sixteenth of a pound. It is neither the fluid nor the troy ounce.
    #[serde(rename = "oz")]
    Ounce,
    #[serde(rename = "l")]
    Litre,
    #[serde(rename = "m")]
    Metre,
}

impl Unit {
    pub const ALL: [Unit; 7] =
        [Unit::Piece, Unit::Kilogram, Unit::Gram, Unit::Pound, Unit::Ounce, Unit::Litre, Unit::Metre];

    pub fn symbol(self) -> &'static str {
        word_of(&self)
    }

    pub fn with_symbol(symbol: &str) -> Option<Unit> {
        Unit::ALL.into_iter().find(|unit| unit.symbol() == symbol)
    }

    pub fn is_piece(&self) -> bool {
        *self == Unit::Piece
    }

    /// Whether a scale can measure it.
    pub fn is_weight(self) -> bool {
        self.in_grams().is_some()
    }

    /// The unit in which a scale's label states goods of this unit. Scales count in kilograms or pounds, never in their
    /// parts.
    pub fn on_labels(self) -> Unit {
        match self {
            Unit::Gram => Unit::Kilogram,
            Unit::Ounce => Unit::Pound,
            other => other,
        }
    }

    /// These are the exact definitions of the international yard and pound agreement of 1959.
    fn in_grams(self) -> Option<Decimal> {
        match self {
            Unit::Kilogram => Some(Decimal::ONE_THOUSAND),
            Unit::Gram => Some(Decimal::ONE),
            Unit::Pound => Some(Decimal::new(45_359_237, 5)),
            Unit::Ounce => Some(Decimal::new(28_349_523_125, 9)),
            Unit::Piece | Unit::Litre | Unit::Metre => None,
        }
    }
}

impl fmt::Display for Unit {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(self.symbol())
    }
}

/// An amount with its unit, as a scale, a barcode or a file states it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Measure {
    pub amount: Decimal,
    pub unit: Unit,
}

impl Measure {
    pub fn new(quantity: Quantity, unit: Unit) -> Measure {
        Measure { amount: quantity.to_decimal(), unit }
    }

    /// The same amount in `unit`, rounded once, to a thousandth. Only weights convert into each other: the result is
    /// `None` for litres in kilograms, and for an amount that no quantity can hold.
    pub fn in_unit(self, unit: Unit) -> Option<Quantity> {
        if self.unit == unit {
            return rounding::to_quantity(self.amount);
        }
        let grams = self.amount.checked_mul(self.unit.in_grams()?)?;
        rounding::to_quantity(grams.checked_div(unit.in_grams()?)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn converted(amount: &str, from: Unit, to: Unit) -> Option<String> {
        Measure { amount: amount.parse().unwrap(), unit: from }.in_unit(to).map(|quantity| quantity.to_string())
    }

    /// The factors are those of NIST Handbook 44, appendix C.
    #[test]
    fn weights_convert_by_their_definitions_and_are_rounded_once() {
        for (amount, from, to, expected) in [
            ("1", Unit::Kilogram, Unit::Pound, "2.205"),
            ("1000", Unit::Kilogram, Unit::Pound, "2204.623"),
            ("1", Unit::Kilogram, Unit::Ounce, "35.274"),
            ("100000", Unit::Pound, Unit::Kilogram, "45359.237"),
            ("1", Unit::Pound, Unit::Gram, "453.592"),
            ("1.27", Unit::Pound, Unit::Ounce, "20.32"),
            ("1", Unit::Ounce, Unit::Pound, "0.063"),
            ("-1", Unit::Ounce, Unit::Pound, "-0.063"),
            ("0.535", Unit::Kilogram, Unit::Gram, "535"),
            ("1.5", Unit::Metre, Unit::Metre, "1.5"),
        ] {
            assert_eq!(converted(amount, from, to).as_deref(), Some(expected), "{amount} {from} in {to}");
        }
    }

    #[test]
    fn nothing_else_converts() {
        assert_eq!(converted("1", Unit::Litre, Unit::Kilogram), None);
        assert_eq!(converted("1", Unit::Kilogram, Unit::Piece), None);
        assert_eq!(converted("1", Unit::Metre, Unit::Litre), None);
        assert_eq!(converted("9000000000000000", Unit::Kilogram, Unit::Gram), None);
    }

    #[test]
    fn symbols_are_those_of_files_and_scripts() {
        assert_eq!(Unit::ALL.map(Unit::symbol), ["pc", "kg", "g", "lb", "oz", "l", "m"]);
        assert_eq!(Unit::with_symbol("lb"), Some(Unit::Pound));
    }
}
