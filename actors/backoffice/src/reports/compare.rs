//! Net sales beside those of an earlier period, with the difference. Without dates it is the newest day of trade.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use chrono::{NaiveDate, TimeDelta};
use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use futures_util::future::BoxFuture;
use futures_util::try_join;
use sea_orm::DatabaseConnection;
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable, percent};
use web::rights::StoreScope;

use super::rows::operator_names;
use super::sales::newest_day;
use super::sums::{SalesSums, summed, summed_without};
use super::{ReportArguments, ReportDefinition, ReportError, ReportParameter};

/// Without it, the same weekdays in the weeks just before.
const WITH: ReportParameter = ReportParameter { name: "with", values: &["days_before", "year_before"] };
/// Only stores that sold in both periods.
const LIKE_FOR_LIKE: ReportParameter = ReportParameter { name: "like_for_like", values: &["yes"] };
/// Without it, the largest gains.
const FIRST: ReportParameter = ReportParameter { name: "first", values: &["losses"] };
/// Whole weeks, so that weekdays match.
const YEAR: TimeDelta = TimeDelta::weeks(52);

pub const COMPARE: ReportDefinition = ReportDefinition {
    name: "compare",
    by: &["store", "day", "hour", "till", "product", "group", "cashier"],
    takes: &[WITH, LIKE_FOR_LIKE, FIRST],
    run,
};

/// How long ago the other period was.
pub fn distance(arguments: &ReportArguments) -> Option<TimeDelta> {
    let days = (arguments.to? - arguments.from?).num_days() + 1;
    Some(match arguments.chosen(WITH.name) {
        Some("year_before") => YEAR,
        Some(_) => TimeDelta::days(days),
        None => TimeDelta::weeks((days + 6) / 7),
    })
}

pub fn is_like_for_like(arguments: &ReportArguments) -> bool {
    arguments.chosen(LIKE_FOR_LIKE.name).is_some()
}

async fn stores_of(database: &DatabaseConnection, period: &ReportArguments) -> Result<BTreeSet<StoreId>, ReportError> {
    Ok(summed(database, period, "store", false).await?.keys().filter_map(|code| code.parse().ok()).collect())
}

/// The sums of the stores that sold in this period and in the other.
async fn in_both(
    database: &DatabaseConnection,
    period: &ReportArguments,
    [own, others]: [&BTreeSet<StoreId>; 2],
    by: &str,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    let (both, rest): (Vec<_>, Vec<_>) = own.iter().cloned().partition(|store| others.contains(store));
    if both.is_empty() {
        Ok(BTreeMap::new())
    } else if period.is_whole_chain() && rest.len() <= both.len() {
        summed_without(database, period, StoreScope(rest), by, by == "product").await
    } else {
        summed(database, &ReportArguments { allowed: StoreScope(both), ..period.clone() }, by, by == "product").await
    }
}

fn run<'a>(
    database: &'a DatabaseConnection,
    arguments: &'a ReportArguments,
) -> BoxFuture<'a, Result<ReportTable, ReportError>> {
    Box::pin(async move {
        let by = COMPARE.by.iter().find(|by| Some(**by) == arguments.by.as_deref()).unwrap_or(&COMPARE.by[0]);
        let to = match arguments.to {
            Some(to) => to,
            None => newest_day(database, arguments).await?.or(arguments.from).unwrap_or_default(),
        };
        let now = ReportArguments { from: arguments.from.or(Some(to)), to: Some(to), ..arguments.clone() };
        let distance = distance(&now).unwrap_or(YEAR);
        let earlier = |day: Option<NaiveDate>| day.map(|day| day.checked_sub_signed(distance).unwrap_or(day));
        let before = ReportArguments { from: earlier(now.from), to: earlier(now.to), ..now.clone() };
        let periods = if is_like_for_like(arguments) {
            let (these, those) = try_join!(stores_of(database, &now), stores_of(database, &before))?;
            try_join!(in_both(database, &now, [&these, &those], by), in_both(database, &before, [&those, &these], by))?
        } else {
            try_join!(summed(database, &now, by, *by == "product"), summed(database, &before, by, *by == "product"))?
        };
        // Receipts or lines, and net sales, of both periods.
        let mut all = BTreeMap::<String, [(i64, i64); 2]>::new();
        let mut names = HashMap::new();
        for (nth, period) in [periods.0, periods.1].into_iter().enumerate() {
            for (key, sold) in period {
                if *by == "product" && !names.contains_key(&key) {
                    names.insert(key.clone(), sold.name);
                }
                let day = if *by == "day" && nth == 1 { key.parse::<NaiveDate>().ok() } else { None };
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
        let mut rows = ReportBuilder::new(all).column(ReportColumn::text(by), |it| ReportCell::Text(it.0.clone()));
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
