//! Numbers, moments and lists as people copy them from a leaflet or a spreadsheet.

use std::str::FromStr;

use chrono::NaiveDateTime;
use domain::money::Money;
use domain::validation::ValidationError;
use domain::validation_error;
use web::texts::{Language, Localizer};

/// "1 234,50", "1,234.50" and "10 %" as plain decimals. A lone separator before three digits groups thousands if
/// `groups` says so.
fn plain(text: &str, groups: impl Fn(char) -> bool) -> String {
    let text: String = text.chars().filter(|letter| !letter.is_whitespace() && !['%', '\''].contains(letter)).collect();
    let Some(at) = text.rfind(['.', ',']) else { return text };
    let whole = &text[..at];
    let sign = char::from(text.as_bytes()[at]);
    let rest = &text[at + 1..];
    let is_alone = !whole.contains(['.', ',']) && !whole.starts_with('0');
    let point = if rest.len() == 3 && (whole.contains(sign) || (is_alone && groups(sign))) { "" } else { "." };
    let is_grouped = whole.split(['.', ',']).skip(1).all(|group| group.len() == 3);
    if is_grouped { format!("{}{point}{rest}", whole.replace(['.', ','], "")) } else { text }
}

pub(super) fn money(field: &str, text: &str) -> Result<Money, ValidationError> {
    plain(text, |_| true).parse().map_err(|_| validation_error!(field, "form-not-amount", given = text))
}

/// A price, a quantity or a percentage, which may have three decimals: only an English comma groups thousands.
pub(super) fn decimal<T: FromStr>(l10n: &Localizer, field: &str, text: &str) -> Result<T, ValidationError> {
    let number = plain(text, |sign| sign == ',' && l10n.language() == Language::En);
    number.parse().map_err(|_| validation_error!(field, "bad-number", given = text))
}

pub(super) fn whole(field: &str, text: &str) -> Result<Option<u32>, ValidationError> {
    let number = (!text.is_empty()).then(|| plain(text, |_| true).parse());
    number.transpose().map_err(|_| validation_error!(field, "form-not-whole", given = text))
}

pub(super) fn moment(field: &str, text: &str) -> Result<Option<NaiveDateTime>, ValidationError> {
    let mut forms = ["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S"].into_iter();
    let found = forms.find_map(|form| NaiveDateTime::parse_from_str(text, form).ok());
    let found = found.filter(|at| (2000..=2999).contains(&chrono::Datelike::year(at)));
    if text.is_empty() {
        Ok(None)
    } else {
        found.map(Some).ok_or_else(|| validation_error!(field, "form-not-day", given = text))
    }
}

/// Formats the value of a date-and-time field.
pub(super) fn moment_text(at: Option<NaiveDateTime>) -> String {
    at.map(|at| at.format("%Y-%m-%dT%H:%M").to_string()).unwrap_or_default()
}

pub(super) fn display_moment(l10n: &Localizer, at: NaiveDateTime) -> String {
    format!("{} {}", l10n.day(at.date()), at.format("%H:%M"))
}

/// The entries between line ends and any of `separators`.
pub(super) fn list<'a>(text: &'a str, separators: &'a [char]) -> impl Iterator<Item = &'a str> {
    text.lines().flat_map(move |line| line.split(separators)).map(str::trim).filter(|entry| !entry.is_empty())
}
