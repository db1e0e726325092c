//! Marked goods by weight are sold once, and a keg's code is sold with every glass.

use domain::quantity::Unit;
use domain::tender::TenderKind::Cash;
use messages::v1::catalogue::Item;
use messages::v1::till::{PromptAnswer, TillCommand, TillPrompt};

use crate::shop::{Counter, TillRig, back, closed, money, park, quantity, recall, scan, sell};

const CHEESE: &str = "0104607004890680215jcmHz\u{1d}938p9E\u{1d}3103000353";
const KEG: &str = "010460000000009121keg0001\u{1d}93abcd";

/// These tests are about the receipt, so no fiscal device has a say.
fn shop() -> TillRig {
    let mut shop = TillRig::new();
    shop.has_fiscal_device = false;
    shop
}

async fn pour(counter: &Counter, litres: &str) {
    counter.give(TillCommand::Scan { data: KEG.to_owned(), quantity: Some(quantity(litres)) }).await;
}

#[test]
fn cheese_weighs_what_its_code_says_and_is_sold_once() {
    shop().run(async |counter| {
        let barcodes = vec!["4607004890680".to_owned()];
        counter.put_item(&Item { marked: true, barcodes, ..counter.item("CHEESE").await }).await;
        counter.open_shift("0.00").await;
        // The shop's own label gives the weight, and the till asks for the code.
        assert!(matches!(counter.asked(sell("0.353", "CHEESE")).await, TillPrompt::Mark { .. }));
        counter.scan(CHEESE).await;
        assert_eq!(counter.refused(scan(CHEESE)).await, "mark_twice");
        let sale = closed(counter.cash("300.00").await);
        assert_eq!(counter.refused(scan(CHEESE)).await, "mark_sold");
        assert_eq!(counter.refused(back(sale.uid, &[(1, "0.1")], Cash)).await, "whole_unit");
        counter.give(back(sale.uid, &[], Cash)).await;

        counter.scan(CHEESE).await;
        let line = &counter.view().await.lines[0];
        assert_eq!((line.quantity, line.amount), (quantity("0.353"), money("264.40")));
        assert_eq!(line.mark.as_deref(), Some("0104607004890680215jcmHz"));
    });
}

#[test]
fn a_keg_is_sold_by_the_glass() {
    shop().run(async |counter| {
        let beer = counter.item("BEER").await;
        counter.put_item(&Item { marked: true, unit: Unit::Litre, min_age: None, ..beer }).await;
        counter.open_shift("0.00").await;
        assert!(matches!(counter.asked(scan(KEG)).await, TillPrompt::Quantity { unit: Unit::Litre, .. }));
        counter.answer(PromptAnswer::Quantity(quantity("1.5"))).await;
        pour(counter, "0.5").await;
        counter.give(park()).await;
        assert_eq!(counter.give(recall()).await.notes, [""; 0]);
        let sale = closed(counter.cash("198.00").await);
        for line in &sale.lines {
            // No node may take the keg for sold.
            assert_eq!(line.mark, None);
            assert_eq!(line.fiscal.kept_mark.as_ref().expect("a code").code, KEG);
        }

        let returned = closed(counter.give(back(sale.uid, &[(1, "0.5")], Cash)).await);
        assert_eq!(returned.lines[0].fiscal.kept_mark.as_ref().expect("a code").code, KEG);
        pour(counter, "1").await;
        assert_eq!(counter.view().await.total, money("99.00"));
    });
}
