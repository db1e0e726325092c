//! How much a pack holds, from which its label gives the price of a kilogram or a litre.

use std::str::FromStr;

use rust_decimal::Decimal;
use serde::Deserialize;

use crate::money::{Money, Price};
use crate::rounding;
use crate::validation::ValidationError;
use crate::validation_error;

const TEXT_CHARS_MAX: usize = 40;
const AMOUNT_MIN: Decimal = Decimal::from_parts(1, 0, 0, false, 3);
const AMOUNT_MAX: Decimal = Decimal::from_parts(1_000_000, 0, 0, false, 0);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Dimension {
    Mass,
    Volume,
    Length,
    Count,
}

#[derive(Debug, PartialEq, Eq)]
struct ContentUnit {
    /// The first is its symbol.
    spellings: &'static [&'static str],
    dimension: Dimension,
    /// It is in billionths of a gram, a millilitre, a metre or a piece.
    size: i64,
}

const fn unit(spellings: &'static [&'static str], dimension: Dimension, size: i64) -> ContentUnit {
    ContentUnit { spellings, dimension, size }
}

/// The first of each dimension is the usual one to compare by. A British pint is larger than these American measures,
/// so they are only compared with each other.
static UNITS: [ContentUnit; 14] = [
    unit(&["kg", "кг"], Dimension::Mass, 1_000_000_000_000),
    unit(&["g", "г"], Dimension::Mass, 1_000_000_000),
    unit(&["lb", "lbs"], Dimension::Mass, 453_592_370_000),
    unit(&["oz"], Dimension::Mass, 28_349_523_125),
    unit(&["l", "л"], Dimension::Volume, 1_000_000_000_000),
    unit(&["cl"], Dimension::Volume, 10_000_000_000),
    unit(&["ml", "мл"], Dimension::Volume, 1_000_000_000),
    unit(&["fl oz", "floz"], Dimension::Volume, 29_573_529_562),
    unit(&["pt"], Dimension::Volume, 473_176_473_000),
    unit(&["qt"], Dimension::Volume, 946_352_946_000),
    unit(&["gal"], Dimension::Volume, 3_785_411_784_000),
    unit(&["m", "м"], Dimension::Length, 1_000_000_000),
    unit(&["ft"], Dimension::Length, 304_800_000),
    unit(&["pc", "pcs", "ct", "шт"], Dimension::Count, 1_000_000_000),
];
const AMERICAN_VOLUMES: [&str; 4] = ["fl oz", "pt", "qt", "gal"];

/// It is written as "227 g" or "6 x 330 ml".
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct NetContent {
    pub amount: Decimal,
    unit: &'static ContentUnit,
}

/// What an item's field `contents` says: "2.5 l", or "2.5 l / 1 l" to compare by another unit than the country does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PackContents {
    holds: NetContent,
    compared_by: Option<NetContent>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnitPrice {
    pub price: Money,
    pub per: NetContent,
}

impl NetContent {
    pub fn symbol(&self) -> &'static str {
        self.unit.spellings[0]
    }

    fn read(text: &str) -> Option<NetContent> {
        let text = text.trim().to_lowercase();
        let (count, each) = text.split_once(['x', '×', 'х']).unwrap_or(("1", &text));
        let unit_at = each.find(char::is_alphabetic)?;
        let (digits, symbol) = each.split_at(unit_at);
        let unit = UNITS.iter().find(|unit| unit.spellings.contains(&symbol.trim_end_matches('.')))?;

        // "1,000 g" may mean one gram or a thousand.
        let digits = digits.trim();
        if digits.split_once(',').is_some_and(|(whole, fraction)| whole != "0" && fraction.len() == 3) {
            return None;
        }
        let each =
            if digits.is_empty() { Decimal::ONE } else { Decimal::from_str_exact(&digits.replace(',', ".")).ok()? };
        let amount = each.checked_mul(count.trim().parse::<u16>().ok()?.into())?;
        (AMOUNT_MIN..=AMOUNT_MAX).contains(&amount).then(|| NetContent { amount: amount.normalize(), unit })
    }

    fn is_like(&self, other: &NetContent) -> bool {
        self.unit.dimension == other.unit.dimension
    }

    fn size(&self) -> Decimal {
        self.amount * Decimal::from(self.unit.size)
    }
}

