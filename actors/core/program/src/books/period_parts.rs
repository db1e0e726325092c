//! Splits a period so that most of it is added up from the sums of months, and few days are read one by one.

use std::ops::RangeInclusive;

use chrono::{Datelike, Days, NaiveDate};

const HALF_MONTH_DAYS: u32 = 15;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PeriodPartKind {
    /// It has each month whose first day is among the days.
    Months,
    Days,
    DaysTakenOff,
}

pub(super) struct PeriodPart {
    pub(super) kind: PeriodPartKind,
    pub(super) days: RangeInclusive<NaiveDate>,
}

pub(super) fn first_of_month(day: NaiveDate) -> NaiveDate {
    day - Days::new(day.day0().into())
}

fn last_of_month(day: NaiveDate) -> NaiveDate {
    day.with_day(day.num_days_in_month().into()).unwrap_or(day)
}

/// The first and the last month are read by their days within the period, or whole and less their other days, whichever
/// reads fewer. Days after the period cost nothing unless it `has_later_moves`.
pub(super) fn period_parts(days: RangeInclusive<NaiveDate>, has_later_moves: bool) -> Vec<PeriodPart> {
    let part = |kind, days| PeriodPart { kind, days };
    let first = *days.start();
    let last = *days.end();
    if (last - first).num_days() < HALF_MONTH_DAYS.into() {
        return vec![part(PeriodPartKind::Days, days)];
    }

    let mut parts = Vec::new();
    let mut months = first_of_month(first)..=last;
    if first.day0() > HALF_MONTH_DAYS {
        parts.push(part(PeriodPartKind::Days, first..=last_of_month(first)));
        months = first..=last;
    } else {
        parts.extend(first.pred_opt().map(|before| part(PeriodPartKind::DaysTakenOff, first_of_month(first)..=before)));
    }
    if last.day() < HALF_MONTH_DAYS && has_later_moves {
        parts.push(part(PeriodPartKind::Days, first_of_month(last)..=last));
        months = *months.start()..=first_of_month(last) - Days::new(1);
    } else {
        parts.extend(last.succ_opt().map(|after| part(PeriodPartKind::DaysTakenOff, after..=last_of_month(last))));
    }
    parts.push(part(PeriodPartKind::Months, months));
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn times_counted(part: &PeriodPart, day: NaiveDate) -> i32 {
        match part.kind {
            PeriodPartKind::Months => part.days.contains(&first_of_month(day)).into(),
            PeriodPartKind::Days => part.days.contains(&day).into(),
            PeriodPartKind::DaysTakenOff => -i32::from(part.days.contains(&day)),
        }
    }

    #[test]
    fn each_day_of_any_period_counts_once_and_no_other() {
        let new_year = NaiveDate::from_ymd_opt(2028, 1, 1).unwrap();
        let all = Vec::from_iter(new_year.iter_days().take(91));
        for (place, &first) in all.iter().enumerate() {
            for (&last, has_later_moves) in all[place..].iter().flat_map(|last| [(last, false), (last, true)]) {
                let parts = period_parts(first..=last, has_later_moves);
                for &day in &all {
                    let times: i32 = parts.iter().map(|part| times_counted(part, day)).sum();
                    assert_eq!(times, i32::from((first..=last).contains(&day)), "{day} in {first} to {last}");
                }
            }
        }
    }
}
