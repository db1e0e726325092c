//! POSLog and CommerceML files as `xmllint` sees them.
//!
//! The schemas may not be redistributed. If `OPENSTORE_TEST_SCHEMAS` names a folder that has them, directly or in a
//! subfolder named after the format, files are validated too, and `OPENSTORE_TEST_BLESS=1` rewrites the golden ones.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::off::{Deduction, OffBy};
use domain::tender::TenderKind;
use domain::vat::VatRate;
use messages::v1::document::{CashKind, CashMoved, Document, ReceiptCancelled};
use messages::v1::receipt::{Receipt, ReceiptLine, ReceiptTender, VatSum};
use serde_json::json;

use crate::{office, trade};

const FORMATS: [&str; 2] = ["poslog", "commerceml"];
/// More than an amount of POSLog can hold.
const HUGE: Money = Money::from_minor(120_000_000_000);

/// Returns whether there was a schema to validate against.
fn xmllint(format: &str, file: &[u8]) -> bool {
    let name = if format == "poslog" { "POSLogV6.0.0.xsd" } else { "CML209.xsd" };
    let schema = env::var_os("OPENSTORE_TEST_SCHEMAS").map(PathBuf::from).map(|folder| {
        let found = [folder.join(name), folder.join(format).join(name)].into_iter().find(|path| path.exists());
        found.unwrap_or_else(|| panic!("{name} is not in {}", folder.display()))
    });
    let input = tempfile::NamedTempFile::new().expect("a file");
    fs::write(&input, file).expect("written");
    let mut command = Command::new("xmllint");
    command.args(["--noout", "--nonet"]).args(schema.iter().flat_map(|schema| [Path::new("--schema"), schema]));
    let output = command.arg(input.path()).output().expect("xmllint is installed (libxml2-utils)");
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && !said.contains("error"), "{format}: {said:.3000}");
    schema.is_some()
}

/// One of over a billion, paid in every way, and one that is free and has the longest texts.
pub(crate) fn awkward_receipts() -> [Receipt; 2] {
    let plain = Receipt { rounding: Money::ZERO, ..trade::receipts().remove(0) };
    let rate = VatRate::percent(20);
    let selling = |amount: Money| {
        let line = ReceiptLine {
            quantity: Quantity::ONE,
            unit_price: (amount + HUGE).into(),
            discount: HUGE,
            off: vec![Deduction { by: OffBy::Hand, amount: HUGE }],
            amount,
            vat_rate: rate,
            vat: rate.contained_in(amount),
            taxes: Vec::new(),
            group: Some("Fish & <chips>".to_owned()),
            ..plain.lines[0].clone()
        };
        let vat = vec![VatSum { rate, amount: line.vat }];
        Receipt { lines: vec![line], vat, total: amount, discount: HUGE, change: amount, ..plain.clone() }
    };
    let mut huge = selling(HUGE);
    let mut free = selling(Money::ZERO);
    huge.tenders = TenderKind::ALL.iter().map(|kind| ReceiptTender::new(*kind, Money::from_minor(1))).collect();
    huge.tenders[0].amount = HUGE + HUGE - Money::from_minor(TenderKind::ALL.len() as i64 - 1);
    (free.tenders, free.customer) = (Vec::new(), Some("7".repeat(1001)));
    (free.lines[0].name, free.lines[0].code.0) = ("Я".repeat(256), "ё".repeat(81));
    free.lines[0].deposit_of = Some(1);
    [huge, free]
}

fn awkward_documents() -> Vec<Document> {
    let [huge, mut free] = awkward_receipts();
    free.operator.0 = "\0\u{1d}\u{ffff}".to_owned();
    let empty = Receipt { lines: Vec::new(), vat: Vec::new(), ..free.clone() };
    let mut documents = vec![Document::ReceiptCancelled(Box::new(ReceiptCancelled { receipt: empty.clone() }))];
    documents.extend([huge, free, empty].map(|receipt| Document::ReceiptClosed(Box::new(receipt))));
    for document in trade::documents() {
        match document {
            Document::CashMoved(moved) => documents.extend([
                Document::CashMoved(CashMoved { amount: HUGE, reason: String::new(), ..moved.clone() }),
                Document::CashMoved(CashMoved { kind: CashKind::PaidIn, ..moved }),
            ]),
            Document::ShiftClosed(mut closed) => {
                (closed.totals.sales, closed.totals.vat[0].returns_vat, closed.over_short) = (HUGE, HUGE, -HUGE);
                documents.push(Document::ShiftClosed(closed));
            }
            _ => {}
        }
    }
    documents
}

#[test]
#[ignore = "needs xmllint"]
fn xmllint_accepts_a_full_day_an_empty_one_and_awkward_documents() {
    let documents = [trade::documents(), trade::documents_with_named_taxes(), awkward_documents()].concat();
    for format in FORMATS {
        xmllint(format, &office::write(format, json!({}), &[]));
        for options in [json!({}), json!({"currency": "BYN"})] {
            xmllint(format, &office::write(format, options, &documents));
        }
    }
}

#[test]
fn exports_equal_the_golden_files_that_were_validated() {
    let kinds: [fn(&Document) -> bool; 5] = [
        |document| matches!(document, Document::ShiftOpened(_)),
        |document| matches!(document, Document::ReceiptClosed(sale) if sale.customer.is_some()),
        |document| matches!(document, Document::ReceiptClosed(back) if back.of.is_some() && back.lines.len() == 1),
        |document| matches!(document, Document::CashMoved(_)),
        |document| matches!(document, Document::ShiftClosed(_)),
    ];
    let documents = kinds.map(|is_kind| trade::documents().into_iter().find(is_kind).expect("one of each kind"));
    for format in FORMATS {
        let file = office::write(format, json!({"currency": "EUR"}), &documents);
        let golden = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/golden/{format}.xml"));
        if env::var_os("OPENSTORE_TEST_BLESS").is_some() {
            assert!(xmllint(format, &file), "a golden file must be validated: set OPENSTORE_TEST_SCHEMAS");
            fs::write(&golden, &file).unwrap();
        }
        assert_eq!(String::from_utf8(file).unwrap(), fs::read_to_string(golden).unwrap());
    }
}
