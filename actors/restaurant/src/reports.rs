//! The reports on what a restaurant has sold and what went wrong. Each has a line in [`REPORTS`].

pub mod dishes;
pub mod incidents;
mod log;
pub mod sales;

use db::QueryExt;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{ReportArguments, ReportError, ReportScope, ReportSet, ReportSpec, not_too_many};
use web::rights::ViewSales;

pub(crate) use log::log_event;

/// A report has at most this many rows, which is far more than a year has.
const ROWS_MAX: usize = 100_000;

pub static REPORTS: ReportSet<DatabaseConnection> = ReportSet {
    heading: Some("sales-title"),
    texts: &crate::TEXTS,
    reports: &[
        &sales::BY_WAITER,
        &sales::BY_TABLE,
        &sales::BY_HOUR,
        &sales::BY_DAY,
        &dishes::DishesReport,
        &incidents::OrderIncidentsReport,
    ],
};

const fn restaurant_spec(name: &'static str) -> ReportSpec {
    ReportSpec::new(name, &[ViewSales], ReportScope::OwnStore)
}

/// Fills in `IN_PERIOD`. Sales count on the business day of their receipt, and the rest on the day of the calendar.
async fn in_period<R: FromQueryResult + 'static>(
    database: &DatabaseConnection,
    select: &str,
    arguments: &ReportArguments,
) -> Result<Vec<R>, ReportError> {
    let select = format!("{select} LIMIT {}", ROWS_MAX + 1).replace("IN_PERIOD", "business_day BETWEEN $1 AND $2");
    let days = [arguments.first_day().to_string().into(), arguments.last_day().to_string().into()];
    let rows = db::sql(select, days).fetch_rows(database).await?;
    not_too_many(rows, ROWS_MAX)
}
