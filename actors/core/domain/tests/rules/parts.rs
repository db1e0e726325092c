//! What came off a line, including the form in journals of earlier versions.

use domain::receipt::off::{Deduction, OffBy};
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptKind};
use serde_json::json;

use crate::language::{opening, run};

fn parts(receipt: &OpenReceipt) -> Vec<(OffBy, String)> {
    receipt.lines()[0].off().iter().map(|Deduction { by, amount }| (*by, amount.to_string())).collect()
}

#[test]
fn each_reason_has_its_part() {
    let mut receipt = OpenReceipt::new(opening(ReceiptKind::Sale, Default::default()));
    assert!(run(&mut receipt, "add A 100.37 1\ndiscount 1 10.00\n").is_empty());
    assert_eq!(parts(&receipt), [(OffBy::Hand, "10.00".to_owned())]);
    let rounded = json!({ "rounded": { "by": "-0.37", "lines": [{ "line": 1, "discount": "10.37", "amount": "90.00", "vat": "0.00" }] } });
    receipt.apply(&serde_json::from_value::<ReceiptEvent>(rounded).expect("an event"));
    assert_eq!(parts(&receipt), [(OffBy::Hand, "10.00".to_owned()), (OffBy::Rounding, "0.37".to_owned())]);
    assert_eq!(receipt.discount().to_string(), "10.37");
}

#[test]
fn a_journal_of_an_earlier_version_has_the_sum_and_the_points() {
    let mut receipt = OpenReceipt::new(opening(ReceiptKind::Return, Default::default()));
    let line = json!({
        "number": 1, "code": "A", "name": "A", "quantity": "1", "price": "100.00", "discount": "12.00", "amount": "88.00",
        "vat_rate": "22", "vat": "15.87", "source": "returned", "of_line": 1, "voided": false, "traits": { "points": "7.00" },
    });
    receipt.apply(
        &serde_json::from_value::<ReceiptEvent>(json!({ "lines_added": { "lines": [line] } })).expect("an event"),
    );
    assert_eq!(parts(&receipt), [(OffBy::Points, "7.00".to_owned()), (OffBy::Hand, "5.00".to_owned())]);
    assert_eq!(receipt.lines()[0].points().to_string(), "7.00");
}
