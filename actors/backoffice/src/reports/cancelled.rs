//! Cancelled receipts: goods were rung up but not paid for.

use domain::rights::Right;
use futures_util::future::BoxFuture;
use sea_orm::DatabaseConnection;
use web::report::Table;

use super::rows::{allowed, of_receipts, receipts};
use super::{Arguments, Report, ReportError};

pub const CANCELLED: Report = Report { name: "cancelled", by: &[], takes: &[], run };

fn run<'a>(database: &'a DatabaseConnection, arguments: &'a Arguments) -> BoxFuture<'a, Result<Table, ReportError>> {
    Box::pin(async move {
        let found = receipts(database, "cancelled", arguments).await?;
        Ok(allowed(of_receipts(found), &[Right::CancelReceipt]))
    })
}
