//! The proof names each mistake that is planted in a right set-up, and its fix makes all receipts agree again.

use std::collections::BTreeMap;

use chrono::{NaiveDate, TimeDelta};
use domain::item::Item;
use domain::money::Money;
use domain::promotion::Promotion;
use domain::quantity::{Quantity, Unit};
use domain::receipt::{PriceVat, VatRounding};
use messages::v1::settings::TaxRules;
use move_in::ItemLookup;
use move_in::proof::{CauseKind, ChainRules, Proof};
use program::items::StorePrices;
use program::taxes::TaxSections;
use serde_json::{Value, json};
use trade::past::{PastLine, PastLineKind, PastReceipt, TaxDetail};

struct OldGoods {
    code: &'static str,
    group: &'static str,
    class: &'static str,
    cents: i64,
}

const GOODS: [OldGoods; 9] = [
    OldGoods { code: "FIG", group: "Candles", class: "taxed", cents: 2_400 },
    OldGoods { code: "PINE", group: "Candles", class: "taxed", cents: 1_850 },
    OldGoods { code: "CARD", group: "Paper", class: "taxed", cents: 605 },
    OldGoods { code: "BOOK", group: "Paper", class: "taxed", cents: 1_299 },
    OldGoods { code: "MUG", group: "Home", class: "taxed", cents: 1_475 },
    OldGoods { code: "VASE", group: "Home", class: "taxed", cents: 3_999 },
    OldGoods { code: "HONEY", group: "Food", class: "food", cents: 900 },
    OldGoods { code: "JAM", group: "Food", class: "food", cents: 650 },
    OldGoods { code: "NUTS", group: "Food", class: "food", cents: 1_200 },
];

/// The old till adds 8.875 % to each line. Nuts are weighed, vases have 20 % off, and a cashier sometimes takes a
/// dollar off a mug. Jam was cheaper in the first weeks.
fn old_receipts() -> Vec<PastReceipt> {
    let start = NaiveDate::from_ymd_opt(2026, 3, 1).unwrap().and_hms_opt(10, 0, 0).unwrap();
    let line = |number: i64, place: i64| {
        let goods = &GOODS[((number * 7 + number / 9 * place + place * 4) % 9) as usize];
        let thousandths = if goods.code == "NUTS" { 250 + number % 4 * 500 } else { 1_000 + number % 2 * 1_000 };
        let cents = if goods.code == "JAM" && number < 40 { 600 } else { goods.cents };
        let regular = cents * thousandths / 1_000;
        let discount = match goods.code {
            "VASE" => (regular * 2 + 5) / 10,
            "MUG" if number % 5 == 0 => 100,
            _ => 0,
        };
        let tax = if goods.class == "taxed" { ((regular - discount) * 8_875 + 50_000) / 100_000 } else { 0 };
        PastLine {
            kind: PastLineKind::Item,
            code: goods.code.to_owned(),
            name: goods.code.to_lowercase(),
            quantity: Quantity::from_thousandths(thousandths),
            regular: Money::from_minor(regular),
            discount: Money::from_minor(discount),
            total: Money::from_minor(regular - discount + tax),
            tax: Money::from_minor(tax),
        }
    };
    let receipt = |number: i64| {
        let at = start + TimeDelta::hours(number * 5);
        let mut lines = Vec::from_iter((0..=number % 3).map(|place| line(number, place)));
        lines.sort_by(|one, other| one.code.cmp(&other.code));
        lines.dedup_by(|one, other| one.code == other.code);
        let store = "S1".to_owned();
        let tax_detail = TaxDetail::OfLines;
        PastReceipt {
            number: number.to_string(),
            place: String::new(),
            at,
            day: at.date(),
            store,
            tax_detail,
            is_tax_in_prices: false,
            lines,
        }
    };
    (0..200).map(receipt).collect()
}

struct Setup {
    items: BTreeMap<&'static str, Item>,
    taxes: TaxRules,
    store_taxes: TaxSections,
    prices: StorePrices,
    receipts: Vec<PastReceipt>,
    vase_percent: Option<&'static str>,
}

