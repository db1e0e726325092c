//! Golden data for each kind of offer and condition, in `promotions/`.
//!
//! Steps: `promotion JSON`, `occasion JSON`, `sell QUANTITY ITEM [FACTS]`, `void LINE`, and the checks `costs TOTAL =
//! LINE AMOUNTS`, `return LINE QUANTITY refunds SUM`, `why LINE PROMOTION VERDICT`.

use std::collections::BTreeSet;

use domain::ids::{ItemCode, StoreId};
use domain::money::Money;
use domain::promotion::{Basket, Condition, Offer, Promotion, PromotionOutcome, PromotionRules, SaleContext};
use domain::quantity::Unit;
use domain::receipt::{LineSource, LineTraits, NewLine, OpenReceipt, ReceiptInput, ReceiptKind, VatRounding};
use domain::vat::VatRate;
use serde_json::{Value, json};
use strum::VariantNames;

use crate::language::{opening, sold};

const GOODS: [(&str, &str, &str); 11] = [
    ("MILK", "89.90", "Dairy"),
    ("YOGHURT", "39.90", "Dairy"),
    ("CHEESE", "749.00", "Dairy/Cheese"),
    ("BREAD", "45.50", "Bakery"),
    ("COFFEE", "349.00", "Drinks"),
    ("CHOC", "119.99", "Sweets"),
    ("SHAMPOO", "259.00", "Care"),
    ("PASTE", "100.00", "Care"),
    ("MUG", "150.00", "Home"),
    ("TOBACCO", "200.00", "Tobacco"),
    ("BEER", "99.00", "Drinks"),
];

pub(crate) fn store() -> StoreId {
    StoreId::new("S1").expect("a code")
}

pub(crate) fn promotion(mut json: Value) -> Promotion {
    (json["name"], json["secret"]) = (json!("test"), json!("test"));
    let promotion: Promotion = serde_json::from_value(json.clone()).unwrap_or_else(|error| panic!("{json}: {error}"));
    assert_eq!(promotion.check(), Ok(()), "{json}");
    promotion
}

fn line(quantity: &str, code: &str, facts: &str) -> NewLine {
    let (_, price, group) = GOODS.iter().find(|(own, ..)| *own == code).expect("an item");
    let traits = LineTraits {
        group: Some((*group).to_owned()),
        no_discount: code == "BEER",
        unit: if code == "CHEESE" { Unit::Kilogram } else { Unit::Piece },
        facts: if facts.is_empty() { Default::default() } else { serde_json::from_str(facts).expect("facts") },
        ..LineTraits::default()
    };
    NewLine {
        code: ItemCode(code.to_owned()),
        name: code.to_owned(),
        price: price.parse().expect("a price"),
        quantity: quantity.parse().expect("a quantity"),
        off: Vec::new(),
        amount: None,
        vat_rate: VatRate::percent(22),
        vat: None,
        taxes: Vec::new(),
        source: LineSource::Catalogue,
        of_line: None,
        traits,
    }
}

struct Sale {
    rules: PromotionRules,
    occasion: Value,
    receipt: OpenReceipt,
}

impl Sale {
    fn take(&mut self, input: &ReceiptInput) {
        self.receipt.decide(input).expect("it is allowed").iter().for_each(|event| self.receipt.apply(event));
    }

    fn promote(&mut self) -> PromotionOutcome {
        let occasion: SaleContext = serde_json::from_value(self.occasion.clone()).expect("an occasion");
        let outcome = self.rules.apply(&store(), &Basket { occasion, articles: self.receipt.articles() });
        self.take(&ReceiptInput::Promote(outcome.shares.clone()));
        outcome
    }

