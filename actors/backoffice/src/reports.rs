//! The reports on receipts and shifts. Each has a file and a line in [`REPORTS`].

pub mod audit;
pub(crate) mod best_sellers;
mod by_person;
pub mod cancelled;
pub mod cash;
pub mod cashier_actions;
pub mod cashiers;
pub mod compare;
pub mod four_way;
pub(crate) mod gaps;
pub(crate) mod indexed_items;
pub mod paging;
pub(crate) mod past_sums;
mod receipt_rows;
pub mod reconcile;
pub mod returns;
pub(crate) mod rows;
pub mod sales;
pub mod shifts;
pub(crate) mod sum_columns;
pub mod summary;
pub(crate) mod sums;
pub mod taxes;
pub mod voids;
pub mod weekdays;

use sea_orm::DatabaseConnection;
use web::report::{ReportScope, ReportSet, ReportSpec};
use web::rights::ViewSales;

pub static REPORTS: ReportSet<DatabaseConnection> = ReportSet {
    heading: None,
    texts: &crate::pages::TEXTS,
    reports: &[
        &sales::SALES,
        &sales::STORE_SALES,
        &shifts::ShiftsReport,
        &cash::CashReport,
        &returns::ReturnsReport,
        &cancelled::CancelledReport,
        &voids::VoidsReport,
        &voids::VoidsByCashierReport,
        &audit::AuditReport,
        &reconcile::ReconcileReport,
        &compare::CompareReport,
        &weekdays::WeekdaysReport,
        &cashiers::CashiersReport,
        &four_way::FourWayReport,
        &taxes::TaxesReport,
        &summary::SummaryReport,
        &cashier_actions::CashierActionsReport,
    ],
};

/// These reports keep to the visitor's stores by filtering with [`rows::within`].
const fn trade_spec(name: &'static str) -> ReportSpec {
    ReportSpec::new(name, &[ViewSales], ReportScope::AllowedStores)
}
