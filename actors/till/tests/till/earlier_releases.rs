//! What the tills of earlier releases make of rows that this one writes. The shapes here are theirs and never change.

use domain::country::Country;
use domain::hours::Hours;
use domain::ids::ItemCode;
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::receipt::{PriceVat, ReceiptKind};
use domain::tax::TaxClassId;
use domain::vat::VatRate;
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::Item;
use messages::v1::settings::TaxRules;
use messages::v1::till::{ItemChoice, PromptAnswer, TillCommand, TillPrompt};
use serde::{Deserialize, Serialize};

use crate::shop::{TillRig, money, quantity, scan, sell};

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum EarlierUnit {
    #[serde(rename = "pc")]
    Piece,
    #[serde(rename = "kg")]
    Kilogram,
}

/// A rate with at most two decimals.
#[derive(Debug, Serialize, Deserialize)]
#[serde(try_from = "String")]
struct EarlierRate(String);

impl TryFrom<String> for EarlierRate {
    type Error = String;

    fn try_from(text: String) -> Result<EarlierRate, String> {
        if text == "none" || text.parse::<Money>().is_ok() { Ok(EarlierRate(text)) } else { Err(text) }
    }
}

/// The item of the first release. The second added only fields that are left out while they are false.
#[derive(Debug, Serialize, Deserialize)]
struct EarlierItem {
    code: ItemCode,
    name: String,
    price: Money,
    vat: EarlierRate,
    unit: EarlierUnit,
    barcodes: Vec<String>,
    plu: Option<u32>,
    group: Option<String>,
    marked: bool,
    min_age: Option<u8>,
    discountable: bool,
    no_sale: Option<Hours>,
    open_price: Option<[Money; 2]>,
    deposit: Option<ItemCode>,
    tare: Option<Quantity>,
    shelf_life_days: Option<u16>,
    ingredients: Option<String>,
    gift_card: bool,
    past_prices: Vec<()>,
}

#[derive(Debug, Deserialize)]
struct EarlierTaxRules {
    price_vat: PriceVat,
    default_vat: EarlierRate,
    #[serde(default)]
    device_rates: Vec<EarlierRate>,
}

fn bananas() -> Item {
    let item = Item::new(ItemCode("BANANA".to_owned()), "Bananas".to_owned(), money("0.69"), VatRate::percent(10));
    Item { barcodes: vec!["4600000000992".to_owned()], plu: Some(4011), unit: Unit::Kilogram, ..item }
}

/// Each needs something that earlier releases lack.
fn too_new() -> Vec<Item> {
    let by_the_gram = Item { unit: Unit::Gram, price: "0.035".parse().unwrap(), three_decimals: true, ..bananas() };
    vec![
        Item { unit: Unit::Pound, ..bananas() },
        Item { unit: Unit::Metre, buy_back: true, ..bananas() },
        by_the_gram,
        Item { vat: "8.875".parse().unwrap(), ..bananas() },
        Item { tax_class: Some(TaxClassId("food".to_owned())), ..bananas() },
    ]
}

/// The item as an earlier release has it after reading its row.
fn as_read_earlier(item: &Item) -> Item {
    let earlier: EarlierItem = from_body(&to_body(item)).expect("an earlier release can read the row");
    from_body(&to_body(&earlier)).expect("an item")
}

#[test]
fn an_item_that_earlier_tills_sell_rightly_keeps_its_bytes() {
    let body = to_body(&bananas());
    let earlier: EarlierItem = from_body(&body).unwrap();
    assert_eq!((earlier.name.as_str(), &earlier.unit, earlier.open_price), ("Bananas", &EarlierUnit::Kilogram, None));
    assert_eq!(to_body(&earlier), body);
}

#[test]
fn this_release_reads_the_item_itself() {
    for item in too_new() {
        assert_eq!(from_body::<Item>(&to_body(&item)).unwrap(), item);
        let list = vec![item, bananas()];
        assert_eq!(from_body::<Vec<Item>>(&to_body(&list)).unwrap(), list);
    }
}

#[test]
fn earlier_tills_read_the_tax_rules_and_never_guess_the_rate_of_unlisted_goods() {
    let fine: VatRate = "8.875".parse().unwrap();
    let added = TaxRules { price_vat: PriceVat::Added, ..TaxRules::default() };
    let classes = Country::with_code("GB").unwrap().tax.classes.clone();
    for (rules, default_vat, device_rates) in [
        (added.clone(), "22", 0),
        (TaxRules { device_rates: vec![fine, VatRate::percent(22)], ..added.clone() }, "22", 1),
        (TaxRules { default_vat: fine, ..added.clone() }, "99.99", 0),
        (TaxRules { classes, ..added }, "99.99", 0),
    ] {
        let body = to_body(&rules);
        assert_eq!(from_body::<TaxRules>(&body).unwrap(), rules);
        let earlier: EarlierTaxRules = from_body(&body).expect("an earlier release can read the section");
        assert_eq!(earlier.price_vat, PriceVat::Added);
        assert_eq!((earlier.default_vat.0.as_str(), earlier.device_rates.len()), (default_vat, device_rates));
    }
}

/// A till with a fiscal device still has the checks of the second release.
#[test]
fn an_earlier_till_refuses_the_item_on_every_way_in() {
    TillRig::new().run(async |counter| {
        counter.open_shift("100.00").await;
        counter.put_item(&Item { deposit: Some(bananas().code), ..counter.item("MILK").await }).await;
        for item in too_new() {
            counter.put_item(&as_read_earlier(&item)).await;
            let refusal = counter.ask(scan("BANANA")).await.unwrap().unwrap_err().to_string();
            assert!(refusal.starts_with("UPDATE THIS TILL") && refusal.contains("Bananas cannot be sold"), "{refusal}");
            for way in [scan("4600000000992"), scan("4011"), sell("2", "BANANA"), sell("1", "MILK")] {
                assert_eq!(counter.refused(way).await, "vat_rate_missing");
            }
        }
        assert!(counter.view().await.lines.is_empty());
    });
}

/// The first release does not check rates, which is as if the device had this one.
#[test]
fn a_till_that_does_not_check_rates_takes_no_price_for_the_item() {
    TillRig::new().run(async |counter| {
        counter.open_shift("100.00").await;
        let item = Item { vat: VatRate::None, ..as_read_earlier(&Item { unit: Unit::Pound, ..bananas() }) };
        counter.put_item(&item).await;
        let priced = TillCommand::Sell {
            item: ItemChoice::Code(item.code.clone()),
            quantity: quantity("1"),
            price: Some(money("0.69")),
            vat: None,
        };
        assert_eq!(counter.refused(priced).await, "unknown_code");
        for kind in [ReceiptKind::Sale, ReceiptKind::Return] {
            if kind == ReceiptKind::Return {
                counter.give(TillCommand::ToggleReturn).await;
            }
            for price in ["0.00", "0.01", "0.69"] {
                let TillPrompt::Price { name, .. } = counter.asked(scan("BANANA")).await else {
                    panic!("a price is asked")
                };
                assert!(name.starts_with("UPDATE THIS TILL"), "{name}");
                assert_eq!(
                    counter.refused(TillCommand::Answer(PromptAnswer::Price(money(price)))).await,
                    "price_out_of_range"
                );
            }
        }
    });
}
