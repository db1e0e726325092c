//! The rate of a tax, and the tax that a price contains or that goes on top of it.

use std::fmt;
use std::str::FromStr;

use rust_decimal::Decimal;
use rust_decimal::prelude::ToPrimitive;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::money::Money;
use crate::rounding;

/// A tax rate in millionths of the taxed amount (88,750 = 8.875 %), or goods that carry no tax.
///
/// Written as a percent string without trailing zeros ("22", "8.875"); goods without tax are "none".
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum VatRate {
    None,
    Percent { millionths: u32 },
}

/// 100 %: no country taxes sales at more than this.
pub(crate) const WHOLE_MILLIONTHS: u32 = 1_000_000;
/// Decimals of a per cent.
const PERCENT_SCALE: u32 = 4;
const MILLIONTHS_IN_PERCENT: u32 = 10_000;
const MILLIONTHS_IN_HUNDREDTH: u32 = 100;
/// The [`VatRate::number`] of goods without tax.
const NUMBER_OF_NONE: i64 = -1;
/// The numbers of rates with three or four decimals begin here, far above those of all other rates.
const FINE_NUMBERS_FROM: u32 = 1_000_000;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "\"{text}\" is not a VAT rate: a percentage from 0 to 100 with at most four decimals, or \"none\", is expected"
)]
pub struct NotVatRate {
    text: String,
}

impl VatRate {
    pub const fn percent(whole: u32) -> VatRate {
        VatRate::Percent { millionths: whole * MILLIONTHS_IN_PERCENT }
    }

    /// From hundredths of a per cent: 850 is 8.5 %.
    pub const fn from_hundredths(hundredths: u32) -> VatRate {
        VatRate::Percent { millionths: hundredths.saturating_mul(MILLIONTHS_IN_HUNDREDTH) }
    }

    /// In hundredths of a per cent; `None` for goods without tax, and for a rate with more than two decimals.
    pub fn hundredths(self) -> Option<u32> {
        let VatRate::Percent { millionths } = self else { return None };
        millionths.is_multiple_of(MILLIONTHS_IN_HUNDREDTH).then_some(millionths / MILLIONTHS_IN_HUNDREDTH)
    }

    /// Zero for goods without tax.
    pub fn millionths(self) -> u32 {
        match self {
            VatRate::None => 0,
            VatRate::Percent { millionths } => millionths,
        }
    }

    /// The rate as a factor: 0.08875 for 8.875 %.
    pub fn fraction(self) -> Decimal {
        Decimal::from(self.millionths()) / Decimal::from(WHOLE_MILLIONTHS)
    }

    /// The rate of several taxes on the same price; [`VatRate::None`] if there are none. It may exceed 100 %.
    pub fn sum(rates: impl IntoIterator<Item = VatRate>) -> VatRate {
        let rates = rates.into_iter().filter(|rate| *rate != VatRate::None);
        let millionths = rates.map(VatRate::millionths).reduce(u32::saturating_add);
        millionths.map_or(VatRate::None, |millionths| VatRate::Percent { millionths })
    }

    /// The key of the rate in tables of sums: -1 without tax, hundredths of a per cent where they are exact, and
    /// otherwise a million plus the millionths. Numbers do not sort as their rates do.
    pub fn number(self) -> i64 {
        match (self, self.hundredths()) {
            (VatRate::None, _) => NUMBER_OF_NONE,
            (_, Some(hundredths)) => i64::from(hundredths),
            (VatRate::Percent { millionths }, None) => i64::from(FINE_NUMBERS_FROM) + i64::from(millionths),
        }
    }

    /// The inverse of [`VatRate::number`].
    pub fn from_number(number: i64) -> VatRate {
        let Ok(number) = u32::try_from(number) else { return VatRate::None };
        match number.checked_sub(FINE_NUMBERS_FROM) {
            Some(millionths) => VatRate::Percent { millionths },
            None => VatRate::from_hundredths(number),
        }
    }

    /// The tax inside `gross`, rounded half up to the minor unit.
    pub fn contained_in(self, gross: Money) -> Money {
        let rate = Decimal::from(self.millionths());
        rounding::to_money(gross.to_decimal() * rate / (Decimal::from(WHOLE_MILLIONTHS) + rate))
    }

    /// The tax that goes on top of `net`, rounded half up to the minor unit.
    pub fn added_to(self, net: Money) -> Money {
        rounding::to_money(net.to_decimal() * self.fraction())
    }
}

impl fmt::Display for VatRate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            VatRate::None => f.pad("none"),
            VatRate::Percent { millionths } => {
                f.pad(&Decimal::new(i64::from(*millionths), PERCENT_SCALE).normalize().to_string())
            }
        }
    }
}

impl FromStr for VatRate {
    type Err = NotVatRate;
    fn from_str(text: &str) -> Result<VatRate, NotVatRate> {
        if text == "none" {
            return Ok(VatRate::None);
        }
        let refuse = || NotVatRate { text: text.to_owned() };
        let percent = Decimal::from_str_exact(text).map_err(|_| refuse())?;
        let exact = percent.checked_mul(Decimal::from(MILLIONTHS_IN_PERCENT)).ok_or_else(refuse)?;
        match exact.to_u32() {
            Some(millionths) if exact.fract().is_zero() && millionths <= WHOLE_MILLIONTHS => {
                Ok(VatRate::Percent { millionths })
            }
            _ => Err(refuse()),
        }
    }
}

impl Serialize for VatRate {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for VatRate {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<VatRate, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn vat_is_taken_out_of_the_gross_amount() {
        let vat = |gross, rate: &str| {
            rate.parse::<VatRate>().map(|rate| rate.contained_in(Money::from_minor(gross)).to_string())
        };
        assert_eq!(vat(22530, "10").as_deref(), Ok("20.48"));
        assert_eq!(vat(700, "22").as_deref(), Ok("1.26"));
        assert_eq!(vat(31410, "22").as_deref(), Ok("56.64"));
        assert_eq!(vat(34900, "20").as_deref(), Ok("58.17"));
        assert_eq!(vat(34900, "none").as_deref(), Ok("0.00"));
        assert!("101".parse::<VatRate>().is_err());
        assert!("-1".parse::<VatRate>().is_err());
        assert!("8.87501".parse::<VatRate>().is_err());
        assert!("79228162514264337593543950335".parse::<VatRate>().is_err());
    }

    #[test]
    fn rates_of_two_decimals_keep_the_numbers_under_which_their_sums_are_stored() {
        let stored = [("none", -1), ("0", 0), ("8.25", 825), ("22", 2_200), ("100", 10_000)];
        let fine = [("0.0001", 1_000_001), ("0.375", 1_003_750), ("8.875", 1_088_750)];
        for (text, number) in stored.into_iter().chain(fine) {
            assert_eq!(text.parse().map(VatRate::number), Ok(number));
            assert_eq!(VatRate::from_number(number).to_string(), text);
        }
    }
}
