//! One row per shift: receipts, turnover and cash. An open shift shows the receipts received so far.

use std::collections::HashMap;

use db::QueryExt;
use messages::v1::document::ShiftTotals;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{Condition, DatabaseConnection, ExprTrait, FromQueryResult};
use web::report::{Report, ReportArguments, ReportColumn, ReportError, ReportFuture, ReportResult, ReportSpec};

use super::rows::{local_ms, of_shifts, opening_time, read_of, shifts, within};
use super::trade_spec;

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
    let mut open = running_totals(database, arguments).await?;
    for shift in shifts {
        let figures = match &shift.totals {
            Some(body) => closed(&read_of(&shift, body)?),
            None => open.remove(&(shift.store.clone(), shift.till, shift.shift)).unwrap_or_default(),
        };
        rows.push((shift, figures));
    }
    let made = of_shifts(rows, |(shift, _)| shift)
        .column(ReportColumn::text("opened"), |(shift, _)| opening_time(shift))
        .column(ReportColumn::text("closed"), |(shift, _)| local_ms(shift.closed_ms, shift.offset_s))
        .text("operator", |(shift, _)| shift.operator.clone())
        .count("receipts", |(_, made)| made.receipts)
        .summed()
        .money("sales", |(_, made)| made.sales)
        .summed()
        .money("returns", |(_, made)| made.returns)
        .summed()
        .money("net", |(_, made)| made.sales - made.returns)
        .summed()
        .count("cancelled", |(_, made)| made.cancelled)
        .summed()
        .money("cancelled_total", |(_, made)| made.cancelled_total)
        .summed()
        .money("expected", |(_, made)| made.expected)
        .summed()
        .money("counted", |(shift, _)| shift.counted)
        .summed()
        .money("over_short", |(shift, _)| shift.over_short)
        .summed();
    Ok(made.table())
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

fn closed(totals: &ShiftTotals) -> ShiftFigures {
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
}

/// Running totals of open shifts, keyed by store, till and shift number.
async fn running_totals(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
) -> Result<HashMap<(String, i64, i64), ShiftFigures>, ReportError> {
    let mut open = Query::select();
    open.columns(["store", "till", "shift"])
        .from("shift")
        .cond_where(within(arguments).add(Expr::cust("totals IS NULL")));
    let mut select = Query::select();
    select
        .columns(["store", "till", "shift", "kind"])
        .expr(Expr::cust("COUNT(*) AS receipts, CAST(SUM(total) AS BIGINT) AS total"))
        .from("receipt");
    select
        .and_where(Expr::tuple(["store", "till", "shift"].map(Expr::col)).in_subquery(open))
        .group_by_columns(["store", "till", "shift", "kind"]);
    let mut all = HashMap::new();
    for KindTotal { store, till, shift, kind, receipts, total } in select.fetch_rows(database).await? {
        let figures: &mut ShiftFigures = all.entry((store, till, shift)).or_default();
        match kind.as_str() {
            "sale" => (figures.receipts, figures.sales) = (figures.receipts + receipts, total),
            "return" => (figures.receipts, figures.returns) = (figures.receipts + receipts, total),
            "cancelled" => (figures.cancelled, figures.cancelled_total) = (receipts, total),
            _ => {}
        }
    }
    Ok(all)
}
