//! The field for the hour at which a business day ends, in the forms of the business and of a store.

use domain::business_day::DayEnd;
use domain::validation::ValidationError;
use domain::validation_error;
use web::forms::{Choice, choice};

pub(crate) const FIELD: &str = "day_end_hour";

pub(crate) fn value(end: Option<DayEnd>) -> String {
    end.map(|end| u8::from(end).to_string()).unwrap_or_default()
}

pub(crate) fn label(end: DayEnd) -> String {
    end.time().format("%H:%M").to_string()
}

pub(crate) fn choices() -> impl Iterator<Item = Choice> {
    DayEnd::all().map(|end| choice(value(Some(end)), label(end)))
}

/// An empty text chooses no hour.
pub(crate) fn read(text: &str) -> Result<Option<DayEnd>, ValidationError> {
    if text.is_empty() {
        return Ok(None);
    }
    let end = text.parse::<u8>().ok().and_then(|hour| DayEnd::try_from(hour).ok());
    end.map(Some).ok_or_else(|| validation_error!(FIELD, "bad-day-end", given = text))
}
