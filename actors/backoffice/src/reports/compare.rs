//! Net sales beside those of an earlier period, with the difference. Without dates it is the newest day of trade.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{NaiveDate, TimeDelta};
use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use futures_util::try_join;
use sea_orm::DatabaseConnection;
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportError, ReportFuture, ReportParameter, ReportResult, ReportSpec,
    ReportTable, percent,
};
use web::rights::StoreScope;

use super::sales::newest_day;
use super::sums::{NameColumn, SalesSums, summed, summed_without};
use super::trade_spec;

/// By default the period is compared with the same weekdays in the weeks just before.
const WITH: ReportParameter = ReportParameter { name: "with", values: &["days_before", "year_before"] };
/// It counts only stores that sold in both periods.
const LIKE_FOR_LIKE: ReportParameter = ReportParameter { name: "like_for_like", values: &["yes"] };
/// By default the largest gains come first.
const FIRST: ReportParameter = ReportParameter { name: "first", values: &["losses"] };
/// A year is taken as whole weeks, so that weekdays match.
const YEAR: TimeDelta = TimeDelta::weeks(52);

/// Returns how long ago the other period was.
pub fn distance(arguments: &ReportArguments) -> Option<TimeDelta> {
    let days = (arguments.to? - arguments.from?).num_days() + 1;
    Some(match arguments.chosen(WITH.name) {
        Some("year_before") => YEAR,
        Some(_) => TimeDelta::days(days),
        None => TimeDelta::weeks((days + 6) / 7),
    })
}

fn is_like_for_like(arguments: &ReportArguments) -> bool {
    arguments.chosen(LIKE_FOR_LIKE.name).is_some()
}

fn names_for(by: &str) -> NameColumn {
    if by == "product" { NameColumn::Filled } else { NameColumn::Empty }
}

async fn stores_of(database: &DatabaseConnection, period: &ReportArguments) -> Result<BTreeSet<StoreId>, ReportError> {
    let by_store = summed(database, period, "store", NameColumn::Empty).await?;
    Ok(by_store.keys().filter_map(|code| code.parse().ok()).collect())
}

/// The sums of the stores that sold in this period and in the other.
async fn like_for_like_sums(
    database: &DatabaseConnection,
    period: &ReportArguments,
    own: &BTreeSet<StoreId>,
    others: &BTreeSet<StoreId>,
    by: &str,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    let names = names_for(by);
    let (both, rest): (Vec<_>, Vec<_>) = own.iter().cloned().partition(|store| others.contains(store));
    if both.is_empty() {
        Ok(BTreeMap::new())
    } else if period.is_whole_chain() && rest.len() <= both.len() {
        summed_without(database, period, StoreScope(rest), by, names).await
    } else {
        summed(database, &ReportArguments { allowed: StoreScope(both), ..period.clone() }, by, names).await
    }
}

pub struct CompareReport;

impl Report<DatabaseConnection> for CompareReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("compare").grouped_by(&["store", "day", "hour", "till", "product", "group", "cashier"]).taking(&[
            WITH,
            LIKE_FOR_LIKE,
            FIRST,
        ])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

/// The sales of one row in one period.
#[derive(Clone, Copy, Default)]
struct PeriodSales {
    /// By item or group these are lines.
    receipts: i64,
    /// It keeps its released meaning, with tax and money held.
    net: i64,
    sale_receipts: i64,
    net_sales: i64,
}

impl PeriodSales {
    fn of(sums: &SalesSums) -> PeriodSales {
        PeriodSales {
            receipts: sums.counted,
            net: sums.sales - sums.returns,
            sale_receipts: sums.sale_receipts,
            net_sales: sums.net_sales,
        }
    }
}

#[derive(Default)]
struct ComparedRow {
    key: String,
    /// Only items and cashiers have one.
    name: String,
    now: PeriodSales,
    before: PeriodSales,
}

