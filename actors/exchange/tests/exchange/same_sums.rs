//! The same day in every format, from a real ledger to readers that share no code with the writers.

use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use exchange::batch::ExportPeriod;
use messages::v1::document::Document;
use messages::v1::receipt::{Receipt, ReceiptLine};
use serde_json::json;

use crate::office::ExchangeRig;
use crate::trade::{self, DAY, Sums};
use crate::{commerceml, frontol, mapped, poslog, set_retail, transit};

fn sorted(mut sums: Vec<Sums>) -> Vec<Sums> {
    sums.sort();
    sums
}

/// A file for each stream, the receipts first.
async fn export(office: &ExchangeRig) -> Vec<Vec<u8>> {
    let mut files = Vec::new();
    for stream in office.partner.format.streams() {
        let batch = office.partner.period(&ExportPeriod::days(DAY, DAY), stream).await.expect("the day's documents");
        files.push(office.partner.bytes(&batch).await.expect("a file"));
    }
    files
}

async fn office_with(format: &str, documents: &[Document]) -> ExchangeRig {
    let office =
        ExchangeRig::new(json!({ "format": format, "user": "erp", "password": "the password of the ERP" })).await;
    office.record(documents).await;
    office
}

#[actix::test]
#[ignore = "slow"]
async fn every_format_gives_the_same_sums_and_the_same_bytes_twice() {
    let documents = trade::documents();
    let expected = sorted(trade::receipts().iter().map(Sums::of).collect());
    let tills = documents.split_inclusive(|document| matches!(document, Document::ShiftClosed(_)));
    let last_till_first: Vec<Document> = tills.rev().flatten().cloned().collect();
    for format in exchange::formats::names() {
        let read_back = match format {
            "frontol" => frontol::read_back,
            "set-retail" => set_retail::read_back,
            "poslog" => poslog::read_back,
            "commerceml" => commerceml::read_back,
            "csv" => mapped::read_back_csv,
            "json" => mapped::read_back_json,
            "transit" => {
                assert_eq!(sorted(transit::round_trip(&documents).await), expected, "{format}");
                continue;
            }
            other => panic!("the format {other} needs a reader here"),
        };
        let office = office_with(format, &documents).await;
        let files = export(&office).await;
        assert_eq!(sorted(read_back(&files[0])), expected, "{format}");
        assert!(export(&office).await == files, "{format}: the second export differs");
        let other = office_with(format, &last_till_first).await;
        assert!(export(&other).await == files, "{format}: the export depends on the order of arrival");
    }
}

#[test]
fn the_test_day_has_the_hard_cases() {
    let receipts = trade::receipts();
    assert_eq!(receipts.len(), 50);
    let has = |case: fn(&Receipt) -> bool| receipts.iter().any(case);
    let has_line = |case: fn(&ReceiptLine) -> bool| receipts.iter().flat_map(|receipt| &receipt.lines).any(case);
    assert!(has(|receipt| receipt.rounding.is_positive()) && has(|receipt| receipt.rounding.is_negative()));
    assert!(has(|receipt| receipt.kind == ReceiptKind::Return && receipt.discount.is_positive()));
    assert!(has(|receipt| receipt.tenders.len() == 3 && receipt.change.is_positive()));
    assert!(has(|receipt| receipt.tenders[0].tender == TenderKind::Exchange) && has(|receipt| receipt.vat.len() == 6));
    assert!(has_line(|line| line.voided) && has_line(|line| line.load) && has_line(|line| line.amount.is_zero()));
    assert!(has_line(|line| line.off.len() > 1 && line.points.is_positive()));
    assert!(has_line(|line| line.unit_price.exact().is_none() && !line.quantity.is_whole()));
    assert!(has_line(|line| line.vat.is_positive() && line.unit_price == line.amount - line.vat));
}
