//! Voided lines: one by one, and summed by cashier with the largest amount first. A lowered quantity counts as a void.

use std::cmp::Reverse;

use db::{QueryExt, SelectExt};
use domain::quantity::Quantity;
use futures_util::future::BoxFuture;
use migrations::trade::voided_line::{Column as VoidColumn, Entity};
use sea_orm::{ColumnTrait, DatabaseConnection, EntityTrait, ExprTrait, FromQueryResult, QueryFilter, QuerySelect};
use web::report::{ColumnKind, ReportBuilder, ReportCell, ReportColumn, ReportTable};

use super::rows::{DOCUMENTS_MAX, local_ms, not_too_many, operator_names, within};
use super::{ReportArguments, ReportDefinition, ReportError};

pub const VOIDS: ReportDefinition = ReportDefinition { name: "voids", by: &[], takes: &[], run: lines };
pub const VOIDS_BY_CASHIER: ReportDefinition =
    ReportDefinition { name: "voids_by_cashier", by: &[], takes: &[], run: by_cashier };

fn lines<'a>(
    database: &'a DatabaseConnection,
    arguments: &'a ReportArguments,
) -> BoxFuture<'a, Result<ReportTable, ReportError>> {
    Box::pin(async move {
        let rows = Entity::find().filter(within(arguments)).limit(DOCUMENTS_MAX as u64 + 1).fetch_all(database).await?;
        let mut rows = not_too_many(rows, DOCUMENTS_MAX)?;
        rows.sort_by_cached_key(|row| {
            (row.business_day, row.store.clone(), row.till, row.sequence, row.line, !row.partial)
        });
        let names = operator_names(database, rows.iter().map(|row| row.operator.as_str()).collect()).await?;
        let quantity = ReportColumn { name: "quantity", kind: ColumnKind::Quantity, summed: false };
        let made = ReportBuilder::new(rows)
            .text("day", |row| row.business_day)
            .text("store", |row| row.store.clone())
            .text("till", |row| row.till)
            .text("number", |row| row.sequence)
            .column(ReportColumn::text("at"), |row| local_ms(row.at_ms, row.offset_s))
            .word("kind", |row| row.kind.clone())
            .text("operator", |row| row.operator.clone())
            .text("operator_name", |row| names.get(&row.operator).cloned().unwrap_or_default())
            .text("code", |row| row.code.clone())
            .text("product", |row| row.name.clone())
            .column(quantity, |row| ReportCell::Quantity(Quantity::from_thousandths(row.quantity)))
            .money("amount", |row| row.amount)
            .summed()
            .text("approver", |row| row.approver.clone());
        Ok(made.table())
    })
}

#[derive(FromQueryResult)]
struct CashierVoids {
    operator: String,
    lines: i64,
    amount: i64,
}

fn by_cashier<'a>(
    database: &'a DatabaseConnection,
    arguments: &'a ReportArguments,
) -> BoxFuture<'a, Result<ReportTable, ReportError>> {
    Box::pin(async move {
        let rows: Vec<CashierVoids> = Entity::find()
            .select_only()
            .column(VoidColumn::Operator)
            .column_as(VoidColumn::Line.count(), "lines")
            .column_as(VoidColumn::Amount.sum().cast_as("BIGINT"), "amount")
            .filter(within(arguments))
            .group_by(VoidColumn::Operator)
            .limit(DOCUMENTS_MAX as u64 + 1)
            .fetch_rows(database)
            .await?;
        let mut rows = not_too_many(rows, DOCUMENTS_MAX)?;
        rows.sort_by_cached_key(|row| (Reverse(row.amount), row.operator.clone()));
        let names = operator_names(database, rows.iter().map(|row| row.operator.as_str()).collect()).await?;
        let made = ReportBuilder::new(rows)
            .text("operator", |row| row.operator.clone())
            .text("operator_name", |row| names.get(&row.operator).cloned().unwrap_or_default())
            .count("lines", |row| row.lines)
            .summed()
            .money("amount", |row| row.amount)
            .summed();
        Ok(made.table())
    })
}
