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

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    #[derive(Default)]
    struct Record {
        deliveries: i64,
        differing: i64,
        expected: Quantity,
        missing: Quantity,
        damaged: Quantity,
        bought: Money,
        returned: Money,
    }
    let mut all = BTreeMap::<String, Record>::new();
    let add = |document: StockDocument| {
        let record = all.entry(document.party.clone()).or_default();
        if document.kind == StockDocumentKind::SupplierReturn {
            record.returned += document.amount();
            return Ok(());
        }
        (record.deliveries, record.bought) = (record.deliveries + 1, record.bought + document.amount());
        record.differing += i64::from(document.lines.iter().any(DocumentLine::differs));
        for line in &document.lines {
            let expected = line.expected.unwrap_or(line.quantity);
            (record.expected, record.damaged) = (record.expected + expected, record.damaged + line.damaged);
            record.missing = record.missing + (expected - line.quantity).max(Quantity::ZERO);
        }
        Ok(())
    };
    period.each_document("'delivery', 'supplier_return'", add).await.map_err(report_error)?;
    let suppliers = setup::suppliers(period.db).await?;
    let filled = |record: &Record| {
        percent((record.expected - record.missing - record.damaged).thousandths(), record.expected.thousandths())
    };
    let rows =
        ReportBuilder::new(all).text("supplier", |(party, _)| suppliers.get(party).map_or("", |known| &known.name));
    let rows = rows
        .count("deliveries", |(_, record)| record.deliveries)
        .summed()
        .count("differing", |(_, record)| record.differing)
        .summed();
    let rows =
        rows.quantity("expected", |(_, record)| record.expected).quantity("missing", |(_, record)| record.missing);
    let rows =
        rows.quantity("damaged", |(_, record)| record.damaged).quantity("fill_percent", |(_, record)| filled(record));
    Ok(rows
        .money("bought", |(_, record)| record.bought.minor())
        .summed()
        .money("returned", |(_, record)| record.returned.minor())
        .summed()
        .table())
}
