//! Net sales of each hour on an average Monday, Tuesday and so on. Days without any sale do not count.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDate};
use sea_orm::DatabaseConnection;
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::compare::average;
use super::sums::{NameColumn, summed};
use super::trade_spec;

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

pub struct WeekdaysReport;

impl Report<DatabaseConnection> for WeekdaysReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("weekdays")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let mut hours = BTreeMap::<i64, [i64; 7]>::new();
    let mut days = <[BTreeSet<NaiveDate>; 7]>::default();
    for (key, sold) in summed(database, arguments, "day_hour", NameColumn::Empty).await? {
        let Some((day, hour)) = key.split_once('/') else { continue };
        let Ok(day) = day.parse::<NaiveDate>() else { continue };
        let Ok(hour) = hour.parse::<i64>() else { continue };
        let weekday = day.weekday().num_days_from_monday() as usize;
        hours.entry(hour).or_default()[weekday] += sold.sales - sold.returns;
        days[weekday].insert(day);
    }

    let mut rows = ReportBuilder::new(hours).text("hour", |(hour, _)| format!("{hour:02}"));
    for (weekday, name) in DAYS.into_iter().enumerate() {
        let count = i64::try_from(days[weekday].len()).unwrap_or(i64::MAX);
        rows = rows.money(name, |(_, net)| average(net[weekday], count)).summed();
    }
    Ok(rows.table())
}
