//! Numbers, moments and lists as people copy them from a leaflet or a spreadsheet.

use std::str::FromStr;

use chrono::{Datelike, NaiveDateTime};
use domain::money::Money;
use domain::validation::ValidationError;
use domain::validation_error;
use web::texts::{Language, Localizer};

const MOMENT_FORMATS: [&str; 4] = ["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S"];

/// Turns "1 234,50", "1,234.50" and "10 %" into plain decimals. `groups_thousands` decides about a lone separator
/// before three digits.
fn normalise(text: &str, groups_thousands: impl Fn(char) -> bool) -> String {
    let text: String = text.chars().filter(|letter| !letter.is_whitespace() && !['%', '\''].contains(letter)).collect();
    let Some(at) = text.rfind(['.', ',']) else { return text };
    let whole = &text[..at];
    let separator = char::from(text.as_bytes()[at]);
    let rest = &text[at + 1..];

    let is_grouped = whole.split(['.', ',']).skip(1).all(|group| group.len() == 3);
    if !is_grouped {
        return text;
    }

    let is_alone = !whole.contains(['.', ',']) && !whole.starts_with('0');
    let separates_thousands =
        rest.len() == 3 && (whole.contains(separator) || (is_alone && groups_thousands(separator)));
    let point = if separates_thousands { "" } else { "." };
    format!("{}{point}{rest}", whole.replace(['.', ','], ""))
}

pub(super) fn money(field: &str, text: &str) -> Result<Money, ValidationError> {
    normalise(text, |_| true).parse().map_err(|_| validation_error!(field, "form-not-amount", given = text))
}

/// Reads a price, a quantity or a percentage. These may have three decimals, so only an English comma groups thousands.
pub(super) fn decimal<T: FromStr>(l10n: &Localizer, field: &str, text: &str) -> Result<T, ValidationError> {
    let number = normalise(text, |separator| separator == ',' && l10n.language() == Language::En);
    number.parse().map_err(|_| validation_error!(field, "bad-number", given = text))
}

pub(super) fn whole(field: &str, text: &str) -> Result<Option<u32>, ValidationError> {
    if text.is_empty() {
        return Ok(None);
    }
    normalise(text, |_| true).parse().map(Some).map_err(|_| validation_error!(field, "form-not-whole", given = text))
}

pub(super) fn moment(field: &str, text: &str) -> Result<Option<NaiveDateTime>, ValidationError> {
    if text.is_empty() {
        return Ok(None);
    }
    match MOMENT_FORMATS.iter().find_map(|format| NaiveDateTime::parse_from_str(text, format).ok()) {
        Some(at) if (2000..=2999).contains(&at.year()) => Ok(Some(at)),
        _ => Err(validation_error!(field, "form-not-day", given = text)),
    }
}

/// Formats the value of a date-and-time field.
pub(super) fn moment_text(at: Option<NaiveDateTime>) -> String {
    at.map(|at| at.format("%Y-%m-%dT%H:%M").to_string()).unwrap_or_default()
}

pub(super) fn display_moment(l10n: &Localizer, at: NaiveDateTime) -> String {
    format!("{} {}", l10n.day(at.date()), at.format("%H:%M"))
}

/// Returns the entries between line ends and any of `separators`.
pub(super) fn list<'a>(text: &'a str, separators: &'a [char]) -> impl Iterator<Item = &'a str> {
    text.lines().flat_map(move |line| line.split(separators)).map(str::trim).filter(|entry| !entry.is_empty())
}
