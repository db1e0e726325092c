//! Tobacco is sold at the maximum retail price in its code, whatever the catalogue says.

use domain::tender::TenderKind::Cash;
use messages::v1::catalogue::Item;
use messages::v1::settings::CashRules;
use messages::v1::till::{TillCommand, TillPrompt};

use crate::shop::{Counter, FiscalTap, TillRig, back, closed, money, park, percent, quantity, recall, scan};

const PACK_AT_185: &str = "046012345678931aBcD+7AC/UdGVz";
const PACK_AT_125_50: &str = "04601234567893Zk3=x;qAB=.dGVz";
/// Heated tobacco has no maximum price.
const PACK_WITHOUT_PRICE: &str = "04601234567893noPriceAAAAdGVz";
const CARTON_AT_1850: &str = "010460000000016921cArt0n1\u{1d}8005185000\u{1d}93dGVz";

async fn open_with_cigarettes(counter: &Counter) {
    let barcodes = vec!["4601234567893".to_owned()];
    let pack_barcodes = vec!["4600000000169 x 10".parse().expect("a pack")];
    let item = Item { barcodes, pack_barcodes, marked: true, excise: true, ..counter.item("BATT").await };
    counter.put_item(&item).await;
    counter.open_shift("1000.00").await;
}

async fn amounts(counter: &Counter) -> Vec<String> {
    counter.view().await.lines.iter().map(|line| line.amount.to_string()).collect()
}

#[test]
fn packs_of_one_item_cost_what_their_codes_say() {
    let shop = TillRig::new();
    shop.run(async |counter| {
        open_with_cigarettes(counter).await;
        let checked = counter.give(TillCommand::CheckPrice { data: PACK_AT_185.to_owned() }).await;
        assert_eq!(checked.item.expect("an item").price, money("185.00"));
        counter.scan(&format!("]d1{PACK_AT_185}")).await;
        assert!(matches!(counter.asked(scan("4601234567893")).await, TillPrompt::Mark { .. }));
        counter.scan(PACK_AT_125_50).await;
        counter.scan(PACK_WITHOUT_PRICE).await;
        assert_eq!(counter.refused(scan(PACK_AT_185)).await, "mark_twice");
        assert_eq!(amounts(counter).await, ["185.00", "125.50", "199.00"]);
        closed(counter.cash("509.50").await);
        assert_eq!(shop.fiscal_receipts()[0].total, money("509.50"));
        assert_eq!(counter.refused(scan(PACK_AT_185)).await, "mark_sold");
    });
}

#[test]
fn nothing_lowers_the_price_not_even_parking_or_rounding() {
    let shop = TillRig::new();
    shop.set(&CashRules { round_to: money("10.00"), ..CashRules::default() });
    shop.run(async |counter| {
        open_with_cigarettes(counter).await;
        counter.scan(PACK_AT_185).await;
        counter.sell("1", "COFFEE").await;
        counter.give(park()).await;
        assert_eq!(counter.give(recall()).await.notes, [""; 0]);
        assert_eq!(counter.refused(percent(Some(1), 500)).await, "not_discountable");
        let cheaper = TillCommand::ChangePrice { line: 1, price: money("100.00"), reason: String::new() };
        assert_eq!(counter.refused(cheaper).await, "fixed_sum");
        counter.give(percent(None, 1_000)).await;
        assert_eq!(amounts(counter).await, ["185.00", "314.10"]);
        let sale = closed(counter.cash("500.00").await);
        assert_eq!((sale.lines[0].amount, sale.total), (money("185.00"), money("490.00")));
    });
}

#[test]
fn a_carton_is_ten_packs_in_stock_and_one_piece_to_the_tax_office() {
    let shop = TillRig::new();
    shop.run(async |counter| {
        open_with_cigarettes(counter).await;
        counter.asked(scan("4601234567893")).await;
        assert_eq!(counter.refused(scan(CARTON_AT_1850)).await, "not_the_mark");
        counter.give(TillCommand::Decline).await;
        let two = TillCommand::Scan { data: CARTON_AT_1850.to_owned(), quantity: Some(quantity("2")) };
        assert_eq!(counter.refused(two).await, "one_unit");

        counter.scan(CARTON_AT_1850).await;
        counter.give(park()).await;
        counter.give(recall()).await;
        let sale = closed(counter.cash("1850.00").await);
        assert_eq!((sale.lines[0].quantity, sale.lines[0].unit_price.rounded()), (quantity("10"), money("185.00")));
        let reported = &shop.fiscal_receipts()[0].lines[0];
        assert_eq!((reported.quantity, reported.price), (quantity("1"), money("1850.00")));

        assert_eq!(counter.refused(back(sale.uid, &[(1, "3")], Cash)).await, "whole_unit");
        let picked = counter.give(TillCommand::PickReturn { of: sale.uid, data: CARTON_AT_1850.to_owned() }).await;
        assert_eq!(picked.picked.expect("a line")[0].quantity, quantity("10"));
        assert_eq!(closed(counter.give(back(sale.uid, &[], Cash)).await).total, money("1850.00"));
    });
}

#[test]
fn the_device_gets_the_whole_code_after_parking_and_in_a_return() {
    let tap = FiscalTap::default();
    let mut shop = TillRig::new();
    shop.tap = Some(tap.clone());
    shop.run(async |counter| {
        open_with_cigarettes(counter).await;
        counter.scan(PACK_AT_185).await;
        counter.give(park()).await;
    });
    shop.run(async |counter| {
        tap.take();
        counter.give(recall()).await;
        let sale = closed(counter.cash("185.00").await);
        assert!(tap.take().contains(PACK_AT_185));
        closed(counter.give(back(sale.uid, &[], Cash)).await);
        assert!(tap.take().contains(PACK_AT_185));
    });
}

#[test]
fn a_pack_comes_back_once_for_each_sale() {
    TillRig::new().run(async |counter| {
        open_with_cigarettes(counter).await;
        counter.scan(PACK_AT_185).await;
        let sale = closed(counter.cash("185.00").await);
        counter.give(TillCommand::ToggleReturn).await;
        counter.scan(PACK_AT_185).await;
        closed(counter.cash("185.00").await);

        assert_eq!(counter.refused(back(sale.uid, &[], Cash)).await, "mark_returned");
        counter.give(TillCommand::ToggleReturn).await;
        assert_eq!(counter.refused(scan(PACK_AT_185)).await, "mark_returned");
        counter.give(TillCommand::ToggleReturn).await;

        counter.scan(&format!("\u{1d}{PACK_AT_185}")).await;
        let again = closed(counter.cash("185.00").await);
        closed(counter.give(back(again.uid, &[], Cash)).await);
        assert_eq!(counter.refused(scan("046012345678931AbCd+7ac/uDgvZ")).await, "unknown_code", "Caps Lock");
    });
}
