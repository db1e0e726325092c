//! Dates in digits or with the name of the month.

use chrono::{NaiveDate, NaiveDateTime};
use domain::country::LocalFormats;
use domain::hours::read_time;
use domain::validation::ValidationError;

use super::{folded, refused};

/// How the names of each month begin.
const MONTHS: [&str; 12] = [
    "jan янв січ",
    "feb фев лют",
    "mar мар бер",
    "apr апр кві",
    "may май мая тра",
    "jun июн чер",
    "jul июл лип",
    "aug авг сер",
    "sep сен вер",
    "oct окт жов",
    "nov ноя лис",
    "dec дек гру",
];
/// Two-digit years below this are of the 2000s, as in Excel.
const CENTURY_PIVOT: i32 = 30;

/// A day without a year gets this one, which has a 29 February.
pub const LEAP_YEAR: i32 = 2024;

/// Whether a file writes `31/01/2026` or `01/31/2026`, by its dates that have only one reading.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DateOrder {
    DayFirst,
    MonthFirst,
    /// The file has neither, or both.
    #[default]
    Unknown,
}

impl DateOrder {
    /// Returns the order in which people type dates in a country.
    pub fn of_country(formats: Option<&LocalFormats>) -> DateOrder {
        let is_month_first = formats.is_some_and(|formats| formats.date.starts_with("%m"));
        if is_month_first { DateOrder::MonthFirst } else { DateOrder::DayFirst }
    }

    pub(crate) fn of<'a>(cells: impl Iterator<Item = &'a str>) -> DateOrder {
        let mut orders = cells.filter_map(DateOrder::of_cell);
        match orders.next() {
            Some(first) if orders.all(|order| order == first) => first,
            _ => DateOrder::Unknown,
        }
    }

    /// Returns `None` unless the cell is a date with slashes and only one reading.
    fn of_cell(cell: &str) -> Option<DateOrder> {
        let mut parts = cell.split(['/', ' ']);
        let first = parts.next()?;
        let second = parts.next()?;
        let year = parts.next()?;
        match (first.parse::<u8>().ok()?, second.parse::<u8>().ok()?) {
            _ if !cell.contains('/') => None,
            (13.., _) => date_of(year, second, first).map(|_| DateOrder::DayFirst),
            (_, 13..) => date_of(year, first, second).map(|_| DateOrder::MonthFirst),
            _ => None,
        }
    }
}

fn month_named(word: &str) -> Option<u32> {
    (1..).zip(MONTHS).find(|(_, names)| names.split(' ').any(|name| word.starts_with(name))).map(|(month, _)| month)
}

fn date_of(year: &str, month: &str, day: &str) -> Option<NaiveDate> {
    let year = match (year.len(), year.parse().ok()?) {
        (4, year) => year,
        (2, year) if year < CENTURY_PIVOT => 2000 + year,
        (2, year) => 1900 + year,
        _ => return None,
    };
    NaiveDate::from_ymd_opt(year, month_named(month).or(month.parse().ok())?, day.parse().ok()?)
}

/// `2026-01-31`, `31.01.2026`, `1/31/2026`, `31 января 2026 г.` or `Jan 31, 2026`; a time after it is ignored.
/// `01/02/2026` is refused unless the order is known.
pub fn date(cell: &str, order: DateOrder) -> Result<NaiveDate, ValidationError> {
    read_date(cell, order, None)
}

/// Reads a [`date`] whose year may be left out, such as `29 Feb`. It then lies in [`LEAP_YEAR`].
/// `02-29` has its month first in every country, as the end of `2024-02-29` has.
pub fn day_of_year(cell: &str, order: DateOrder) -> Result<NaiveDate, ValidationError> {
    let year = LEAP_YEAR.to_string();
    let month_first = cell.split_once('-').and_then(|(month, day)| date_of(&year, month, day));
    month_first.map_or_else(|| read_date(cell, order, Some(&year)), Ok)
}

fn read_date(cell: &str, order: DateOrder, default_year: Option<&str>) -> Result<NaiveDate, ValidationError> {
    let text = folded(cell);
    let parts = text.split(['-', '.', '/', ',', ' ']).filter(|part| !part.is_empty());
    let parts: Vec<&str> = parts.chain(default_year).take(3).collect();
    let [first, second, third] = parts[..] else { return Err(refused("bad-date", cell)) };
    let third = third.split(['t', 'г', 'р']).next().unwrap_or(third);
    let date = if first.len() == 4 && month_named(first).is_none() {
        date_of(first, second, third)
    } else {
        match (date_of(third, second, first), date_of(third, first, second)) {
            (day_first, _) if format!("{text}.").starts_with(&format!("{first}.{second}.")) => day_first,
            (Some(one), Some(other)) if one != other => match order {
                DateOrder::DayFirst => Some(one),
                DateOrder::MonthFirst => Some(other),
                DateOrder::Unknown => return Err(refused("bad-cell-date-order", cell)),
            },
            (day_first, month_first) => day_first.or(month_first),
        }
    };
    date.ok_or_else(|| refused("bad-date", cell))
}

/// Reads a [`date`] and a time of day after it: `2026-01-31T19:00`, `31 Jan 2026 19:00` or `1/31/2026 7:00 PM`.
pub fn moment(cell: &str, order: DateOrder) -> Result<NaiveDateTime, ValidationError> {
    let text = folded(cell);
    let split_at = |at: usize| Some(date(&text[..at], order).ok()?.and_time(read_time(&text[at + 1..])?));
    let moment = text.match_indices([' ', 't']).find_map(|(at, _)| split_at(at));
    moment.ok_or_else(|| refused("bad-date", cell))
}
