//! Happy hours, weekdays and days, by the store's clock.

use chrono::{Datelike, NaiveDate, Weekday};

use super::*;
use crate::hours::Hours;

pub(super) fn hours(arguments: &[String]) -> Option<Predicate> {
    let periods: Vec<Hours> = parse_list(arguments)?;
    predicate(move |context| periods.iter().any(|hours| hours.contain(context.at.time())))
}

pub(super) fn weekdays(arguments: &[String]) -> Option<Predicate> {
    let days: Vec<Weekday> = parse_list(arguments)?;
    predicate(move |context| days.contains(&context.at.weekday()))
}

/// The arguments are the first day and the last.
pub(super) fn dates(arguments: &[String]) -> Option<Predicate> {
    let [first, last]: [NaiveDate; 2] = parse_list(arguments)?.try_into().ok()?;
    if first > last {
        return None;
    }
    predicate(move |context| (first..=last).contains(&context.at.date()))
}
