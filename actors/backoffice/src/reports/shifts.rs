//! One row per shift: receipts, turnover and cash. An open shift shows the receipts received so far.

use futures_util::future::BoxFuture;
use messages::v1::document::ShiftTotals;
use migrations::entity::receipt::{Column as ReceiptColumn, Entity as Receipt};
use migrations::entity::shift;
use sea_orm::{ColumnTrait, Condition, DatabaseConnection, EntityTrait, ExprTrait, QueryFilter, QuerySelect};
use web::report::{Column, Table};

use super::rows::{local_ms, of_shifts, read_of, shifts};
use super::{Arguments, Report, ReportError};

pub const SHIFTS: Report = Report { name: "shifts", by: &[], takes: &[], run };

fn run<'a>(database: &'a DatabaseConnection, arguments: &'a Arguments) -> BoxFuture<'a, Result<Table, ReportError>> {
    Box::pin(async move {
        let mut rows = Vec::new();
        for shift in shifts(database, arguments, Condition::all()).await? {
            let figures = match &shift.totals {
                Some(body) => closed(&read_of(&shift, body)?),
                None => so_far(database, &shift).await?,
            };
            rows.push((shift, figures));
        }
        let made = of_shifts(rows, |(shift, _)| shift)
            .column(Column::text("opened"), |(shift, _)| local_ms(shift.opened_ms, shift.offset_s))
            .column(Column::text("closed"), |(shift, _)| local_ms(shift.closed_ms, shift.offset_s))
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
    })
}

#[derive(Default)]
struct Figures {
    receipts: i64,
    sales: i64,
    returns: i64,
    cancelled: i64,
    cancelled_total: i64,
    expected: Option<i64>,
}

fn closed(totals: &ShiftTotals) -> Figures {
    let count = |count: u64| i64::try_from(count).unwrap_or(i64::MAX);
    Figures {
        receipts: count(totals.sales_count.saturating_add(totals.returns_count)),
        sales: totals.sales.minor(),
        returns: totals.returns.minor(),
        cancelled: count(totals.cancelled_count),
        cancelled_total: totals.cancelled.minor(),
        expected: Some(totals.cash_expected.minor()),
    }
}

async fn so_far(database: &DatabaseConnection, shift: &shift::Model) -> Result<Figures, ReportError> {
    let kinds: Vec<(String, i64, i64)> = Receipt::find()
        .select_only()
        .column(ReceiptColumn::Kind)
        .column_as(ReceiptColumn::Uid.count(), "receipts")
        .column_as(ReceiptColumn::Total.sum().cast_as("BIGINT"), "total")
        .filter(ReceiptColumn::Store.eq(shift.store.as_str()))
        .filter(ReceiptColumn::Till.eq(shift.till))
        .filter(ReceiptColumn::Shift.eq(shift.shift))
        .group_by(ReceiptColumn::Kind)
        .into_tuple()
        .all(database)
        .await?;
    let mut figures = Figures::default();
    for (kind, count, total) in kinds {
        match kind.as_str() {
            "sale" => (figures.receipts, figures.sales) = (figures.receipts + count, total),
            "return" => (figures.receipts, figures.returns) = (figures.receipts + count, total),
            "cancelled" => (figures.cancelled, figures.cancelled_total) = (count, total),
            _ => {}
        }
    }
    Ok(figures)
}
