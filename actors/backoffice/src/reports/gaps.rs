//! Adds the days and hours without sales to a sales report, so that its chart has an even time axis.

use std::borrow::Cow;

use chrono::NaiveDate;
use domain::money::Money;
use web::charts::BARS_MAX;
use web::report::{ColumnKind, ReportArguments, ReportCell, ReportTable};

/// `made` with a row for each day of the period up to `today`, or for each hour from the first sale to the last. A long
/// period is cut to one day more than a chart shows. Other groupings are returned as they are.
pub(crate) fn with_gaps<'a>(
    made: &'a ReportTable,
    arguments: &ReportArguments,
    today: NaiveDate,
) -> Cow<'a, ReportTable> {
    let Some(keys) = axis(made, arguments, today) else { return Cow::Borrowed(made) };
    let zero = |kind| if kind == ColumnKind::Money { ReportCell::Money(Money::ZERO) } else { ReportCell::Count(0) };
    let row = |key: ReportCell| match made.rows.iter().find(|row| row[0] == key) {
        Some(row) => row.clone(),
        None => std::iter::once(key).chain(made.columns[1..].iter().map(|column| zero(column.kind))).collect(),
    };
    Cow::Owned(ReportTable {
        columns: made.columns.clone(),
        rows: keys.into_iter().map(ReportCell::Text).map(row).collect(),
    })
}

fn axis(made: &ReportTable, arguments: &ReportArguments, today: NaiveDate) -> Option<Vec<String>> {
    let first = made.rows.first()?[0].to_string();
    let last = made.rows.last()?[0].to_string();
    match made.columns.first()?.name {
        "hour" => Some((first.parse::<u8>().ok()?..=last.parse().ok()?).map(|hour| format!("{hour:02}")).collect()),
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
