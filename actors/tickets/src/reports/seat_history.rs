//! The history of one seat, for the page of its session.

use db::QueryExt;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use web::report::{ReportBuilder, ReportColumn, ReportTable};

use super::channel::who_cell;
use crate::seats::SeatRef;

const HISTORY_SHOWN_MAX: i64 = 200;

#[derive(FromQueryResult)]
struct HistoryRow {
    at: String,
    what: String,
    who: String,
}

/// The last changes of a seat, the newest first.
pub async fn history(reader: &DatabaseConnection, (session, seat): SeatRef) -> Result<ReportTable, DbErr> {
    let select = "SELECT at, what, who FROM history WHERE session = $1 AND seat = $2 ORDER BY rowid DESC LIMIT $3";
    let values = [session.into(), seat.into(), HISTORY_SHOWN_MAX.into()];
    let rows: Vec<HistoryRow> = db::sql(select, values).fetch_rows(reader).await?;
    Ok(ReportBuilder::new(rows)
        .text("time", |row| row.at.clone())
        .word("what", |row| row.what.clone())
        .column(ReportColumn::text("who"), |row| who_cell(&row.who))
        .table())
}
