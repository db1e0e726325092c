//! Numbers, moments and lists as people copy them from a leaflet or a spreadsheet.

use std::str::FromStr;

use chrono::{Datelike, NaiveDateTime};
use domain::money::Money;
use domain::validation::ValidationError;
use domain::validation_error;
use sheets::cell::{self, DateOrder, DecimalMark};
use web::texts::{Language, Localizer};

/// A sum has no third decimal, so a lone point before three digits groups thousands, as a comma does.
pub(super) fn money(field: &str, text: &str) -> Result<Money, ValidationError> {
    let text = without_percent(text);
    let money =
        cell::money(text, DecimalMark::Unknown).or_else(|_| cell::money(&text.replace('.', ","), DecimalMark::Point));
    money.map_err(|_| validation_error!(field, "form-not-amount", given = text))
}

/// Reads a price, a quantity or a percentage. These may have three decimals, so only an English comma groups thousands.
pub(super) fn decimal<T: FromStr>(l10n: &Localizer, field: &str, text: &str) -> Result<T, ValidationError> {
    let comma = if l10n.language() == Language::En { DecimalMark::Point } else { DecimalMark::Comma };
    let number =
        [comma, DecimalMark::Point].into_iter().find_map(|mark| cell::figure(without_percent(text), mark).ok());
    let number = number.and_then(|number| number.normalize().to_string().parse().ok());
    number.ok_or_else(|| validation_error!(field, "bad-number", given = text))
}

fn without_percent(text: &str) -> &str {
    text.trim_matches(|sign: char| sign == '%' || sign.is_whitespace())
}

pub(super) fn whole(field: &str, text: &str) -> Result<Option<u32>, ValidationError> {
    cell::optional(field, text, |text| {
        let hundredths = money("", text).ok().map(Money::minor).filter(|hundredths| hundredths % 100 == 0);
        let whole = hundredths.and_then(|hundredths| u32::try_from(hundredths / 100).ok());
        whole.ok_or_else(|| validation_error!("", "form-not-whole", given = text))
    })
}

pub(super) fn moment(field: &str, text: &str) -> Result<Option<NaiveDateTime>, ValidationError> {
    cell::optional(field, text, |text| {
        let at = cell::moment(text, DateOrder::Unknown).ok().filter(|at| (2000..=2999).contains(&at.year()));
        at.ok_or_else(|| validation_error!("", "form-not-day", given = text))
    })
}

/// Formats the value of a date-and-time field.
pub(super) fn moment_text(at: Option<NaiveDateTime>) -> String {
    at.map(|at| at.format("%Y-%m-%dT%H:%M").to_string()).unwrap_or_default()
}

/// Returns the entries between line ends and any of `separators`.
pub(super) fn list<'a>(text: &'a str, separators: &'a [char]) -> impl Iterator<Item = &'a str> {
    text.lines().flat_map(move |line| line.split(separators)).map(str::trim).filter(|entry| !entry.is_empty())
}
