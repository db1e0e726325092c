//! Deliveries beside their orders: three quantities, prices that rose, and the rest.

use chrono::TimeDelta;
use domain::stock::document::{StockDocument, StockDocumentKind};
use reqwest::Method;
use sandbox::books::document;
use sandbox::in_system;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::Visitor;
use serde_json::json;

use crate::stock::drafts::{DraftForm, cells, send_document};

#[test]
fn ordered_invoiced_and_received_stand_side_by_side_and_risen_prices_are_marked() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let yesterday = at("09:00") - TimeDelta::days(1);
        enter(
            &stock,
            document(StockDocumentKind::Delivery, "S1", yesterday, &[("BAG", 1, "0.333"), ("PASTE", 1, "4.00")]),
        )
        .await;
        let ordered = [("MILK", 10, "5.00"), ("BREAD", 6, "2.00"), ("BAG", 4, "0.333")];
        let order = enter(&stock, document(StockDocumentKind::Order, "S1", at("09:00"), &ordered)).await.id;
        let lines = json!([
            { "item": "MILK", "quantity": "6", "expected": "7", "price": "6.50" },
            { "item": "BAG", "quantity": "1", "expected": "1", "price": "0.333" },
            { "item": "BAG", "quantity": "3", "expected": "3", "price": "0.333" },
            { "item": "PASTE", "quantity": "5", "expected": "5", "price": "4.10" },
        ]);
        let delivery = json!({ "kind": "delivery", "store": "S1", "party": "1", "basis": order, "lines": lines });
        let id = send_document(&admin, delivery).await;

        let address = format!("/stock/document?id={id}");
        let columns = ["item", "ordered", "expected", "received", "price_before"];
        let differing = ["MILK 10 7 6 5.00", "PASTE 0 5 5 4.00", "BREAD 6 0 0 "];
        for is_posted in [false, true] {
            assert_eq!(cells(&admin, &address, &columns).await[1..3], ["BAG 1 1 1 ", "BAG 3 3 3 "]);
            assert_eq!(cells(&admin, &format!("{address}&view=differences"), &columns).await, differing);
            for view in ["", "paper", "differences"] {
                let page = admin.page(&format!("{address}&view={view}")).await;
                for text in ["Ordered<", "Invoiced<", "Received<", "Bread", "5.00 on the order", "4.00 last time"] {
                    assert!(page.contains(text), "{view}: {text}: {page}");
                }
            }
            if !is_posted {
                DraftForm::open(&admin, id).await.press(&admin, "post").await.expect("posted");
            }
        }

        // Of 20 ordered and 5 more that were invoiced, 15 came.
        let report = "/stock/reports?report=suppliers&from=2026-06-01";
        let columns = ["ordered", "expected", "received", "missing", "differing", "fill_percent"];
        assert_eq!(cells(&admin, report, &columns).await, ["20 16 15 1 1 60"]);
        let columns = ["item", "quantity", "accepted", "rest"];
        let rest = ["MILK 10 6 4", "BREAD 6 0 6", "BAG 4 4 0"];
        assert_eq!(cells(&admin, &format!("/stock/document?id={order}"), &columns).await, rest);
        shop.close().await;
    });
}

/// Returns what is coming of milk and what is proposed.
async fn milk(admin: &Visitor) -> String {
    cells(admin, "/stock/orders?store=S1", &["coming", "order"]).await.concat()
}

