//! What each cashier has done that lowers the money due or pays value out.

use db::QueryExt;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportError, ReportFuture, ReportResult, ReportSpec, not_too_many,
};

use super::by_person::by_person;
use super::rows::{DOCUMENTS_MAX, within};
use super::sum_columns::sum_as;
use super::trade_spec;

#[derive(FromQueryResult)]
struct ActionRow {
    operator: String,
    action: String,
    times: i64,
    amount: i64,
    weight: i64,
}

pub struct CashierActionsReport;

impl Report<DatabaseConnection> for CashierActionsReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("cashier_actions")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_rows(
    database: &DatabaseConnection,
    arguments: ReportArguments,
) -> Result<Vec<(String, ActionRow)>, ReportError> {
    if arguments.is_before_upgrade {
        return Ok(Vec::new());
    }
    let mut select = Query::select();
    select
        .columns(["operator", "action"])
        .exprs(["times", "amount", "weight"].map(|name| Expr::cust(sum_as(name, name))));
    select.from("cashier_action").cond_where(within(&arguments)).group_by_columns(["operator", "action"]);
    select.limit(DOCUMENTS_MAX as u64 + 1);
    let found: Vec<ActionRow> = not_too_many(select.fetch_rows(database).await?, DOCUMENTS_MAX)?;
    Ok(found.into_iter().map(|row| (row.operator.clone(), row)).collect())
}

/// Adds up the rows of each action, and puts the largest first.
fn merged(mut rows: Vec<ActionRow>) -> Vec<ActionRow> {
    rows.sort_by(|one, other| one.action.cmp(&other.action));
    rows.dedup_by(|next, kept| {
        let is_same = next.action == kept.action;
        if is_same {
            kept.times += next.times;
            kept.amount += next.amount;
            kept.weight += next.weight;
        }
        is_same
    });
    rows.retain(|row| row.times > 0);
    rows.sort_by_key(|row| -row.amount);
    rows
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let mut found = Vec::new();
    for (person, rows) in by_person(database, arguments, |part| read_rows(database, part)).await? {
        found.extend(merged(rows).into_iter().map(|row| (person.clone(), row)));
    }

    let rows = ReportBuilder::new(&found)
        .text("operator", |(person, _)| person.key())
        .text("operator_name", |(person, _)| person.name.clone())
        .word("action", |(_, row)| format!("did_{}", row.action))
        .count("times", |(_, row)| row.times)
        .money("amount", |(_, row)| row.amount)
        .money("unapproved", |(_, row)| if row.amount == 0 { 0 } else { row.weight });
    Ok(rows.table())
}
