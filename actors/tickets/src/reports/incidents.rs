//! The incidents at the box office and at the gates, with the newest first.

use sea_orm::FromQueryResult;
use web::report::{ReportBuilder, ReportColumn, ReportResult};

use super::channel::who_cell;
use super::period::TicketPeriod;

const INCIDENTS: &str =
    "SELECT at, what, who, about FROM incident WHERE date(at) BETWEEN $1 AND $2 ORDER BY rowid DESC";

#[derive(FromQueryResult)]
struct IncidentRow {
    at: String,
    what: String,
    who: String,
    about: String,
}

pub(super) async fn table(period: TicketPeriod<'_>) -> ReportResult {
    let rows: Vec<IncidentRow> = period.rows(INCIDENTS).await?;
    Ok(ReportBuilder::new(rows)
        .text("time", |row| row.at.clone())
        .word("what", |row| row.what.clone())
        .column(ReportColumn::text("who"), |row| who_cell(&row.who))
        .text("about", |row| row.about.clone())
        .table())
}