impl ComparedRow {
    fn difference(&self) -> i64 {
        self.now.net_sales - self.before.net_sales
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let by = CompareReport.spec().grouping(arguments);
    let to = match arguments.to {
        Some(to) => to,
        None => newest_day(database, arguments).await?.or(arguments.from).unwrap_or_default(),
    };
    let now = ReportArguments { from: arguments.from.or(Some(to)), to: Some(to), ..arguments.clone() };
    let distance = distance(&now).unwrap_or(YEAR);
    let earlier = |day: Option<NaiveDate>| day.map(|day| day.checked_sub_signed(distance).unwrap_or(day));
    let before = ReportArguments { from: earlier(now.from), to: earlier(now.to), ..now.clone() };

    let names = names_for(by);
    let (sums_now, sums_before) = if is_like_for_like(arguments) {
        let (stores_now, stores_before) = try_join!(stores_of(database, &now), stores_of(database, &before))?;
        try_join!(
            like_for_like_sums(database, &now, &stores_now, &stores_before, by),
            like_for_like_sums(database, &before, &stores_before, &stores_now, by)
        )?
    } else {
        try_join!(summed(database, &now, by, names), summed(database, &before, by, names))?
    };

    let mut rows = side_by_side(sums_now, sums_before, (by == "day").then_some(distance));
    if !matches!(by, "day" | "hour") {
        let sign = if arguments.chosen(FIRST.name).is_some() { 1 } else { -1 };
        rows.sort_by_cached_key(|row| sign * row.difference());
    }
    Ok(table_of(rows, by))
}

/// Joins both periods in the order of their keys. If the keys are days, `day_shift` moves the earlier onto the later.
fn side_by_side(
    now: BTreeMap<String, SalesSums>,
    before: BTreeMap<String, SalesSums>,
    day_shift: Option<TimeDelta>,
) -> Vec<ComparedRow> {
    let current = |(key, sums): (String, SalesSums)| ComparedRow {
        key,
        now: PeriodSales::of(&sums),
        name: sums.name,
        ..ComparedRow::default()
    };
    let mut rows = Vec::with_capacity(now.len().max(before.len()));
    let mut now = now.into_iter().map(current).peekable();
    for (key, sums) in before {
        let later_day = day_shift.and_then(|shift| Some(key.parse::<NaiveDate>().ok()? + shift));
        let key = later_day.map_or(key, |day| day.to_string());
        while let Some(row) = now.next_if(|row| row.key < key) {
            rows.push(row);
        }
        let before = PeriodSales::of(&sums);
        rows.push(match now.next_if(|row| row.key == key) {
            Some(row) => ComparedRow { before, ..row },
            None => ComparedRow { key, name: sums.name, before, ..ComparedRow::default() },
        });
    }
    rows.extend(now);
    rows
}

fn table_of(rows: Vec<ComparedRow>, by: &'static str) -> ReportTable {
    let report = ReportBuilder::new(&rows).text(by, |row| row.key.as_str());
    let report = match by {
        "product" => report.text("item_name", |row| row.name.as_str()),
        "cashier" => report.text("operator_name", |row| row.name.as_str()),
        _ => report,
    };
    let report = report
        .money("net", |row| row.now.net)
        .summed()
        .money("net_before", |row| row.before.net)
        .summed()
        .money("difference", |row| row.now.net - row.before.net)
        .summed()
        .quantity("percent", |row| percent(row.now.net - row.before.net, row.before.net));
    if matches!(by, "product" | "group") {
        return with_net_sales(report).table();
    }
    let report = report
        .count("receipts", |row| row.now.receipts)
        .summed()
        .count("receipts_before", |row| row.before.receipts)
        .summed()
        .money("basket", |row| average(row.now.net, row.now.receipts))
        .money("basket_before", |row| average(row.before.net, row.before.receipts));
    with_net_sales(report)
        .count("sale_receipts", |row| row.now.sale_receipts)
        .summed()
        .in_place_of(&["receipts"])
        .count("sale_receipts_before", |row| row.before.sale_receipts)
        .summed()
        .in_place_of(&["receipts_before"])
        .money("average_sale", |row| average(row.now.net_sales, row.now.sale_receipts))
        .in_place_of(&["basket"])
        .money("average_sale_before", |row| average(row.before.net_sales, row.before.sale_receipts))
        .in_place_of(&["basket_before"])
        .table()
}

fn with_net_sales(report: ReportBuilder<&ComparedRow>) -> ReportBuilder<&ComparedRow> {
    report
        .money("net_sales", |row| row.now.net_sales)
        .summed()
        .in_place_of(&["net"])
        .money("net_sales_before", |row| row.before.net_sales)
        .summed()
        .in_place_of(&["net_before"])
        .money("net_sales_difference", |row| row.difference())
        .summed()
        .in_place_of(&["difference"])
        .quantity("net_sales_percent", |row| percent(row.difference(), row.before.net_sales))
        .in_place_of(&["percent"])
}

/// Divides an amount in minor units by `count`, if that is positive.
pub(crate) fn average(minor: i64, count: i64) -> Option<i64> {
    let one = Quantity::from_thousandths(1);
    let all = Quantity::from_thousandths(count);
    (count > 0).then(|| worth(Money::from_minor(minor), one, all).minor())
}
