//! Says what a bulk action makes of one item.

use domain::item::Item;
use domain::money::{Price, plain_amount};
use domain::validation::ValidationError;
use domain::{require, validation_error};
use rust_decimal::{Decimal, RoundingStrategy};

/// A larger rise was probably meant as a price.
const RAISE_PERCENT_MAX: u32 = 1_000;

pub(super) enum BulkChange {
    /// The percentage is negative for lower prices.
    ScalePrice(Decimal),
    SetPrice(Price),
    SetGroup(Option<String>),
}

impl BulkChange {
    pub(super) const PRICE_MODES: [&str; 3] = ["raise", "lower", "set"];

    /// `mode` is one of [`BulkChange::PRICE_MODES`].
    pub(super) fn of_prices(mode: &str, typed: &str) -> Result<BulkChange, ValidationError> {
        let given = sheets::excerpt(typed);
        require!(BulkChange::PRICE_MODES.contains(&mode), "", "form-not-choice", given = sheets::excerpt(mode));
        if mode == "set" {
            let price =
                plain_amount(typed).parse().map_err(|_| validation_error!("", "bad-bulk-price", given = given))?;
            return Ok(BulkChange::SetPrice(price));
        }

        let max = if mode == "raise" { RAISE_PERCENT_MAX } else { 100 };
        let percent = plain_amount(typed.trim_end_matches(['%', ' '])).parse::<Decimal>().unwrap_or_default();
        require!(percent > Decimal::ZERO && percent < max.into(), "", "bad-bulk-percent", given = given, max = max);
        Ok(BulkChange::ScalePrice(if mode == "raise" { percent } else { -percent }))
    }

    /// A gift card keeps its face value, and an open price its range.
    pub(super) fn applied_to(&self, item: &Item) -> Item {
        let mut item = item.clone();
        match self {
            BulkChange::SetGroup(group) => item.group.clone_from(group),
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
