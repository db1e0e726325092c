//! Freight and duty. The numbers of the first two tests are those of Odoo's and ERPNext's own tests of landed costs.

use domain::money::Money;
use domain::stock::document::{LandedCharge, SpreadRule, StockDocument, StockDocumentKind};
use domain::vat::VatRate;
use sandbox::books::{Books, all_day_sums, document};
use sandbox::in_system;
use sandbox::management::between;
use sandbox::stock_room::{at, enter, open};
use stock::suppliers::Supplier;

use crate::stock::costs::{day, refusal, with_books};
use crate::stock::drafts::{DraftForm, cells};

#[derive(Clone, Copy)]
enum Step {
    /// These many pieces come at this price.
    In(i64, &'static str),
    Out(i64),
    /// This sum is added to the first delivery.
    Freight(&'static str),
}

fn landed_cost(delivery: &StockDocument, on: i64, amount: &str, spread: SpreadRule) -> StockDocument {
    let charge = LandedCharge { amount: amount.parse().expect("an amount"), vat: None, spread };
    let draft = document(StockDocumentKind::LandedCost, &delivery.store, day(on), &[]);
    StockDocument { basis: delivery.id, charge: Some(charge), ..draft }
}

/// Takes a step each day, in a warehouse of its own. Returns what is held after each.
async fn play(books: &Books, store: &str, steps: &[Step]) -> Vec<[i64; 3]> {
    books.stock.add_warehouse(store).await.expect("a warehouse");
    let mut first = None;
    let mut held = Vec::new();
    for (step, on) in steps.iter().zip(1..) {
        let next = match *step {
            Step::In(count, price) => document(StockDocumentKind::Delivery, store, day(on), &[("A", count, price)]),
            Step::Out(count) => document(StockDocumentKind::WriteOff, store, day(on), &[("A", count, "")]),
            Step::Freight(amount) => landed_cost(first.as_ref().expect("a delivery"), on, amount, SpreadRule::Equally),
        };
        let posted = books.enter(next).await;
        if posted.kind == StockDocumentKind::Delivery {
            first.get_or_insert(posted);
        }
        held.push(books.held(store, "A").await);
    }
    held
}

#[test]
fn stock_is_worth_what_odoo_says_after_freight() {
    use Step::{Freight, In, Out};
    // Each ends with the quantity in thousandths, and the value by the average and by FIFO.
    let cases: [(&[Step], [i64; 3]); 6] = [
        (&[In(10, "10"), Freight("50")], [10_000, 15_000, 15_000]),
        (&[In(10, "10"), In(10, "20"), Freight("100"), Out(1)], [19_000, 38_000, 38_000]),
        (&[Out(2), In(10, "15"), Freight("100")], [8_000, 20_000, 20_000]),
        (&[In(10, "10"), Out(10), Freight("100")], [0, 0, 0]),
        // Odoo's average is 375.00 here: it charges the piece that has left with its delivery's freight alone.
        (&[In(10, "10"), In(10, "20"), Out(1), Freight("100")], [19_000, 38_000, 38_000]),
        (&[In(15, "10"), Out(10), Freight("60")], [5_000, 7_000, 7_000]),
    ];
    with_books(async |books| {
        for (index, (steps, expected)) in cases.into_iter().enumerate() {
            assert_eq!(play(books, &format!("W{index}"), steps).await.last(), Some(&expected), "case {index}");
        }

        // Three pieces leave one by one, and no penny stays behind.
        let roundings =
            [("20", "40", [3333, 3334, 3333]), ("20", "38", [3267, 3267, 3266]), ("1", "1.85", [162, 162, 161])];
        for (index, (price, freight, expected)) in roundings.into_iter().enumerate() {
            let held =
                play(books, &format!("R{index}"), &[In(3, price), Freight(freight), Out(1), Out(1), Out(1)]).await;
            for method in [1, 2] {
                let costs = Vec::from_iter(held[1..].windows(2).map(|pair| pair[0][method] - pair[1][method]));
                assert_eq!(costs, expected, "{freight}");
            }
        }
    });
}

#[test]
fn a_charge_is_spread_as_odoo_and_erpnext_spread_it() {
    use SpreadRule::{ByQuantity, ByValue, Equally};
    type Case<'a> = (&'a [(&'a str, i64, &'a str)], &'a str, SpreadRule, &'a [&'a str]);
    let cases: [Case; 7] = [
        (&[("A", 5, "1"), ("B", 10, "1")], "10", Equally, &["5.00", "5.00"]),
        (&[("A", 5, "1"), ("B", 10, "7")], "150", ByQuantity, &["50.00", "100.00"]),
        (&[("A", 1, "120"), ("B", 1, "200"), ("C", 1, "0")], "80", ByValue, &["30.00", "50.00", "0.00"]),
        (&[("A", 5, "50"), ("B", 5, "50")], "50", ByValue, &["25.00", "25.00"]),
        (&[("A", 500, "80"), ("A", 100, "80")], "50", ByValue, &["50.00"]),
        // Goods that cost nothing carry their freight by quantity.
        (&[("A", 1, "0"), ("B", 3, "0")], "80", ByValue, &["20.00", "60.00"]),
        (&[("A", 1, "1"), ("B", 1, "1"), ("C", 1, "1")], "0.02", ByValue, &["0.01", "0.01", "0.00"]),
    ];
    with_books(async |books| {
        let value = async || books.rows::<i64>("SELECT CAST(SUM(fifo) AS BIGINT) FROM stock_balance").await[0];
        for (lines, amount, rule, expected) in cases {
            let delivery = books.enter(document(StockDocumentKind::Delivery, "S1", day(1), lines)).await;
            let before = value().await;
            let posted = books.enter(landed_cost(&delivery, 2, amount, rule)).await;
            assert_eq!(Vec::from_iter(posted.lines.iter().map(|line| line.amount().to_string())), expected);
            assert_eq!(Money::from_minor(value().await - before), posted.amount());
        }
    });
}

#[test]
fn freight_follows_transferred_goods_holds_its_delivery_and_leaves_when_it_is_reversed() {
    with_books(async |books| {
        books.stock.add_warehouse("W").await.expect("a warehouse");
        let delivery = books.enter(document(StockDocumentKind::Delivery, "S1", day(1), &[("A", 10, "10.00")])).await;
        let transfer = document(StockDocumentKind::Transfer, "S1", day(2), &[("A", 4, "")]);
        let sent = books.enter(StockDocument { party: "W".to_owned(), ..transfer }).await;
        books.enter(books.stock.receive("test", sent.id).await.expect("a draft")).await;

        let mut other_goods = landed_cost(&delivery, 3, "50", SpreadRule::ByValue);
        other_goods.lines = document(StockDocumentKind::LandedCost, "S1", day(3), &[("B", 1, "")]).lines;
        assert!(refusal(books, other_goods).await.contains("“B”"));

        let freight = books.enter(landed_cost(&delivery, 3, "50", SpreadRule::ByValue)).await;
        assert_eq!(books.held("S1", "A").await, [6_000, 9_000, 9_000]);
        assert_eq!(books.held("W", "A").await, [4_000, 6_000, 6_000]);
        books.stock.reverse("test", delivery.id).await.expect_err("its freight is posted");

        books.stock.reverse("test", freight.id).await.expect("reversed");
        assert_eq!(books.held("S1", "A").await, [6_000, 6_000, 6_000]);
        assert_eq!(books.held("W", "A").await, [4_000, 4_000, 4_000]);
    });
}

#[test]
fn freight_for_a_closed_month_changes_nothing_in_that_month() {
    with_books(async |books| {
        let delivery = books.enter(document(StockDocumentKind::Delivery, "S1", day(1), &[("A", 10, "10.00")])).await;
        books.enter(document(StockDocumentKind::WriteOff, "S1", day(2), &[("A", 4, "")])).await;
        books.stock.close("test", day(5).date_naive()).await.expect("closed");
        let closed = format!(
            "SELECT kind, average, fifo FROM {} WHERE day <= '{}' ORDER BY 1",
            all_day_sums(),
            day(5).date_naive()
        );
        let before: Vec<(String, i64, i64)> = books.rows(&closed).await;

        let charge = LandedCharge {
            amount: Money::from_minor(5_000),
            vat: Some(VatRate::percent(20)),
            spread: SpreadRule::ByValue,
        };
        let freight = StockDocument { charge: Some(charge), ..landed_cost(&delivery, 10, "0", SpreadRule::ByValue) };
        assert_eq!(books.enter(freight).await.gross_amount().to_string(), "60.00");
        assert_eq!(books.rows::<(String, i64, i64)>(&closed).await, before);
        assert_eq!(books.held("S1", "A").await, [6_000, 9_000, 9_000]);
    });
}

#[test]
fn a_carrier_is_owed_the_freight_that_is_added_on_the_page_of_a_delivery() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let carrier = Supplier { name: "Carrier".to_owned(), ..Supplier::default() };
        let carrier = stock.put_supplier(carrier).await.expect("a supplier");
        let lines = [("MILK", 10, "10.00"), ("PASTE", 10, "30.00")];
        let delivery = enter(&stock, document(StockDocumentKind::Delivery, "S1", at("08:00"), &lines)).await;
        admin.submit(&format!("/stock/document?id={}", delivery.id), &[("do", "charge")]).await;

        let draft = stock.charge("test", delivery.id).await.expect("the same draft").id;
        assert_eq!(draft, delivery.id + 1);
        let unnamed = DraftForm::open(&admin, draft).await.with("charge", "50").press(&admin, "post").await;
        assert!(unnamed.expect_err("nobody is owed it").contains("Supplier:"));
        // The rate is that of the toothpaste, and its sum is rounded once: two lines would have 0.04 and 0.12.
        DraftForm::open(&admin, draft).await.with("charge", "0.75").press(&admin, "save").await.expect("saved");
        assert!(admin.page(&format!("/stock/document?id={draft}")).await.contains("0.92"));
        let form = DraftForm::open(&admin, draft).await.with("supplier", &carrier).with("charge", "50");
        form.with("charge_vat", "20").press(&admin, "post").await.expect("posted");
        let next = stock.charge("test", delivery.id).await.expect("another draft").id;
        let page = admin.page(&format!("/stock/document?id={next}")).await;
        assert!(between(&page, "name=\"charge_vat\"", ">").contains("value=\"20\""), "{page}");

        let shares = cells(&admin, &format!("/stock/document?id={draft}"), &["item", "amount"]).await;
        assert_eq!(shares, ["MILK 12.50", "PASTE 37.50"]);
        let owed = cells(&admin, "/stock/debts?", &["supplier", "owed"]).await;
        assert_eq!(owed, ["Carrier 60.00", "Dairy & <Sons> 476.00"]);
        shop.close().await;
    });
}
