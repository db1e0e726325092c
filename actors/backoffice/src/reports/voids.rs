//! Voided lines: one by one, and summed by cashier with the largest amount first. A lowered quantity counts as a void.
//! At the head office so does what was taken off a restaurant's order, which has no receipt number.

use std::cmp::Reverse;

use db::{QueryExt, SelectExt};
use domain::quantity::Quantity;
use migrations::trade::voided_line::{Column as VoidColumn, Entity};
use program::staff::{Staff, WorkTime};
use sea_orm::{ColumnTrait, DatabaseConnection, EntityTrait, ExprTrait, FromQueryResult, QueryFilter, QuerySelect};
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportCell, ReportColumn, ReportFuture, ReportResult, ReportSpec,
    not_too_many,
};

use super::by_person::by_person;
use super::rows::{DOCUMENTS_MAX, local_ms, within};
use super::trade_spec;
use crate::voids::of_orders::NO_RECEIPT;

pub struct VoidsReport;

impl Report<DatabaseConnection> for VoidsReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("voids")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(lines(database, arguments))
    }
}

async fn lines(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let rows = Entity::find().filter(within(arguments)).limit(DOCUMENTS_MAX as u64 + 1).fetch_all(database).await?;
    let mut rows = not_too_many(rows, DOCUMENTS_MAX)?;
    rows.sort_by_cached_key(|row| {
        (row.business_day, row.store.clone(), row.till, row.sequence, row.at_ms, row.line, !row.partial)
    });

    let staff = Staff::with_numbers(database, Vec::from_iter(rows.iter().map(|row| row.operator.as_str()))).await?;
    let quantity = ReportColumn::quantity("quantity");
    let report = ReportBuilder::new(rows)
        .text("day", |row| row.business_day)
        .text("store", |row| row.store.clone())
        .text(
            "till",
            |row| if row.sequence == NO_RECEIPT && row.till == 0 { String::new() } else { row.till.to_string() },
        )
        .text("number", |row| if row.sequence == NO_RECEIPT { String::new() } else { row.sequence.to_string() })
        .column(ReportColumn::text("at"), |row| local_ms(row.at_ms, row.offset_s))
        .word("kind", |row| row.kind.clone())
        .text("operator", |row| row.operator.clone())
        .text("operator_name", |row| staff.member(&row.operator, WorkTime::At(row.at_ms)).name)
        .text("code", |row| row.code.clone())
        .text("product", |row| row.name.clone())
        .column(quantity, |row| ReportCell::Quantity(Quantity::from_thousandths(row.quantity)))
        .money("amount", |row| row.amount)
        .summed()
        .text("approver", |row| row.approver.clone());
    Ok(report.table())
}

#[derive(FromQueryResult)]
struct CashierVoids {
    operator: String,
    lines: i64,
    amount: i64,
}

pub struct VoidsByCashierReport;

impl Report<DatabaseConnection> for VoidsByCashierReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("voids_by_cashier")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(by_cashier(database, arguments))
    }
}

async fn by_cashier(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let by_number = |part| async move {
        let rows: Vec<CashierVoids> = Entity::find()
            .select_only()
            .column(VoidColumn::Operator)
            .column_as(VoidColumn::Line.count(), "lines")
            .column_as(VoidColumn::Amount.sum().cast_as("BIGINT"), "amount")
            .filter(within(&part))
            .group_by(VoidColumn::Operator)
            .limit(DOCUMENTS_MAX as u64 + 1)
            .fetch_rows(database)
            .await?;
        Ok(not_too_many(rows, DOCUMENTS_MAX)?.into_iter().map(|row| (row.operator.clone(), row)).collect())
    };
    let amount = |parts: &[CashierVoids]| parts.iter().map(|part| part.amount).sum::<i64>();
    let mut rows = Vec::from_iter(by_person(database, arguments, by_number).await?);
    rows.sort_by_key(|(_, parts)| Reverse(amount(parts)));

    let report = ReportBuilder::new(rows)
        .text("operator", |(person, _)| person.key())
        .text("operator_name", |(person, _)| person.name.clone())
        .count("lines", |(_, parts)| parts.iter().map(|part| part.lines).sum::<i64>())
        .summed()
        .money("amount", |(_, parts)| amount(parts))
        .summed();
    Ok(report.table())
}
