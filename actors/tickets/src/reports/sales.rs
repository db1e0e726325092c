//! Sold and refunded tickets by session, tariff or till.

use db::QueryExt;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec, not_too_many};

use super::{ROWS_MAX, in_period, ticket_spec};

const SUMS: &str = "SUM(count > 0) AS sold, SUM(count < 0) AS refunded, SUM(MAX(amount, 0)) AS sales,
    -SUM(MIN(amount, 0)) AS refunds, SUM(amount) AS net";

/// Only the sums of a session have a title and a hall.
#[derive(FromQueryResult)]
struct SumsRow {
    label: String,
    title: Option<String>,
    hall: Option<String>,
    sold: i64,
    refunded: i64,
    sales: i64,
    refunds: i64,
    net: i64,
}

/// This one goes by the day of the session. All other reports go by the day of the sale or refund.
pub const BY_SESSION: TicketSalesReport = TicketSalesReport {
    name: "tickets_session",
    column: "starts",
    select: "SELECT substr(starts, 1, 16) AS label, title, hall, SUMS
        FROM sale WHERE starts BETWEEN $1 AND $2 GROUP BY 1, 3, 2",
};
pub const BY_TARIFF: TicketSalesReport = TicketSalesReport {
    name: "tickets_tariff",
    column: "tariff",
    select: "SELECT tariff AS label, SUMS FROM sale WHERE at BETWEEN $1 AND $2 GROUP BY 1",
};
pub const BY_TILL: TicketSalesReport = TicketSalesReport {
    name: "tickets_till",
    column: "till",
    select: "SELECT '' || till AS label, SUMS FROM sale WHERE at BETWEEN $1 AND $2 GROUP BY till",
};

pub struct TicketSalesReport {
    name: &'static str,
    /// The name of the first column.
    column: &'static str,
    /// The word `SUMS` in it stands for [`SUMS`].
    select: &'static str,
}

impl Report<DatabaseConnection> for TicketSalesReport {
    fn spec(&self) -> ReportSpec {
        ticket_spec(self.name)
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(self.read_table(database, arguments))
    }
}

impl TicketSalesReport {
    async fn read_table(&self, database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
        let select = in_period(&self.select.replace("SUMS", SUMS), arguments);
        let rows: Vec<SumsRow> = not_too_many(select.fetch_rows(database).await?, ROWS_MAX)?;
        let mut report = ReportBuilder::new(rows).text(self.column, |row| row.label.clone());
        if self.name == BY_SESSION.name {
            report = report
                .text("show", |row| row.title.clone().unwrap_or_default())
                .text("hall", |row| row.hall.clone().unwrap_or_default());
        }
        Ok(report
            .count("sold", |row| row.sold)
            .summed()
            .count("refunded", |row| row.refunded)
            .summed()
            .money("sales", |row| row.sales)
            .summed()
            .money("refunds", |row| row.refunds)
            .summed()
            .money("net", |row| row.net)
            .summed()
            .table())
    }
}
