//! Cash by shift: the float, each movement with its kind and reason, the closing count and the over/short. `note` holds
//! a movement's reason or a count's denominations.

use db::SelectExt;
use futures_util::future::BoxFuture;
use messages::v1::document::{DenominationCount, ShiftClosed};
use migrations::trade::cash_movement::{Column as MovementColumn, Entity as Movement};
use sea_orm::{ColumnTrait, Condition, DatabaseConnection, EntityTrait, QueryFilter, QueryOrder};
use web::report::{ReportCell, ReportColumn, ReportTable};

use super::rows::{local, local_ms, of_shifts, opening_time, read_of, shifts};
use super::{ReportArguments, ReportDefinition, ReportError};

pub const CASH: ReportDefinition = ReportDefinition { name: "cash", by: &[], takes: &[], run };

fn run<'a>(
    database: &'a DatabaseConnection,
    arguments: &'a ReportArguments,
) -> BoxFuture<'a, Result<ReportTable, ReportError>> {
    Box::pin(async move {
        let shifts = shifts(database, arguments, Condition::all()).await?;
        let mut rows = Vec::new();
        for shift in &shifts {
            let mut row = |at: ReportCell, kind: &str, operator: &str, amount: i64, note: String| {
                rows.push((shift, at, kind.to_owned(), operator.to_owned(), amount, note));
            };
            row(opening_time(shift), "float", "", shift.drawer_float, String::new());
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
                row(at, &moved.kind, &moved.operator, moved.amount, moved.reason);
            }
            if let Some(body) = &shift.closing {
                let closed: ShiftClosed = read_of(shift, body)?;
                let operator = closed.operator.0.as_str();
                if closed.not_counted {
                    row(local(closed.at), "not_counted", operator, 0, String::new());
                } else {
                    row(local(closed.at), "counted", operator, closed.counted.minor(), pieces(&closed.pieces));
                }
                let allowed = closed.approver.map(|approver| format!("allowed by {approver}")).unwrap_or_default();
                row(local(closed.at), "over_short", operator, closed.over_short.minor(), allowed);
            }
        }
        let made = of_shifts(rows, |(shift, ..)| shift)
            .column(ReportColumn::text("at"), |(_, at, ..)| at.clone())
            .word("kind", |(_, _, kind, ..)| kind.clone())
            .text("operator", |(_, _, _, operator, ..)| operator.clone())
            // Not summed: the rows are of different kinds.
            .money("amount", |(.., amount, _)| *amount)
            .text("note", |(.., note)| note.clone());
        Ok(made.table())
    })
}

/// "2 x 5000.00, 3 x 100.00"
fn pieces(pieces: &[DenominationCount]) -> String {
    let parts: Vec<String> = pieces.iter().map(|part| format!("{} x {}", part.count, part.worth)).collect();
    parts.join(", ")
}
