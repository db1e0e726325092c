//! Net sales beside those of an earlier period, with the difference. Without dates it is the newest day of trade.

use std::collections::{BTreeMap, HashMap};

use chrono::{NaiveDate, TimeDelta};
use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use futures_util::future::BoxFuture;
use sea_orm::DatabaseConnection;
use web::report::{Cell, Column, Rows, Table, percent};
use web::rights::Stores;

use super::rows::operator_names;
use super::sales::newest_day;
use super::sums::summed;
use super::{Arguments, Choice, Report, ReportError};

/// Without it, the same weekdays in the weeks just before.
const WITH: Choice = Choice { name: "with", values: &["days_before", "year_before"] };
/// Only stores that sold in both periods.
const LIKE_FOR_LIKE: Choice = Choice { name: "like_for_like", values: &["yes"] };
/// Without it, the largest gains.
const FIRST: Choice = Choice { name: "first", values: &["losses"] };
/// Whole weeks, so that weekdays match.
const YEAR: TimeDelta = TimeDelta::weeks(52);

pub const COMPARE: Report = Report {
    name: "compare",
    by: &["store", "day", "hour", "till", "product", "group", "cashier"],
    takes: &[WITH, LIKE_FOR_LIKE, FIRST],
    run,
};

/// How long ago the other period was.
pub fn distance(arguments: &Arguments) -> Option<TimeDelta> {
    let days = (arguments.to? - arguments.from?).num_days() + 1;
    Some(match arguments.chosen(WITH.name) {
        Some("year_before") => YEAR,
        Some(_) => TimeDelta::days(days),
        None => TimeDelta::weeks((days + 6) / 7),
    })
}

fn run<'a>(database: &'a DatabaseConnection, arguments: &'a Arguments) -> BoxFuture<'a, Result<Table, ReportError>> {
    Box::pin(async move {
        let by = COMPARE.by.iter().find(|by| Some(**by) == arguments.by.as_deref()).unwrap_or(&COMPARE.by[0]);
        let to = match arguments.to {
            Some(to) => to,
            None => newest_day(database, arguments).await?.or(arguments.from).unwrap_or_default(),
        };
        let mut now = Arguments { from: arguments.from.or(Some(to)), to: Some(to), ..arguments.clone() };
        let distance = distance(&now).unwrap_or(YEAR);
        let earlier = |day: Option<NaiveDate>| day.map(|day| day.checked_sub_signed(distance).unwrap_or(day));
        let mut before = Arguments { from: earlier(now.from), to: earlier(now.to), ..now.clone() };
        let mut has_stores = true;
        if arguments.chosen(LIKE_FOR_LIKE.name).is_some() {
            let (these, those) =
                (summed(database, &now, "store", false).await?, summed(database, &before, "store", false).await?);
            let both: Vec<StoreId> =
                these.keys().filter(|store| those.contains_key(*store)).filter_map(|it| it.parse().ok()).collect();
            // An empty list would mean the whole chain.
            has_stores = !both.is_empty();
            if has_stores {
                (now.allowed, before.allowed) = (Stores(both.clone()), Stores(both));
            }
        }
        // Receipts or lines, and net sales, of both periods.
        let (mut all, mut names) = (BTreeMap::<String, [(i64, i64); 2]>::new(), HashMap::new());
        for (nth, period) in [&now, &before].into_iter().enumerate().filter(|_| has_stores) {
            for (key, sold) in summed(database, period, by, *by == "product").await? {
                names.entry(key.clone()).or_insert(sold.name);
                let day = key.parse::<NaiveDate>().ok().filter(|_| *by == "day" && nth == 1);
                all.entry(day.map_or(key, |day| (day + distance).to_string())).or_default()[nth] =
                    (sold.counted, sold.sales - sold.returns);
            }
        }
        let mut all = Vec::from_iter(all);
        if !["day", "hour"].contains(by) {
            let sign = if arguments.chosen(FIRST.name).is_some() { 1 } else { -1 };
            all.sort_by_key(|(_, [now, before])| sign * (now.1 - before.1));
        }
        if *by == "cashier" {
            names = operator_names(database, all.iter().map(|it| it.0.as_str()).collect()).await?;
        }
        let mut rows = Rows::new(all).column(Column::text(by), |it| Cell::Text(it.0.clone()));
        if matches!(*by, "product" | "cashier") {
            let column = if *by == "product" { "item_name" } else { "operator_name" };
            rows = rows.text(column, |it| names.get(&it.0).cloned().unwrap_or_default());
        }
        let rows = rows.money("net", |it| it.1[0].1).summed().money("net_before", |it| it.1[1].1).summed();
        let rows = rows.money("difference", |it| it.1[0].1 - it.1[1].1).summed();
        let rows = rows.quantity("percent", |it| percent(it.1[0].1 - it.1[1].1, it.1[1].1));
        if matches!(*by, "product" | "group") {
            return Ok(rows.table());
        }
        let rows = rows.count("receipts", |it| it.1[0].0).summed().count("receipts_before", |it| it.1[1].0).summed();
        Ok(rows.money("basket", |it| average(it.1[0])).money("basket_before", |it| average(it.1[1])).table())
    })
}

/// Minor units for each of `count`.
pub(crate) fn average((count, minor): (i64, i64)) -> Option<i64> {
    let [one, all] = [1, count].map(Quantity::from_thousandths);
    (count > 0).then(|| worth(Money::from_minor(minor), one, all).minor())
}