    /// What a check finds, in the words of the file.
    fn step(&mut self, text: &str) -> Option<String> {
        let (word, rest) = text.split_once(' ')?;
        let words: Vec<&str> = rest.splitn(3, ' ').chain([""]).collect();
        let number = |at: usize| words[at].parse::<u32>().expect("a number");
        let outcome = self.promote();
        match word {
            "promotion" => self.rules.promotions.push(promotion(serde_json::from_str(rest).expect("JSON"))),
            "occasion" => {
                let given: serde_json::Map<String, Value> = serde_json::from_str(rest).expect("JSON");
                given.into_iter().for_each(|(name, value)| self.occasion[name] = value);
            }
            "sell" => self.take(&ReceiptInput::Add(vec![line(words[0], words[1], words[2])])),
            "void" => self.take(&ReceiptInput::Void { line: number(0), quantity: None }),
            "costs" => {
                let lines: Vec<String> = self.receipt.live_lines().map(|line| line.amount.to_string()).collect();
                return Some(format!("costs {} = {}", self.receipt.total(), lines.join(" + ")));
            }
            "return" => {
                let line = sold(&self.receipt).into_iter().find(|line| line.line == number(0)).expect("a line");
                let refund: Money = line.part(words[1].parse().expect("a quantity")).expect("a part").amount?;
                return Some(format!("return {} {} refunds {refund}", words[0], words[1]));
            }
            "why" => {
                let mut own = outcome.considered.iter().filter(|it| it.promotion == number(1));
                let verdict = own.find(|it| it.lines.contains(&number(0))).map(|it| json!(it.verdict).to_string());
                let verdict = verdict.unwrap_or_default().replace(['"', '{', '}'], "").replace([':', ','], " ");
                return Some(format!("why {} {} {}", words[0], words[1], verdict.trim_end()));
            }
            "#" => {}
            other => panic!("\"{other}\" is no step"),
        }
        None
    }
}

#[test]
fn every_kind_has_golden_data_with_a_return_a_void_and_a_conflict() {
    let mut wrong = Vec::new();
    let mut seen = BTreeSet::new();
    for file in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/rules/promotions")).expect("a folder") {
        let file = file.expect("a file");
        let text = std::fs::read_to_string(file.path()).expect("text");
        let receipt = OpenReceipt::new(opening(ReceiptKind::Sale, VatRounding::Line));
        // A Monday.
        let occasion = json!({ "at": "2026-06-01T10:00:00", "till": 1, "sequence": 7 });
        let mut sale = Sale { rules: PromotionRules::default(), occasion, receipt };
        for step in text.lines() {
            let found = sale.step(step).filter(|found| found != step);
            wrong.extend(found.map(|found| format!("{:?}: {found}, not {step}", file.file_name())));
        }
        let has_conflict = ["worse", "outranked", "excluded", "in_set"].iter().any(|word| text.contains(word));
        let returned = text.find("\nreturn ").expect("a return");
        assert!(has_conflict && text[returned..].contains("\nvoid "), "{file:?}");
        let own = &sale.rules.promotions[0];
        seen.extend(Offer::VARIANTS.iter().copied().filter(|kind| json!(own.offer).get(kind).is_some()));
        seen.extend(Condition::check_names().filter(|word| own.asks(word)));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert_eq!(seen, Offer::VARIANTS.iter().copied().chain(Condition::check_names()).collect());
}

#[test]
fn conditions_are_read_with_their_precedence_and_refused_with_their_place() {
    let shown = |text: &str| Condition::read(text).map(|it| it.to_string()).map_err(|invalid| invalid.key);
    assert_eq!(
        shown("MEMBER or till 1,2 AND not (coupon or sum 5)"),
        Ok("member or till 1 2 and not (coupon or sum 5)".into())
    );
    assert_eq!(
        shown("(member or coupon) and with \"Hot drinks\" \"and\""),
        Ok("(member or coupon) and with \"Hot drinks\" \"and\"".into())
    );
    for (text, key) in [
        ("", "bad-condition-end"),
        ("member and", "bad-condition-end"),
        ("(member", "bad-condition-end"),
        ("member)", "bad-condition"),
        ("with \"Tea", "bad-condition"),
        ("moon full", "bad-condition"),
        ("sum 2,000", "bad-check"),
        ("receipt 0", "bad-check"),
        ("tender points", "bad-check"),
        ("dates 2026-02-01 2026-01-01", "bad-check"),
        (&"(".repeat(500), "bad-condition-depth"),
        (&"member or ".repeat(500), "bad-length"),
    ] {
        assert_eq!(shown(text), Err(key), "{text}");
    }
}

#[test]
fn a_coupon_with_any_one_digit_changed_is_refused() {
    use domain::promotion::coupon::{code, is_genuine};
    let own = promotion(json!({ "id": 7, "offer": { "price": "1.00" }, "when": "coupon" }));
    let real = code(&own, 42);
    assert!(is_genuine(&own, &real) && !is_genuine(&Promotion { secret: "other".to_owned(), ..own.clone() }, &real));
    for (at, digit) in (0..real.len()).flat_map(|at| (0..10).map(move |digit| (at, digit))) {
        let other = format!("{}{digit}{}", &real[..at], &real[at + 1..]);
        assert_eq!(is_genuine(&own, &other), other == real, "{other}");
    }
}