impl TryFrom<String> for NetContent {
    type Error = String;

    fn try_from(text: String) -> Result<NetContent, String> {
        NetContent::read(&text).ok_or(text)
    }
}

impl FromStr for PackContents {
    type Err = ValidationError;

    fn from_str(text: &str) -> Result<PackContents, ValidationError> {
        let read = || {
            let mut parts = Some(text).filter(|text| text.chars().count() <= TEXT_CHARS_MAX)?.splitn(2, '/');
            let holds = parts.next().filter(|part| part.contains(|sign: char| sign.is_ascii_digit()))?;
            let holds = NetContent::read(holds)?;
            match parts.next() {
                Some(part) => Some(PackContents {
                    holds,
                    compared_by: Some(NetContent::read(part).filter(|by| by.is_like(&holds))?),
                }),
                None => Some(PackContents { holds, compared_by: None }),
            }
        };
        read().ok_or_else(|| validation_error!("contents", "bad-net-content", given = format!("{text:.80}")))
    }
}

impl PackContents {
    /// Returns what the pack holds as the owner wrote it, without the unit to compare by.
    pub fn as_written(text: &str) -> &str {
        text.split_once('/').map_or(text, |(holds, _)| holds).trim()
    }

    /// `usual` has the amounts by which the store's country compares prices.
    pub fn unit_price(&self, price: Price, usual: &[NetContent]) -> Option<UnitPrice> {
        let of_country = usual.iter().find(|per| per.is_like(&self.holds)).copied();
        let is_american = |content: &NetContent| AMERICAN_VOLUMES.contains(&content.symbol());
        let metric = UNITS.iter().find(|unit| unit.dimension == self.holds.unit.dimension)?;
        let mut per = self.compared_by.or(of_country).unwrap_or(NetContent { amount: Decimal::ONE, unit: metric });
        if is_american(&self.holds) && !is_american(&per) {
            per = NetContent { amount: Decimal::ONE, ..self.holds };
        }
        let exact = price.to_decimal().checked_mul(per.size())?.checked_div(self.holds.size())?;
        (exact <= crate::limits::AMOUNT_MAX.to_decimal()).then(|| UnitPrice { price: rounding::to_money(exact), per })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::country::Country;

    /// The two drinks are the examples of the Australian Competition and Consumer Commission.
    #[test]
    fn each_country_compares_by_its_own_unit() {
        for (country, price, contents, expected) in [
            ("GB", "4.50", "227 g", "19.82 per 1 kg"),
            ("IE", "5.94", "6 x 330ml", "3.00 per 1 l"),
            ("GB", "3.00", "12 pc", "0.25 per 1 pc"),
            ("GB", "1.30", "2 pt", "0.65 per 1 pt"),
            ("AU", "4.50", "227 g", "1.98 per 100 g"),
            ("AU", "7.62", "2.5 L / l", "3.05 per 1 l"),
            ("AU", "5.74", "1.5 l / 1 l", "3.83 per 1 l"),
            ("US", "3.00", "12 oz", "4.00 per 1 lb"),
            ("US", "2.00", "16 fl oz", "4.00 per 1 qt"),
            ("UA", "45.00", "0,900 л", "50.00 per 1 l"),
        ] {
            let usual = &Country::with_code(country).unwrap().papers.unit_price_per;
            let UnitPrice { price, per } =
                contents.parse::<PackContents>().unwrap().unit_price(price.parse().unwrap(), usual).unwrap();
            assert_eq!(format!("{price} per {} {}", per.amount, per.symbol()), expected);
        }
        for text in ["227", "g", "0 g", "1,000 g", "2 kg / l", "5 stone", "-1 g", "9999999 kg"] {
            assert!(text.parse::<PackContents>().is_err(), "{text}");
        }
    }
}
