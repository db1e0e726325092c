//! One row per shift: receipts, turnover and cash. An open shift shows the receipts received so far.

use std::collections::HashMap;

use chrono::NaiveDate;
use db::QueryExt;
use messages::v1::document::ShiftTotals;
use migrations::trade::shift;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{Condition, DatabaseConnection, ExprTrait, FromQueryResult};
use web::report::{Report, ReportArguments, ReportColumn, ReportError, ReportFuture, ReportResult, ReportSpec};

use super::rows::{StoredShiftKey, count_tip_changes, local_ms, of_shifts, opening_time, read_of, shifts, within};
use super::sum_columns::sum_as;
use super::trade_spec;

const SHIFT_KEY: [&str; 3] = ["store", "till", "shift"];

pub struct ShiftsReport;

impl Report<DatabaseConnection> for ShiftsReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("shifts")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let mut rows = Vec::new();
    let shifts = shifts(database, arguments, Condition::all()).await?;
    let mut open = running_totals(database, within(arguments).add(Expr::cust("totals IS NULL"))).await?;
    let mut net_sales = net_sales(database, arguments).await?;
    for shift in shifts {
        let key = StoredShiftKey::of(&shift);
        let mut figures = match &shift.totals {
            Some(body) => closing_figures(&read_of(&shift, body)?),
            None => open.remove(&key).unwrap_or_default(),
        };
        let stored = net_sales.remove(&key);
        // A Z report lacks the receipts that were salvaged after it.
        if let Some(stored) = stored.as_ref().filter(|stored| stored.receipts > figures.receipts)
            && stored.receipts - count_tip_changes(database, &key, &(stored.first_day..=stored.last_day)).await?
                > figures.receipts
        {
            let own = Expr::tuple(SHIFT_KEY.map(Expr::col)).in_tuples([(key.store.as_str(), key.till, key.shift)]);
            figures = running_totals(database, Condition::all().add(own)).await?.remove(&key).unwrap_or(figures);
        }
        let is_counted = crate::cash::drawers::closed_by(&shift).is_none_or(|closed| !closed.not_counted);
        rows.push(ShiftRow { is_counted, net_sales: stored.map(|stored| stored.net_sales), shift, figures });
    }

    let report = of_shifts(rows, |row| &row.shift)
        .column(ReportColumn::text("opened"), |row| opening_time(&row.shift))
        .column(ReportColumn::text("closed"), |row| local_ms(row.shift.closed_ms, row.shift.offset_s))
        .text("operator", |row| row.shift.operator.clone())
        .count("receipts", |row| row.figures.receipts)
        .summed()
        .money("sales", |row| row.figures.sales)
        .summed()
        .money("returns", |row| row.figures.returns)
        .summed()
        .money("net", |row| row.figures.sales - row.figures.returns)
        .summed()
        .count("cancelled", |row| row.figures.cancelled)
        .summed()
        .money("cancelled_total", |row| row.figures.cancelled_total)
        .summed()
        .money("expected", |row| {
            let by_count = row.shift.counted.zip(row.shift.over_short).map(|(counted, over)| counted - over);
            by_count.or(row.figures.expected)
        })
        .summed()
        .money("counted", |row| row.shift.counted.filter(|_| row.is_counted))
        .summed()
        .money("over_short", |row| row.shift.over_short.filter(|_| row.is_counted))
        .summed()
        .money("net_sales", |row| if row.figures.receipts == 0 { Some(0) } else { row.net_sales })
        .summed()
        .in_place_of(&["sales", "net"]);
    Ok(report.table())
}

struct ShiftRow {
    shift: shift::Model,
    figures: ShiftFigures,
    is_counted: bool,
    /// It is unknown if the receipts were no longer kept at an upgrade.
    net_sales: Option<i64>,
}

#[derive(Default)]
struct ShiftFigures {
    receipts: i64,
    sales: i64,
    returns: i64,
    cancelled: i64,
    cancelled_total: i64,
    expected: Option<i64>,
}

fn closing_figures(totals: &ShiftTotals) -> ShiftFigures {
    let count = |count: u64| i64::try_from(count).unwrap_or(i64::MAX);
    ShiftFigures {
        receipts: count(totals.sales_count.saturating_add(totals.returns_count)),
        sales: totals.sales.minor(),
        returns: totals.returns.minor(),
        cancelled: count(totals.cancelled_count),
        cancelled_total: totals.cancelled.minor(),
        expected: Some(totals.cash_expected.minor()),
    }
}

#[derive(FromQueryResult)]
struct KindTotal {
    store: String,
    till: i64,
    shift: i64,
    kind: String,
    receipts: i64,
    total: i64,
    first_day: NaiveDate,
    last_day: NaiveDate,
}

/// Adds up the stored receipts of the shifts that `chosen` selects.
async fn running_totals(
    database: &DatabaseConnection,
    chosen: Condition,
) -> Result<HashMap<StoredShiftKey, ShiftFigures>, ReportError> {
    let mut open = Query::select();
    open.columns(SHIFT_KEY).from("shift").cond_where(chosen);
    let mut select = Query::select();
    select
        .columns(["store", "till", "shift", "kind"])
        .expr(Expr::cust("COUNT(*) AS receipts, CAST(SUM(total) AS BIGINT) AS total"))
        .expr(Expr::cust("MIN(business_day) AS first_day, MAX(business_day) AS last_day"))
        .from("receipt");
    select
        .and_where(Expr::tuple(["store", "till", "shift"].map(Expr::col)).in_subquery(open))
        .group_by_columns(["store", "till", "shift", "kind"]);

    let mut all = HashMap::new();
    for row in select.fetch_rows(database).await? {
        let KindTotal { store, till, shift, kind, receipts, total, first_day, last_day } = row;
        let key = StoredShiftKey { store, till, shift };
        let figures: &mut ShiftFigures = all.entry(key.clone()).or_default();
        match kind.as_str() {
            "sale" => {
                figures.receipts += receipts - count_tip_changes(database, &key, &(first_day..=last_day)).await?;
                figures.sales = total;
            }
            "return" => {
                figures.receipts += receipts;
                figures.returns = total;
            }
            "cancelled" => {
                figures.cancelled = receipts;
                figures.cancelled_total = total;
            }
            _ => {}
        }
    }
    Ok(all)
}

#[derive(FromQueryResult)]
struct ShiftNetSales {
    store: String,
    till: i64,
    shift: i64,
    net_sales: i64,
    receipts: i64,
    first_day: NaiveDate,
    last_day: NaiveDate,
}

/// A shift that has begun in the period may have sold on later days too.
async fn net_sales(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
) -> Result<HashMap<StoredShiftKey, ShiftNetSales>, ReportError> {
    if arguments.is_before_upgrade {
        return Ok(HashMap::new());
    }
    let key = SHIFT_KEY;
    let begun = Query::select().columns(key).from("shift").cond_where(within(arguments)).take();
    let mut select = Query::select();
    select.columns(key).expr(Expr::cust(sum_as("net_sales", "net_sales"))).from("sales_shift");
    select.expr(Expr::cust(sum_as("receipts", "receipts")));
    select.expr(Expr::cust("MIN(business_day) AS first_day, MAX(business_day) AS last_day"));
    select.and_where(Expr::tuple(key.map(Expr::col)).in_subquery(begun)).group_by_columns(key);
    let rows: Vec<ShiftNetSales> = select.fetch_rows(database).await?;
    Ok(rows
        .into_iter()
        .map(|row| (StoredShiftKey { store: row.store.clone(), till: row.till, shift: row.shift }, row))
        .collect())
}
