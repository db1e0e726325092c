//! Members, groups of customers, birthdays.

use chrono::{Datelike, NaiveDate};

use super::*;
use crate::promotion::goods::is_same;

const BIRTHDAY_DAYS_MAX: u8 = 90;

pub(super) fn member(given: &[String]) -> Option<Predicate> {
    test(|case| case.basket.occasion.customer.is_some()).filter(|_| given.is_empty())
}

pub(super) fn groups(given: &[String]) -> Option<Predicate> {
    let groups: Vec<String> = all(given)?;
    test(move |case| {
        let mut own = case.basket.occasion.customer.iter().flat_map(|customer| &customer.groups);
        own.any(|own| groups.iter().any(|group| is_same(own, group)))
    })
}

/// The days before it and after it; one number stands for both, and none for the day itself.
pub(super) fn birthday(given: &[String]) -> Option<Predicate> {
    let days: Vec<u8> = if given.is_empty() { vec![0] } else { all(given)? };
    if days.len() > 2 || days.iter().any(|days| *days > BIRTHDAY_DAYS_MAX) {
        return None;
    }
    let around = -i64::from(days[0])..=i64::from(days[days.len() - 1]);
    test(move |case| {
        let today = case.basket.occasion.at.date();
        let Some((month, day)) = case.basket.occasion.customer.as_ref().and_then(|customer| customer.birthday) else {
            return false;
        };
        // The 29th of February is the 28th in other years.
        let of = |year| NaiveDate::from_ymd_opt(year, month, day).or(NaiveDate::from_ymd_opt(year, month, 28));
        (today.year() - 1..=today.year() + 1).filter_map(of).any(|day| around.contains(&(today - day).num_days()))
    })
}
