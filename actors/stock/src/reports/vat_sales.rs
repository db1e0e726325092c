//! The book of VAT on sales, as a report.

use domain::validation::check_count;
use domain::vat::VatRate;
use sea_orm::DatabaseConnection;
use web::report::{Report, ReportArguments, ReportBuilder, ReportError, ReportFuture, ReportResult, ReportSpec};

use super::{ROWS_MAX, StockPeriod, VatAmounts, stock_spec, vat_columns};
use crate::{closing, vat_book};

pub(super) struct StockVatSalesReport;

impl Report<DatabaseConnection> for StockVatSalesReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_vat_sales")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments)))
    }
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    let closed = closing::closed(period.db).await?;
    // Stores that keep no stock pay VAT too.
    let found =
        vat_book::entries(period.db, closed, period.from..=period.to, period.stores.as_deref(), ROWS_MAX + 1).await?;
    check_count("lines", found.len(), ROWS_MAX).map_err(ReportError::Invalid)?;

    let rows = ReportBuilder::new(&found)
        .text("day", |entry| entry.day)
        .text("store", |entry| &entry.store)
        .word("entry", |entry| if entry.is_late { "late_receipts" } else { "receipts" });
    Ok(vat_columns(rows, |entry| VatAmounts {
        rate: VatRate::from_number(entry.rate),
        net: entry.gross - entry.vat,
        vat: entry.vat,
    }))
}
