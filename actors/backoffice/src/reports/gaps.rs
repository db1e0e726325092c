//! Adds the days and hours without sales to a sales report, so that its chart has an even time axis.

use std::borrow::Cow;

use chrono::NaiveDate;
use domain::business_day::DayRule;
use domain::money::Money;
use web::charts::BARS_MAX;
use web::report::{ColumnKind, ReportArguments, ReportCell, ReportTable};

/// Gives `data` a row for each day of the period up to `today`, or for each hour from the first sale to the last. A
/// long period is cut to one day more than a chart shows. Other groupings are returned as they are.
pub(crate) fn with_gaps<'a>(
    data: &'a ReportTable,
    arguments: &ReportArguments,
    today: NaiveDate,
) -> Cow<'a, ReportTable> {
    let Some(keys) = axis(data, arguments, today) else { return Cow::Borrowed(data) };
    let zero = |kind| if kind == ColumnKind::Money { ReportCell::Money(Money::ZERO) } else { ReportCell::Count(0) };
    let row = |key: ReportCell| match data.rows.iter().find(|row| row[0] == key) {
        Some(row) => row.clone(),
        None => std::iter::once(key).chain(data.columns[1..].iter().map(|column| zero(column.kind))).collect(),
    };
    Cow::Owned(ReportTable {
        columns: data.columns.clone(),
        rows: keys.into_iter().map(ReportCell::Text).map(row).collect(),
    })
}

/// Puts the night's hours of a report by hour at its end, where they are in a business day.
pub(crate) fn sort_hours(data: &mut ReportTable, rule: DayRule) {
    if data.columns.first().is_some_and(|column| column.name == "hour") {
        data.rows.sort_by_cached_key(|row| row[0].to_string().parse().ok().map(|hour| rule.hour_of_day(hour)));
    }
}

fn axis(data: &ReportTable, arguments: &ReportArguments, today: NaiveDate) -> Option<Vec<String>> {
    let first = data.rows.first()?[0].to_string();
    let last = data.rows.last()?[0].to_string();
    match data.columns.first()?.name {
        "hour" => {
            let first: u8 = first.parse().ok()?;
            let last: u8 = last.parse().ok()?;
            let last = if last < first { last + 24 } else { last };
            Some((first..=last).map(|hour| format!("{:02}", hour % 24)).collect())
        }
        "day" => {
            let from = arguments.from.or(first.parse().ok())?;
            let to = arguments.to.map_or(today, |to| to.min(today)).max(last.parse().ok()?);
            let back = std::iter::successors(Some(to), NaiveDate::pred_opt).take_while(|day| *day >= from);
            let mut days: Vec<String> = back.take(BARS_MAX + 1).map(|day| day.to_string()).collect();
            days.reverse();
            Some(days)
        }
        _ => None,
    }
}
