//! The report on how fully each supplier has delivered.

use std::collections::BTreeMap;

use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use sea_orm::DatabaseConnection;
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec, percent};

use super::{StockPeriod, report_error, stock_spec};
use crate::setup;

pub(super) struct StockSuppliersReport;

impl Report<DatabaseConnection> for StockSuppliersReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_suppliers")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments)))
    }
}

#[derive(Default)]
struct SupplierTotals {
    deliveries: i64,
    differing: i64,
    expected: Quantity,
    missing: Quantity,
    damaged: Quantity,
    bought: Money,
    returned: Money,
}

impl SupplierTotals {
    fn add(&mut self, document: &StockDocument) {
        if document.kind == StockDocumentKind::SupplierReturn {
            self.returned += document.amount();
            return;
        }

        self.deliveries += 1;
        self.bought += document.amount();
        self.differing += i64::from(document.lines.iter().any(DocumentLine::differs));
        for line in &document.lines {
            let expected = line.expected.unwrap_or(line.quantity);
            self.expected = self.expected + expected;
            self.damaged = self.damaged + line.damaged;
            self.missing = self.missing + (expected - line.quantity).max(Quantity::ZERO);
        }
    }

    /// Returns the share of the expected goods that came undamaged.
    fn fill_percent(&self) -> Option<Quantity> {
        percent((self.expected - self.missing - self.damaged).thousandths(), self.expected.thousandths())
    }
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    let mut by_supplier = BTreeMap::<String, SupplierTotals>::new();
    let add = |document: StockDocument| {
        by_supplier.entry(document.party.clone()).or_default().add(&document);
        Ok(())
    };
    period.each_document("'delivery', 'supplier_return'", add).await.map_err(report_error)?;

    let suppliers = setup::suppliers(period.db).await?;
    Ok(ReportBuilder::new(by_supplier)
        .text("supplier", |(party, _)| suppliers.get(party).map_or("", |supplier| &supplier.name))
        .count("deliveries", |(_, totals)| totals.deliveries)
        .summed()
        .count("differing", |(_, totals)| totals.differing)
        .summed()
        .quantity("expected", |(_, totals)| totals.expected)
        .quantity("missing", |(_, totals)| totals.missing)
        .quantity("damaged", |(_, totals)| totals.damaged)
        .quantity("fill_percent", |(_, totals)| totals.fill_percent())
        .money("bought", |(_, totals)| totals.bought.minor())
        .summed()
        .money("returned", |(_, totals)| totals.returned.minor())
        .summed()
        .table())
}
