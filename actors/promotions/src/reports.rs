//! The reports on promotions. Each has a file and a line in [`REPORTS`].

pub(crate) mod results;

use sea_orm::DatabaseConnection;
use web::report::ReportSet;

pub static REPORTS: ReportSet<DatabaseConnection> =
    ReportSet { heading: Some("tab-promotions"), texts: &crate::TEXTS, reports: &[&results::PromotionResultsReport] };
