//! The reports of a box office. Each has a line in [`REPORTS`].

pub mod box_office;
pub mod incidents;
mod log;
pub mod sales;
mod seat_history;

use db::RawSql;
use sea_orm::DatabaseConnection;
use web::report::{ReportArguments, ReportScope, ReportSet, ReportSpec};
use web::rights::ViewSales;

pub(crate) use log::{RefundPayout, ReportLog, TicketIncident};
pub use seat_history::history;

/// A large multiplex sells this many in a month. A longer list is refused rather than cut.
const ROWS_MAX: usize = 200_000;

pub static REPORTS: ReportSet<DatabaseConnection> = ReportSet {
    heading: Some("sales-title"),
    texts: &crate::TEXTS,
    reports: &[
        &sales::BY_SESSION,
        &sales::BY_TARIFF,
        &sales::BY_TILL,
        &box_office::BoxOfficeReport,
        &incidents::TicketIncidentsReport,
    ],
};

const fn ticket_spec(name: &'static str) -> ReportSpec {
    ReportSpec::new(name, &[ViewSales], ReportScope::OwnStore)
}

/// Binds the period's ends to `$1` and `$2`. It reads one row too many, so that a longer list is noticed.
fn in_period(select: &str, arguments: &ReportArguments) -> RawSql {
    let start = arguments.first_day().to_string();
    let end = format!("{} 24", arguments.last_day());
    db::sql(format!("{select} LIMIT {}", ROWS_MAX + 1), [start.into(), end.into()])
}
