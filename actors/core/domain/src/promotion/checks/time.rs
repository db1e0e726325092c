//! Happy hours, weekdays and days, by the store's clock.

use chrono::{Datelike, NaiveDate, Weekday};

use super::*;
use crate::hours::Hours;

pub(super) fn hours(given: &[String]) -> Option<Predicate> {
    let all: Vec<Hours> = all(given)?;
    test(move |case| all.iter().any(|hours| hours.contain(case.at.time())))
}

pub(super) fn weekdays(given: &[String]) -> Option<Predicate> {
    let days: Vec<Weekday> = all(given)?;
    test(move |case| days.contains(&case.at.weekday()))
}

/// The first day and the last.
pub(super) fn dates(given: &[String]) -> Option<Predicate> {
    let [first, last]: [NaiveDate; 2] = all(given)?.try_into().ok().filter(|[first, last]: &[_; 2]| first <= last)?;
    test(move |case| (first..=last).contains(&case.at.date()))
}
