//! The reports on what a restaurant has sold and what went wrong. Each has a line in [`REPORTS`].

pub mod dishes;
pub mod incidents;
mod log;
pub mod sales;

use db::RawSql;
use sea_orm::DatabaseConnection;
use web::report::{ReportArguments, ReportScope, ReportSet, ReportSpec};
use web::rights::Right;

pub(crate) use log::note;

/// A report has at most this many rows, which is far more than a year has.
const ROWS_MAX: u32 = 100_000;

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
    ReportSpec::new(name, &[Right::ViewSales], ReportScope::OwnStore)
}

/// Fills in `IN_PERIOD`. Sales count on the business day of their receipt, and the rest on the day of the calendar.
fn in_period(select: &str, arguments: &ReportArguments) -> RawSql {
    let select = format!("{select} LIMIT {ROWS_MAX}").replace("IN_PERIOD", "day BETWEEN $1 AND $2");
    db::sql(select, [arguments.first_day().to_string().into(), arguments.last_day().to_string().into()])
}
