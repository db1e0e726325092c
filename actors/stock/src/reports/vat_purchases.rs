//! The book of VAT on deliveries and on returns to suppliers.

use std::collections::BTreeMap;

use domain::stock::document::{StockDocument, StockDocumentKind};
use domain::vat::VatRate;
use sea_orm::DatabaseConnection;
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::{StockPeriod, number, report_error, stock_spec, vat_columns};
use crate::setup;

pub(super) struct StockVatPurchasesReport;

impl Report<DatabaseConnection> for StockVatPurchasesReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_vat_purchases")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments)))
    }
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    let suppliers = setup::suppliers(period.db).await?;
    let mut all = Vec::new();
    let add = |mut document: StockDocument| {
        let mut rates = BTreeMap::<VatRate, [i64; 2]>::new();
        let sign = if document.kind == StockDocumentKind::Delivery { 1 } else { -1 };
        for line in std::mem::take(&mut document.lines) {
            let [net, vat] = rates.entry(line.vat.unwrap_or(VatRate::None)).or_default();
            (*net, *vat) = (*net + sign * line.amount().minor(), *vat + sign * line.vat_amount().minor());
        }
        all.extend(rates.into_iter().map(|(rate, [net, vat])| (document.clone(), (rate, net, vat))));
        Ok(())
    };
    period.each_document("'delivery', 'supplier_return'", add).await.map_err(report_error)?;
    let supplier = |document: &StockDocument| suppliers.get(&document.party).cloned().unwrap_or_default();
    let rows = ReportBuilder::new(&all).text("day", |(document, _)| document.at.unwrap_or_default().date_naive());
    let rows = rows
        .word("entry", |(document, _)| domain::word::word_of(&document.kind))
        .text("number", |(document, _)| number(document));
    let rows = rows
        .text("reference", |(document, _)| &document.reference)
        .text("supplier", |(document, _)| supplier(document).name);
    Ok(vat_columns(rows.text("tax_number", |(document, _)| supplier(document).tax_number), |(_, amounts)| *amounts))
}
