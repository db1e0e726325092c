//! Says what a bulk action makes of one item.

use domain::item::Item;
use domain::money::Price;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use rust_decimal::{Decimal, RoundingStrategy};
use sheets::DecimalMark;
use sheets::cell::plain_amount;

/// A larger rise was probably meant as a price.
const RAISE_PERCENT_MAX: u32 = 1_000;

pub(super) enum BulkChange {
    /// The percentage is negative for lower prices.
    ScalePrice(Decimal),
    SetPrice(Price),
    SetGroup(Option<String>),
    /// An item that has a barcode stays as it is.
    MakeBarcode,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum PriceMode {
    Raise,
    Lower,
    Set,
}

impl PriceMode {
    pub(super) const ALL: [PriceMode; 3] = [PriceMode::Raise, PriceMode::Lower, PriceMode::Set];

    pub(super) fn name(self) -> &'static str {
        match self {
            PriceMode::Raise => "raise",
            PriceMode::Lower => "lower",
            PriceMode::Set => "set",
        }
    }
}

impl BulkChange {
    /// `mode` is the name of a [`PriceMode`].
    pub(super) fn of_prices(mode: &str, typed: &str, decimals: DecimalMark) -> Result<BulkChange, ValidationError> {
        let given = sheets::excerpt(typed);
        let known = PriceMode::ALL.into_iter().find(|known| known.name() == mode);
        let mode = known.ok_or_else(|| validation_error!("", "form-not-choice", given = sheets::excerpt(mode)))?;
        if mode == PriceMode::Set {
            let price = plain_amount(typed, decimals)
                .parse()
                .map_err(|_| validation_error!("", "bad-bulk-price", given = given))?;
            return Ok(BulkChange::SetPrice(price));
        }

        let max = if mode == PriceMode::Raise { RAISE_PERCENT_MAX } else { 100 };
        let percent = plain_amount(typed.trim_end_matches(['%', ' ']), DecimalMark::Unknown)
            .parse::<Decimal>()
            .unwrap_or_default();
        require!(percent > Decimal::ZERO && percent < max.into(), "", "bad-bulk-percent", given = given, max = max);
        Ok(BulkChange::ScalePrice(if mode == PriceMode::Raise { percent } else { -percent }))
    }

    /// A gift card keeps its face value, and an open price its range.
    pub(super) fn applied_to(&self, item: &Item) -> Item {
        let mut item = item.clone();
        match self {
            BulkChange::SetGroup(group) => item.group.clone_from(group),
            BulkChange::MakeBarcode => {
                let made = crate::product_matrix::own_barcode(&item.code.0).filter(|_| item.barcodes.is_empty());
                item.barcodes.extend(made);
            }
            _ if item.gift_card || item.open_price.is_some() => {}
            BulkChange::SetPrice(price) => item.price = *price,
            BulkChange::ScalePrice(percent) => {
                let exact = item.price.to_decimal() * (Decimal::ONE_HUNDRED + percent) / Decimal::ONE_HUNDRED;
                let decimals = if item.three_decimals { 3 } else { 2 };
                let rounded = exact.round_dp_with_strategy(decimals, RoundingStrategy::MidpointAwayFromZero);
                item.price = Price::from_decimal_exact(rounded).expect("eleven times the largest price is a price");
            }
        }
        item
    }
}
