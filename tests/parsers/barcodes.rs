//! Whatever a scanner sends: trade item numbers, GS1 element strings, codes of marked units and in-store labels.

use chrono::NaiveDate;
use domain::barcode::elements::{GROUP_SEPARATOR, Gs1Elements};
use domain::barcode::in_store::{InStoreLabel, InStoreRule, InStoreRules, LabelKind};
use domain::barcode::mark::UnitCode;
use domain::barcode::{self, BarcodeContent, ScannedCode};
use domain::quantity::{Quantity, Unit};

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let codes = [
        "4601234567893",
        "]E3460123456789312\r\n",
        "04252614",
        "425261",
        "042100005264",
        "]C0A-17",
        "]C101046012345678933103000535172602003922499\u{1d}3012\u{1d}10L7",
        "]e00104601234567893320200015035710001208005001234240A",
        "]d20104601234567893215jcmHzLmkdPML<GS>91EE06~192abc",
        "046012345678931aBcD+7AB.AdGVz",
        "2200123005350",
        "200123004990",
        "20001230",
        "2500123000000535",
        "2600123000049900",
        "230000000000000000017",
    ];
    codes.map(Vec::from).to_vec()
}

pub(crate) fn check(input: &[u8]) {
    let text = String::from_utf8_lossy(input);
    check_text(&text);
    // Nine of ten changed numbers would stop at their check digit.
    if let Some(digit) = barcode::expected_check_digit(&text) {
        check_text(&format!("{}{digit}", &text[..text.len() - 1]));
    }
}

fn check_text(text: &str) {
    match ScannedCode::parse(text).reading {
        BarcodeContent::Gtin(number) => {
            assert!(barcode::has_check_digit(&number));
            assert_eq!(barcode::identity(&number), number);
        }
        BarcodeContent::BadCheckDigit { expected } => assert!(expected.is_ascii_digit()),
        BarcodeContent::Elements(elements) => check_elements(&elements),
        BarcodeContent::Text => {}
    }
    if let Some(unit) = UnitCode::parse(text) {
        assert!(barcode::has_check_digit(&unit.gtin));
        assert!(unit.identity.contains(&unit.gtin));
    }
    if let Some(upc_a) = barcode::upc_a_of_bare_upc_e(text) {
        assert!(upc_a.len() == 12 && barcode::has_check_digit(&upc_a));
    }
    check_spellings(text);
    check_label(text);
}

fn check_spellings(text: &str) {
    let spellings = barcode::spellings(text);
    let key = barcode::key(text);
    assert!(spellings.len() < 32);
    assert!(spellings.contains(&barcode::identity(text)));
    assert!(spellings.contains(&key));
    assert_eq!(barcode::key(&key), key);
    assert!(barcode::spellings(&key).contains(&text.to_owned()));
}

fn check_elements(elements: &Gs1Elements) {
    let mut written = String::new();
    for element in &elements.read {
        written.push_str(&element.identifier);
        written.push_str(&element.value);
        written.push(GROUP_SEPARATOR);
    }
    assert_eq!(Gs1Elements::parse(&written), Gs1Elements { read: elements.read.clone(), unread: None });

    for unit in [Unit::Piece, Unit::Kilogram, Unit::Gram, Unit::Pound, Unit::Ounce, Unit::Metre, Unit::Litre] {
        assert!(elements.measured_in(unit).is_none_or(|amount| amount >= Quantity::ZERO));
    }
    assert!(elements.price().is_none_or(|price| !price.is_negative()));
    assert!(elements.count().is_none_or(Quantity::is_whole));
    let today = NaiveDate::from_ymd_opt(2026, 1, 15).expect("a date");
    assert!(elements.date("17", today).is_none_or(|day| (day - today).num_days().abs() < 51 * 366));
}

fn check_label(text: &str) {
    let rules = [
        InStoreRule::new("22", 13, [2, 5], [7, 5], 3, LabelKind::Weight),
        InStoreRule::new("02", 13, [2, 5], [7, 5], 2, LabelKind::Price),
        InStoreRule::new("2", 8, [1, 6], [0, 0], 0, LabelKind::Pieces),
        InStoreRule::new("25", 16, [2, 5], [7, 9], 0, LabelKind::Weight),
        InStoreRule::new("26", 16, [2, 5], [7, 9], 0, LabelKind::Price),
        InStoreRule::new("23", 21, [0, 0], [2, 19], 0, LabelKind::Coupon),
    ];
    let rules = InStoreRules::new(rules.map(|rule| rule.expect("a rule")).to_vec());
    let Some(Ok(label)) = rules.read(text) else { return };
    match label {
        InStoreLabel::Weight { quantity, .. } | InStoreLabel::Pieces { quantity, .. } => {
            assert!(quantity >= Quantity::ZERO)
        }
        InStoreLabel::Price { amount, .. } => assert!(!amount.is_negative()),
        InStoreLabel::Number { number, .. } => assert!(text.ends_with(&number)),
    }
}

#[test]
fn a_label_with_a_sign_in_its_value_is_not_read() {
    for kind in [LabelKind::Weight, LabelKind::Price, LabelKind::Pieces] {
        let rule = InStoreRule::new("25", 16, [2, 5], [7, 9], 2, kind).expect("a rule");
        let rules = InStoreRules::new(vec![rule]);
        assert!(rules.read("2500123000000535").is_some());
        assert_eq!(rules.read("2500123-00000535"), None);
        assert_eq!(rules.read("2500123+00000535"), None);
    }
}
