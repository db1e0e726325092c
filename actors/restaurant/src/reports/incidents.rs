//! Voids, discounts, refused service charges and conflicts, each with who and when.

use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::{in_period, restaurant_spec};

const INCIDENTS: &str = "SELECT business_day AS day, time, kind, waiter, place, name, quantity / 1000 AS count,
    amount, reason FROM restaurant_entry WHERE is_incident AND IN_PERIOD ORDER BY day DESC, time DESC, rowid DESC";

#[derive(FromQueryResult)]
struct IncidentRow {
    day: String,
    time: String,
    kind: String,
    waiter: String,
    place: String,
    name: String,
    count: i64,
    amount: i64,
    reason: String,
}

pub struct OrderIncidentsReport;

impl Report<DatabaseConnection> for OrderIncidentsReport {
    fn spec(&self) -> ReportSpec {
        restaurant_spec("restaurant_incidents")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let rows: Vec<IncidentRow> = in_period(database, INCIDENTS, arguments).await?;
    Ok(ReportBuilder::new(rows)
        .text("time", |row| format!("{} {}", row.day, row.time))
        .word("incident", |row| row.kind.clone())
        .text("waiter", |row| row.waiter.clone())
        .text("table", |row| row.place.clone())
        .text("dish", |row| row.name.clone())
        .count("portions", |row| row.count)
        .money("amount", |row| row.amount)
        .text("reason", |row| row.reason.clone())
        .table())
}
