//! Net sales of each hour on an average Monday, Tuesday and so on. Days without any sale do not count.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDate};
use futures_util::future::BoxFuture;
use sea_orm::DatabaseConnection;
use web::report::{ReportBuilder, ReportTable};

use super::compare::average;
use super::sums::summed;
use super::{ReportArguments, ReportDefinition, ReportError};

pub const WEEKDAYS: ReportDefinition = ReportDefinition { name: "weekdays", by: &[], takes: &[], run };

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

fn run<'a>(
    database: &'a DatabaseConnection,
    arguments: &'a ReportArguments,
) -> BoxFuture<'a, Result<ReportTable, ReportError>> {
    Box::pin(async move {
        let found = summed(database, arguments, "day_hour", false).await?.into_iter().filter_map(|(key, sold)| {
            let (day, hour) = key.split_once('/')?;
            Some((day.parse::<NaiveDate>().ok()?, hour.parse::<i64>().ok()?, sold.sales - sold.returns))
        });
        let mut hours = BTreeMap::<i64, [i64; 7]>::new();
        let mut days = <[BTreeSet<NaiveDate>; 7]>::default();
        for (day, hour, net) in found {
            let weekday = day.weekday().num_days_from_monday() as usize;
            hours.entry(hour).or_default()[weekday] += net;
            days[weekday].insert(day);
        }
        let mut rows = ReportBuilder::new(hours).text("hour", |it| format!("{:02}", it.0));
        for (weekday, name) in DAYS.into_iter().enumerate() {
            let count = i64::try_from(days[weekday].len()).unwrap_or(i64::MAX);
            rows = rows.money(name, |it| average((count, it.1[weekday]))).summed();
        }
        Ok(rows.table())
    })
}
