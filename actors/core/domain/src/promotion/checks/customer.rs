//! Members, groups of customers, birthdays.

use chrono::{Datelike, NaiveDate};

use super::*;
use crate::promotion::goods::is_same;

const BIRTHDAY_DAYS_MAX: u8 = 90;

pub(super) fn member(arguments: &[String]) -> Option<Predicate> {
    if !arguments.is_empty() {
        return None;
    }
    predicate(|context| context.basket.occasion.customer.is_some())
}

pub(super) fn groups(arguments: &[String]) -> Option<Predicate> {
    let groups: Vec<String> = parse_list(arguments)?;
    predicate(move |context| {
        let mut own = context.basket.occasion.customer.iter().flat_map(|customer| &customer.groups);
        own.any(|own| groups.iter().any(|group| is_same(own, group)))
    })
}

/// The days before it and after it; one number stands for both, and none for the day itself.
pub(super) fn birthday(arguments: &[String]) -> Option<Predicate> {
    let days: Vec<u8> = if arguments.is_empty() { vec![0] } else { parse_list(arguments)? };
    if days.len() > 2 || days.iter().any(|days| *days > BIRTHDAY_DAYS_MAX) {
        return None;
    }
    let window = -i64::from(days[0])..=i64::from(days[days.len() - 1]);
    predicate(move |context| {
        let today = context.basket.occasion.at.date();
        let Some((month, day)) = context.basket.occasion.customer.as_ref().and_then(|customer| customer.birthday)
        else {
            return false;
        };
        // The 29th of February is the 28th in other years.
        let birthday_in = |year| NaiveDate::from_ymd_opt(year, month, day).or(NaiveDate::from_ymd_opt(year, month, 28));
        (today.year() - 1..=today.year() + 1)
            .filter_map(birthday_in)
            .any(|day| window.contains(&(today - day).num_days()))
    })
}
