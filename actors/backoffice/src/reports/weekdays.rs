//! Net sales of each hour on an average Monday, Tuesday and so on. Days without any sale do not count.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDate};
use sea_orm::DatabaseConnection;
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::compare::average;
use super::sums::{NameColumn, SalesSums, summed};
use super::trade_spec;

/// These columns keep their released meaning, with tax and money held.
static DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const NET_SALES: [&str; 7] = [
    "mon_net_sales",
    "tue_net_sales",
    "wed_net_sales",
    "thu_net_sales",
    "fri_net_sales",
    "sat_net_sales",
    "sun_net_sales",
];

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
    let mut hours = BTreeMap::<i64, [SalesSums; 7]>::new();
    let mut days = <[BTreeSet<NaiveDate>; 7]>::default();
    for (key, sold) in summed(database, arguments, "day_hour", NameColumn::Empty).await? {
        let Some((day, hour)) = key.split_once('/') else { continue };
        let Ok(day) = day.parse::<NaiveDate>() else { continue };
        let Ok(hour) = hour.parse::<i64>() else { continue };
        let weekday = day.weekday().num_days_from_monday() as usize;
        hours.entry(hour).or_default()[weekday].add(sold);
        days[weekday].insert(day);
    }

    let mut rows = ReportBuilder::new(hours).text("hour", |(hour, _)| format!("{hour:02}"));
    let count = |weekday: usize| i64::try_from(days[weekday].len()).unwrap_or(i64::MAX);
    for (weekday, name) in DAYS.into_iter().enumerate() {
        rows =
            rows.money(name, |(_, sums)| average(sums[weekday].sales - sums[weekday].returns, count(weekday))).summed();
    }
    for (weekday, name) in NET_SALES.into_iter().enumerate() {
        rows = rows
            .money(name, |(_, sums)| average(sums[weekday].net_sales, count(weekday)))
            .summed()
            .in_place_of(&DAYS[weekday..=weekday]);
    }
    Ok(rows.table())
}
