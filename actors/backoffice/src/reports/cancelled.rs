//! Cancelled receipts: goods were rung up but not paid for.

use domain::rights::TillRight;
use futures_util::future::BoxFuture;
use sea_orm::DatabaseConnection;
use web::report::ReportTable;

use super::rows::{allowed, of_receipts, receipts};
use super::{ReportArguments, ReportDefinition, ReportError};

pub const CANCELLED: ReportDefinition = ReportDefinition { name: "cancelled", by: &[], takes: &[], run };

fn run<'a>(
    database: &'a DatabaseConnection,
    arguments: &'a ReportArguments,
) -> BoxFuture<'a, Result<ReportTable, ReportError>> {
    Box::pin(async move {
        let found = receipts(database, "cancelled", arguments).await?;
        Ok(allowed(of_receipts(found), &[TillRight::CancelReceipt]))
    })
}
