//! Cash by shift: the float, each movement with its kind and reason, the closing count and the over/short. `note` holds
//! a movement's reason or a count's denominations.

use db::SelectExt;
use messages::v1::document::{DenominationCount, ShiftClosed};
use migrations::trade::cash_movement::{Column as MovementColumn, Entity as Movement};
use migrations::trade::shift;
use sea_orm::{ColumnTrait, Condition, DatabaseConnection, EntityTrait, QueryFilter, QueryOrder};
use web::report::{Report, ReportArguments, ReportCell, ReportColumn, ReportFuture, ReportResult, ReportSpec};

use super::rows::{local, local_ms, of_shifts, opening_time, read_of, shifts};
use super::trade_spec;

struct CashRow<'a> {
    shift: &'a shift::Model,
    at: ReportCell,
    kind: String,
    operator: String,
    amount: i64,
    note: String,
}

pub struct CashReport;

impl Report<DatabaseConnection> for CashReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("cash")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let shifts = shifts(database, arguments, Condition::all()).await?;
    let mut rows = Vec::new();
    for shift in &shifts {
        let mut add_row = |at: ReportCell, kind: &str, operator: &str, amount: i64, note: String| {
            rows.push(CashRow { shift, at, kind: kind.to_owned(), operator: operator.to_owned(), amount, note });
        };
        add_row(opening_time(shift), "float", "", shift.drawer_float, String::new());

        let movements = Movement::find()
            .filter(MovementColumn::Store.eq(shift.store.as_str()))
            .filter(MovementColumn::Till.eq(shift.till))
            .filter(MovementColumn::Shift.eq(shift.shift))
            .order_by_asc(MovementColumn::AtMs)
            .order_by_asc(MovementColumn::Document)
            .fetch_all(database)
            .await?;
        for moved in movements {
            let at = local_ms(moved.at_ms, moved.offset_s);
            add_row(at, &moved.kind, &moved.operator, moved.amount, moved.reason);
        }

        if let Some(body) = &shift.closing {
            let closed: ShiftClosed = read_of(shift, body)?;
            let operator = closed.operator.0.as_str();
            if closed.not_counted {
                add_row(local(closed.at), "not_counted", operator, 0, String::new());
            } else {
                add_row(local(closed.at), "counted", operator, closed.counted.minor(), pieces(&closed.pieces));
            }
            let allowed = closed.approver.map(|approver| format!("allowed by {approver}")).unwrap_or_default();
            add_row(local(closed.at), "over_short", operator, shift.over_short.unwrap_or_default(), allowed);
        }
    }

    let report = of_shifts(rows, |row| row.shift)
        .column(ReportColumn::text("at"), |row| row.at.clone())
        .word("kind", |row| row.kind.clone())
        .text("operator", |row| row.operator.clone())
        // Not summed: the rows are of different kinds.
        .money("amount", |row| row.amount)
        .text("note", |row| row.note.clone());
    Ok(report.table())
}

/// Returns a text such as "2 x 5000.00, 3 x 100.00".
fn pieces(pieces: &[DenominationCount]) -> String {
    let parts: Vec<String> = pieces.iter().map(|part| format!("{} x {}", part.count, part.worth)).collect();
    parts.join(", ")
}
