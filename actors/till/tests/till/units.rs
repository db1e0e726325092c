//! Goods by the gram, pound, ounce, litre and metre: typed, weighed, scanned and returned.

use domain::ids::ItemCode;
use domain::quantity::Unit;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use messages::v1::catalogue::Item;
use messages::v1::till::{PromptAnswer, TillCommand, TillPrompt};

use crate::shop::{Counter, TillRig, back, closed, money, quantity, scan};

const GTIN: &str = "94601234567896";

fn goods(unit: Unit, price: &str) -> Item {
    let item = Item::new(ItemCode("GOODS".to_owned()), "Goods".to_owned(), money(price), VatRate::None);
    Item { unit, plu: Some(4011), barcodes: vec![GTIN.to_owned()], ..item }
}

fn weigh(tare: Option<&str>) -> TillCommand {
    TillCommand::Weigh { data: "GOODS".to_owned(), tare: tare.map(quantity) }
}

/// As "1.5 m = 3.00".
async fn last_line(counter: &Counter) -> String {
    let line = counter.view().await.lines.pop().expect("a line");
    format!("{} {} = {}", line.quantity, line.unit, line.amount)
}

#[test]
fn cable_is_cut_by_the_metre_and_comes_back_by_the_metre() {
    let shop = TillRig::new();
    shop.run(async |counter| {
        counter.open_shift("100.00").await;
        counter.put_item(&goods(Unit::Metre, "2.00")).await;
        assert_eq!(counter.refused(weigh(None)).await, "not_weighed");
        assert_eq!(
            counter.asked(scan("GOODS")).await,
            TillPrompt::Quantity { name: "Goods".to_owned(), unit: Unit::Metre }
        );
        counter.answer(PromptAnswer::Quantity(quantity("1.5"))).await;
        assert_eq!(last_line(counter).await, "1.5 m = 3.00");
        let sale = closed(counter.cash("3.00").await);
        let refund = closed(counter.give(back(sale.uid, &[(1, "0.25")], TenderKind::Cash)).await);
        assert_eq!((refund.lines[0].unit, refund.total), (Unit::Metre, money("0.50")));
    });
    let measures: Vec<u8> = shop.fiscal_receipts().iter().map(|receipt| receipt.lines[0].measure).collect();
    assert_eq!(measures, [22, 22], "the metre of fiscal tag 2108");
}

#[test]
fn a_scale_in_either_unit_weighs_goods_in_every_unit_of_weight() {
    let shop = TillRig::new();
    shop.run(async |counter| {
        counter.open_shift("0.00").await;
        shop.scale.put(quantity("1.25"));
        for (is_in_pounds, unit, price, expected) in [
            (true, Unit::Pound, "0.69", "1.25 lb = 0.86"),
            (true, Unit::Ounce, "0.50", "20 oz = 10.00"),
            (true, Unit::Kilogram, "10.00", "0.567 kg = 5.67"),
            (false, Unit::Pound, "0.69", "2.756 lb = 1.90"),
            (false, Unit::Gram, "0.02", "1250 g = 25.00"),
        ] {
            shop.scale.use_pounds(is_in_pounds);
            counter.put_item(&goods(unit, price)).await;
            counter.give(weigh(None)).await;
            assert_eq!(last_line(counter).await, expected);
        }
        // Both tares are in the item's unit, here pounds, although the scale is in kilograms.
        counter.put_item(&Item { tare: Some(quantity("0.05")), ..goods(Unit::Pound, "0.69") }).await;
        counter.give(weigh(Some("0.206"))).await;
        assert_eq!(last_line(counter).await, "2.5 lb = 1.73");
    });
}

#[test]
fn labels_state_their_measures_in_units_of_their_own() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        let gs1 = |elements: &str| format!("]C101{GTIN}{elements}");
        let in_store = || "2204011012504".to_owned();
        for (unit, code, expected) in [
            (Unit::Pound, gs1("3202000127"), "1.27 lb = 1.27"),
            (Unit::Kilogram, gs1("3202000127"), "0.576 kg = 0.58"),
            (Unit::Pound, gs1("3103000576"), "1.27 lb = 1.27"),
            (Unit::Ounce, gs1("31030005763202000127"), "20.32 oz = 20.32"),
            (Unit::Metre, gs1("3112000150"), "1.5 m = 1.50"),
            (Unit::Litre, gs1("3153000750"), "0.75 l = 0.75"),
            (Unit::Pound, in_store(), "1.25 lb = 1.25"),
            (Unit::Ounce, in_store(), "20 oz = 20.00"),
            (Unit::Gram, in_store(), "1250 g = 1250.00"),
        ] {
            counter.put_item(&goods(unit, "1.00")).await;
            counter.scan(&code).await;
            assert_eq!(last_line(counter).await, expected, "{code}");
        }
        // Neither a weight nor a count says how many litres there are.
        counter.put_item(&goods(Unit::Litre, "1.00")).await;
        for code in [gs1("3103000576"), gs1("3012")] {
            assert_eq!(counter.asked(scan(&code)).await.code(), "asks_quantity");
        }
    });
}
