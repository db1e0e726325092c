//! The incidents at the box office and at the gates, with the newest first.

use db::QueryExt;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec, not_too_many};

use super::{ROWS_MAX, in_period, ticket_spec};

const INCIDENTS: &str = "SELECT at, what, who, about FROM incident WHERE at BETWEEN $1 AND $2 ORDER BY rowid DESC";

#[derive(FromQueryResult)]
struct IncidentRow {
    at: String,
    what: String,
    who: String,
    about: String,
}

pub struct TicketIncidentsReport;

impl Report<DatabaseConnection> for TicketIncidentsReport {
    fn spec(&self) -> ReportSpec {
        ticket_spec("tickets_incidents")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let rows: Vec<IncidentRow> = not_too_many(in_period(INCIDENTS, arguments).fetch_rows(database).await?, ROWS_MAX)?;
    Ok(ReportBuilder::new(rows)
        .text("time", |row| row.at.clone())
        .word("what", |row| row.what.clone())
        .text("who", |row| row.who.clone())
        .text("about", |row| row.about.clone())
        .table())
}