impl Setup {
    fn right() -> Setup {
        let item = |goods: &OldGoods| {
            let item = json!({ "code": goods.code, "name": goods.code.to_lowercase(), "group": goods.group, "vat": "none",
                "price": Money::from_minor(goods.cents), "tax_class": goods.class,
                "unit": if goods.code == "NUTS" { "lb" } else { "pc" } });
            (goods.code, serde_json::from_value(item).unwrap())
        };
        let class = |id: &str, rates: Value| json!({ "id": id, "name": id, "taxes": rates });
        let classes = [
            class("taxed", json!([{ "name": "Sales tax", "rate": "8.875" }])),
            class("state", json!([{ "name": "State tax", "rate": "4" }])),
            class("food", json!([])),
        ];
        let taxes = serde_json::from_value(json!({ "price_vat": "added", "classes": classes })).unwrap();
        Setup {
            items: GOODS.iter().map(item).collect(),
            taxes,
            store_taxes: BTreeMap::new(),
            prices: BTreeMap::new(),
            receipts: old_receipts(),
            vase_percent: Some("20"),
        }
    }

    fn item(&mut self, code: &str) -> &mut Item {
        self.items.get_mut(code).unwrap()
    }

    fn put_in_class(&mut self, codes: &[&str], class: &str) {
        codes.iter().for_each(|code| self.item(code).tax_class = serde_json::from_value(json!(class)).unwrap());
    }

    fn lookup(&self) -> ItemLookup {
        let mut lookup = ItemLookup::default();
        self.items.values().for_each(|item| lookup.put(item.clone()));
        lookup
    }

    fn prove(&self, items: &ItemLookup) -> Proof {
        let promotion = |percent: &str| -> Promotion {
            let offer = json!({ "off": { "percent": percent } });
            serde_json::from_value(json!({ "id": 1, "name": "Vases", "goods": { "items": ["VASE"] }, "offer": offer }))
                .unwrap()
        };
        let promotions = BTreeMap::from([("S1".to_owned(), Vec::from_iter(self.vase_percent.map(promotion)))]);
        let rules = ChainRules {
            items,
            taxes: &self.sections(),
            prices: &self.prices,
            promotions: &promotions,
            weight_unit: Unit::Pound,
        };
        Proof::of(&Vec::from_iter(&self.receipts), &rules)
    }

    fn sections(&self) -> TaxSections {
        self.store_taxes.clone().into_iter().chain([(None, self.taxes.clone())]).collect()
    }

    /// Moves every third receipt to a second store, whose till has rung its lines up as `ring` says.
    fn open_second_store(&mut self, ring: fn(&mut PastLine)) {
        self.vase_percent = None;
        self.receipts.retain(|receipt| receipt.lines.iter().all(|line| line.code != "VASE"));
        for receipt in self.receipts.iter_mut().step_by(3) {
            "S2".clone_into(&mut receipt.store);
            receipt.lines.iter_mut().for_each(ring);
        }
    }
}

#[test]
fn a_right_set_up_has_no_difference() {
    let setup = Setup::right();
    let proof = setup.prove(&setup.lookup());
    assert!(proof.causes.is_empty() && proof.differing.is_empty(), "{:?}", proof.causes);
    assert_eq!((proof.receipts, proof.our_total), (200, proof.old_total));
    assert!(proof.as_entered > 0);
}

fn named(kind: &CauseKind) -> String {
    match kind {
        CauseKind::ClassRate { store: Some(store), ours, old, .. } => format!("{store}: {ours} → {old}"),
        CauseKind::Price { store: Some(store), code, old, .. } => format!("{store}: {code} {old}"),
        CauseKind::ClassRate { name, ours, old, .. } => format!("class {name} {ours} → {old}"),
        CauseKind::GroupTax { group, ours, old } => format!("group {group} {ours} → {}", old.rate),
        CauseKind::ItemTax { ours, old } => format!("items {ours} → {}", old.rate),
        CauseKind::Price { code, ours, old, .. } => format!("price {code} {ours} → {old}"),
        other => format!("{other:?}"),
    }
}

type Mistake = fn(&mut Setup);

fn tax_at_six_percent(line: &mut PastLine) {
    let net = line.net();
    line.tax = if line.tax.is_zero() { Money::ZERO } else { Money::from_minor((net.minor() * 6 + 50) / 100) };
    line.total = net + line.tax;
}

fn sell_honey_for_eight(line: &mut PastLine) {
    if line.code == "HONEY" {
        line.regular = Money::from_minor(line.regular.minor() / 9 * 8);
        line.total = line.regular;
    }
}

