//! Receipt templates. The first byte chooses the paper, and the rest is the template.

use std::sync::LazyLock;

use devices::printer::{Charset, PrintLine};
use messages::v1::receipt::Receipt;
use messages::v1::settings::ReceiptText;
use receipt_text::PrintContext;

const COLUMNS: [u32; 5] = [24, 25, 32, 48, 80];
const CHARSETS: [Charset; 3] = [Charset::Cyrillic, Charset::CyrillicAndWestern, Charset::Unicode];

/// It has an entry in every list that a template can go through.
static RECEIPT: LazyLock<Receipt> = LazyLock::new(|| {
    let receipt = r#"{
        "uid": "01920000-0000-7000-8000-000000000001", "store": "S0012", "till": 3, "sequence": 1204, "shift": 87,
        "business_day": "2026-01-15", "kind": "sale", "at": "2026-01-15T14:05:33+03:00", "operator": "7",
        "lines": [
            {"line": 1, "code": "1", "name": "Café crème «Домик в деревне», 930 мл", "quantity": "2", "mark": "010460",
             "unit_price": "600050", "discount": "100", "amount": "1200000", "vat_rate": "20", "vat": "200000",
             "voided": false},
            {"line": 2, "code": "2", "name": "Cheese", "quantity": "0.5", "unit_price": "22", "discount": "0",
             "amount": "11", "vat_rate": "10", "vat": "1", "voided": true}
        ],
        "discount": "100", "rounding": "0", "total": "1200000", "vat": [{"rate": "20", "amount": "200000"}],
        "tenders": [{"tender": "cash", "amount": "1200500"}], "change": "500", "customer": "2900000000018",
        "fiscal": {"device": "7281440500004312", "number": 12, "sign": "1234567890"},
        "discounts": [{"line": 1, "amount": "100", "reason": "Dented"}],
        "approvals": [{"right": "discount", "requester": "7", "approver": "1", "reason": "Dented"}],
        "points": {"earned": "12", "burned": "0", "balance": "40"}
    }"#;
    serde_json::from_str(receipt).expect("a receipt")
});

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let templates = [
        receipt_text::built_in("en"),
        receipt_text::built_in("ru"),
        "; A note\n@logo\n@header\n^!#{store}\n===\n@cut\n@barcode\n@qr\n@footer",
        "@all_lines\n#  {line.name} | {line.quantity} x {line.price}\n@end",
        "@if customer\n\\{£\\ €\\} {customer} | {of?} {total.currency}\n@else\n{uid}\n@end",
        "@discounts\n{discount.line}|{discount.reason}\n@end\n@approvals\n{approval.right}\n@end",
        "@vat\n{vat.rate}|{vat.amount}\n@end\n@taxes\n{tax.name}|{tax.base}\n@end",
    ];
    (0..).zip(templates).map(|(paper, template)| [&[paper], template.as_bytes()].concat()).collect()
}

pub(crate) fn check(input: &[u8]) {
    let [choice, template @ ..] = input else { return };
    let template = String::from_utf8_lossy(template).into_owned();
    if let Err(error) = receipt_text::check(&template) {
        assert!((1..=template.lines().count().max(1)).contains(&error.line), "{error}");
        return;
    }
    let columns = COLUMNS[usize::from(*choice) % COLUMNS.len()];
    let charset = CHARSETS[usize::from(*choice) % CHARSETS.len()];
    let settings = ReceiptText { columns, language: "en".to_owned(), template: Some(template), ..Default::default() };
    let paper = PrintContext { charset, copy: Some(1), ..PrintContext::default() };
    let document = receipt_text::receipt(&settings, &RECEIPT, &paper);

    for line in &document {
        let PrintLine::Text { text, double, .. } = line else { continue };
        let width = if *double { columns / 2 } else { columns };
        assert!(charset.as_printed(text).chars().count() <= width as usize, "RT-1: {text:?} is wider than the paper");
        assert!(!text.contains(char::is_control), "a printer would take {text:?} for a command");
    }
    let is_banner = |line: &PrintLine| matches!(line, PrintLine::Text { text, .. } if text.contains("COPY"));
    for slip in document.split(|line| *line == PrintLine::Cut) {
        assert!(slip.first().is_none_or(is_banner) && slip.last().is_none_or(is_banner), "RT-2: {slip:?}");
    }
}

#[test]
fn the_seeds_are_read() {
    for seed in seeds() {
        assert_eq!(receipt_text::check(&String::from_utf8_lossy(&seed[1..])), Ok(()));
    }
}
