//! Returns, each with its original sale if known.

use domain::rights::TillRight;
use messages::v1::receipt::Receipt;
use sea_orm::DatabaseConnection;
use web::report::{Report, ReportArguments, ReportFuture, ReportParameter, ReportResult, ReportSpec};

use super::rows::{allowed, numbers, of_receipts, receipts};
use super::trade_spec;

const WITHOUT_RECEIPT: ReportParameter = ReportParameter { name: "without_receipt", values: &["yes"] };

/// The rights that a return may need a supervisor for.
const RIGHTS: [TillRight; 4] = [
    TillRight::ReturnByReceipt,
    TillRight::ReturnWithoutReceipt,
    TillRight::ReturnByFiscalCode,
    TillRight::RefundInCash,
];

pub struct ReturnsReport;

impl Report<DatabaseConnection> for ReturnsReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("returns").taking(&[WITHOUT_RECEIPT])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let mut found = receipts(database, "return", arguments).await?;
    if arguments.chosen(WITHOUT_RECEIPT.name).is_some() {
        found.retain(|(_, receipt)| receipt.of.is_none() && receipt.of_fiscal.is_none());
    }
    let sales = found.iter().filter_map(|(_, receipt)| receipt.of.map(|of| of.0)).collect();
    let sales = numbers(database, sales).await?;
    let sale = |receipt: &Receipt| match (receipt.of, &receipt.of_fiscal) {
        (Some(of), _) => sales.get(&of.0).cloned().unwrap_or_else(|| of.to_string()),
        (None, Some(code)) => format!("fiscal document {} of {}", code.number, code.device),
        (None, None) => String::new(),
    };
    Ok(allowed(of_receipts(found).text("sale", |(_, receipt)| sale(receipt)), &RIGHTS))
}