const MISTAKES: [(Mistake, &str); 14] = [
    (|it| it.taxes.classes[0].taxes[0].rate = "8.5".parse().unwrap(), "class taxed 8.5 → 8.875"),
    (|it| it.put_in_class(&["FIG", "PINE"], "state"), "group Candles 4 → 8.875"),
    (|it| it.put_in_class(&["HONEY"], "taxed"), "items 8.875 → none"),
    (|it| it.put_in_class(&["BOOK"], "food"), "items none → 8.875"),
    (|it| it.item("CARD").price = Money::from_minor(650).into(), "price CARD 6.50 → 6.05"),
    (|it| drop(it.items.remove("PINE")), "MissingItems"),
    (|it| it.item("NUTS").unit = Unit::Piece, "SoldByWeight"),
    (|it| it.item("MUG").discountable = false, "NoDiscountsAllowed"),
    (|it| it.vase_percent = Some("10"), "Promotion { name: \"Vases\" }"),
    (|it| it.vase_percent = None, "StandingDiscount { percent: 20 }"),
    (|it| it.taxes.vat_rounding = VatRounding::Group, "RoundingRule(Line)"),
    (|it| it.taxes.price_vat = PriceVat::Included, "TaxInPrices(Added)"),
    (|it| it.open_second_store(tax_at_six_percent), "S2: 8.875 → 6"),
    (|it| it.open_second_store(sell_honey_for_eight), "S2: HONEY 8.00"),
];

#[test]
fn each_planted_mistake_is_named_alone_and_its_fix_ends_the_difference() {
    for (plant, expected) in MISTAKES {
        let mut setup = Setup::right();
        plant(&mut setup);
        let mut items = setup.lookup();
        let proof = setup.prove(&items);
        assert_eq!(Vec::from_iter(proof.causes.iter().map(|cause| named(&cause.kind))), [expected]);
        let cause = &proof.causes[0];
        assert_eq!(cause.difference, proof.our_total - proof.old_total, "{expected}");

        // Only the page of promotions changes those.
        let Some(fix) = &cause.fix else {
            assert!(setup.vase_percent != Some("20"), "{expected}");
            continue;
        };
        fix.apply_to_items(&mut items);
        fix.apply_to_prices(&mut setup.prices);
        setup.store_taxes = setup.sections();
        fix.apply_to_taxes(&mut setup.store_taxes);
        setup.taxes = setup.store_taxes.remove(&None).unwrap();
        assert_eq!(setup.prove(&items).differing.len(), 0, "{expected}");
    }
}

#[test]
fn several_mistakes_at_once_are_all_named() {
    let mut setup = Setup::right();
    let together = [1, 2, 4, 6, 7, 8].map(|at| MISTAKES[at]);
    together.iter().for_each(|(plant, _)| plant(&mut setup));
    let mut found = Vec::from_iter(setup.prove(&setup.lookup()).causes.iter().map(|cause| named(&cause.kind)));
    let mut expected = together.map(|(_, name)| name);
    found.sort();
    expected.sort_unstable();
    assert_eq!(found, expected);
}

#[test]
fn a_fix_of_taxes_takes_unsold_variants_and_unproved_bare_rates_along() {
    let mut setup = Setup::right();
    for (unsold, like) in [("BOOK-XL", "BOOK"), ("URN", "VASE")] {
        let item = Item {
            code: domain::ids::ItemCode(unsold.to_owned()),
            name: unsold.to_owned(),
            ..setup.item(like).clone()
        };
        setup.items.insert(unsold, item);
    }
    ["BOOK", "BOOK-XL"].into_iter().for_each(|code| setup.item(code).variant_of = Some("B".to_owned()));
    setup.put_in_class(&["BOOK", "BOOK-XL"], "state");
    for code in ["VASE", "URN"] {
        setup.item(code).tax_class = None;
        setup.item(code).vat = "14".parse().unwrap();
    }

    let mut items = setup.lookup();
    let proof = setup.prove(&items);
    assert_eq!(proof.unsold_items, 2);
    let fixes = proof.causes.iter().filter_map(|cause| cause.fix.as_ref());
    let mut changed = Vec::from_iter(fixes.flat_map(|fix| fix.apply_to_items(&mut items)));
    changed.sort();
    assert_eq!(changed, ["BOOK", "BOOK-XL", "URN", "VASE"]);
}