#[test]
#[ignore = "slow"]
fn the_rest_of_an_order_follows_or_is_closed() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        admin.submit("/stock/item?item=MILK&store=S1", &[("do", "terms"), ("least", "101")]).await;
        let order =
            enter(&stock, document(StockDocumentKind::Order, "S1", at("09:00"), &[("MILK", 100, "5.00")])).await.id;
        let receive = async |quantity: &str, damaged: &str, day: &str, button: &str| {
            let id = stock.receive("test", order).await.expect("a draft").id;
            let line = [("quantity", quantity), ("expected", quantity), ("damaged", damaged)];
            let form = DraftForm::open(&admin, id).await.with("at", &format!("{day}T08:00")).row(0, &line);
            form.press(&admin, button).await.expect("posted");
            id
        };
        let fill = async |period: &str| {
            cells(&admin, &format!("/stock/reports?report=suppliers&{period}"), &["ordered", "fill_percent"]).await
        };

        // Damaged goods go back, so the supplier still owes them.
        receive("52", "2", "2026-05-31", "post").await;
        assert_eq!(milk(&admin).await, "50 1");
        let second = receive("30", "", "2026-06-01", "post_and_close").await;
        assert_eq!(milk(&admin).await, "0 21");
        assert_eq!(cells(&admin, &format!("/stock/document?id={second}"), &["ordered"]).await, ["50"]);
        assert_eq!(fill("from=2026-05-01&to=2026-05-31").await, ["100 50"]);
        assert_eq!(fill("from=2026-05-01&to=2026-06-01").await, ["100 80"]);

        // A correction leaves the order closed, and a reversal takes the closing back.
        let correction = stock.correct("test", second).await.expect("a draft").id;
        DraftForm::open(&admin, correction)
            .await
            .row(0, &[("price", "4.90")])
            .press(&admin, "post")
            .await
            .expect("posted");
        assert_eq!(milk(&admin).await, "0 21");
        stock.reverse("test", correction).await.expect("reversed");
        assert_eq!(milk(&admin).await, "50 1");

        let address = format!("/stock/document?id={order}");
        for (button, expected) in [("close_rest", "0 51"), ("await_rest", "50 1")] {
            assert!(admin.page(&address).await.contains(&format!("value=\"{button}\"")));
            admin.submit(&address, &[("do", button)]).await;
            assert_eq!(milk(&admin).await, expected);
        }
        receive("50", "", "2026-06-01", "post").await;
        assert_eq!(fill("from=2026-05-01&to=2026-06-01").await, ["100 100"]);
        assert_eq!(cells(&admin, "/stock/documents?state=open", &["number"]).await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn the_rest_of_an_order_follows_a_programs_delivery_until_it_is_closed() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        admin.submit("/stock/item?item=MILK&store=S1", &[("do", "terms"), ("least", "101")]).await;
        let order = document(StockDocumentKind::Order, "S1", at("09:00"), &[("MILK", 100, "5.00")]);
        stock.add_warehouse("W").await.expect("a warehouse");
        let foreign = enter(&stock, StockDocument { store: "W".to_owned(), ..order.clone() }).await.id;
        let order = enter(&stock, order).await.id;
        let lines = json!([{ "item": "MILK", "quantity": "40", "price": "5.00" }]);
        let delivery = json!({ "kind": "delivery", "store": "S1", "party": "1", "basis": order, "state": "posted", "lines": lines });
        let first = send_document(&admin, delivery.clone()).await;
        assert_eq!(milk(&admin).await, "60 1");

        let store = shop.store.clone();
        let local = Visitor::admin_of(shop.chain(), &store).await;
        let decide = async |order: i64, rest: &str| {
            local
                .try_send_json(Method::POST, "/api/v1/stock/orders/rest", &json!({ "order": order, "rest": rest }))
                .await
        };
        let answer = decide(order, "follows").await.expect("decided");
        assert_eq!(answer, json!({ "rest": "follows", "lines": [{ "item": "MILK", "quantity": "60" }] }));
        send_document(&admin, delivery).await;
        assert_eq!(milk(&admin).await, "20 1");
        decide(order, "closed").await.expect("decided");
        assert_eq!(milk(&admin).await, "0 21");
        for (id, rest, why) in
            [(first, "closed", "not a posted order"), (order, "soon", "soon"), (foreign, "closed", "404")]
        {
            let refused = decide(id, rest).await.expect_err(why).to_string();
            assert!(refused.contains(why), "{refused}");
        }
        shop.close().await;
    });
}

#[test]
fn a_first_day_is_not_scaled_up_to_a_week_and_a_transfer_is_no_sale() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        stock.add_warehouse("W1").await.expect("a store");
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("08:00"), &[("MILK", 30, "10.00")])).await;
        let transfer = document(StockDocumentKind::Transfer, "S1", at("09:00"), &[("MILK", 24, "")]);
        enter(&stock, StockDocument { party: "W1".to_owned(), ..transfer }).await;
        crate::stock::scenarios::sell(&mut shop, "10:00", "MILK", 5, "1000.00").await;

        // Nine days at 29 a week need 37.3, and one piece is left.
        assert_eq!(cells(&admin, "/stock/orders?store=S1", &["per_week", "order"]).await, ["5 37"]);
        shop.close().await;
    });
}

#[test]
fn a_reversed_delivery_takes_its_price_along() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let delivery = |time, price| document(StockDocumentKind::Delivery, "S1", at(time), &[("MILK", 10, price)]);
        enter(&stock, delivery("08:00", "5.00")).await;
        let mistyped = enter(&stock, delivery("08:30", "50.00")).await;
        stock.reverse("test", mistyped.id).await.expect("reversed");
        let id = stock.save("test", StockDocument::new(StockDocumentKind::Delivery, "S1")).await.expect("a draft").id;
        DraftForm::open(&admin, id)
            .await
            .with("supplier", "1")
            .with("add", "MILK")
            .press(&admin, "save")
            .await
            .unwrap();
        assert_eq!(cells(&admin, &format!("/stock/document?id={id}"), &["item", "price"]).await, ["MILK 5.00"]);
        assert!(admin.page(&format!("/stock/document?id={id}")).await.contains("5.50"), "the check has the item's VAT");
        shop.close().await;
    });
}
