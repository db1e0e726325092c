//! Orders on the head office's pages.

use sandbox::in_system;
use sandbox::management::{between, status, user};
use serde_json::json;
use web::rights::Role;

use super::{ORDERS, place, stocked_shop, text};

const NEW: &str = "/customer-orders/new";

fn form<'a>(action: &'a str, name: &'a str, rows: &[[&'a str; 3]]) -> Vec<(&'a str, &'a str)> {
    let mut form = vec![("do", action), ("form_id", "1"), ("kind", "order"), ("name", name)];
    for [item, quantity, price] in rows {
        form.extend([("lines.item", *item), ("lines.quantity", quantity), ("lines.price", price)]);
    }
    form
}

#[test]
fn an_order_is_placed_once_changed_paid_by_transfer_and_collected_at_a_till() {
    in_system(async {
        let (mut shop, _, admin) = stocked_shop().await;
        let first = form("place", "Анна <b>Ли</b>", &[["COFFEE", "7", ""], ["APPLE", "0.5", "100"], ["", "", ""]]);
        admin.submit(NEW, &first).await;
        admin.submit(NEW, &first).await;
        let page = admin.page("/customer-orders/1001").await;
        assert!(page.contains("Order 1001") && page.contains("The store lacks 2"), "{page}");
        assert!(!page.contains("<b>Ли"));
        let orders = admin.json(ORDERS).await;
        assert_eq!(
            (orders["orders"].as_array().map(Vec::len), text(&orders["orders"][0], "total")),
            (Some(1), "2493.00")
        );
        for found in ["/customer-orders?find=анна", "/search?find=1001"] {
            assert!(admin.page(found).await.contains(text(&orders["orders"][0], "id")), "{found}");
        }

        let at = format!("/customer-orders/{}", text(&orders["orders"][0], "id"));
        let transfer = [("do", "deposit"), ("form_id", "2"), ("amount", "500"), ("reference", "Bank 77")];
        admin.submit(&at, &transfer).await;
        admin.submit(&at, &transfer).await;
        shop.run(
            r#"{"do":"collect","order":"1001","goods":"scanned"}
{"do":"sell","code":"COFFEE","quantity":"2","expect":{"due":"198.00"}}
{"do":"pay","tender":"cash","amount":"100.00"}"#,
        )
        .await;
        let change = |revision, rows| [form("change", "Анна", rows), vec![("revision", revision)]].concat();
        let held = admin.post(&at, &change("1", &[["COFFEE", "3", ""]])).await.expect_err("a till holds it");
        assert!(held.contains("S1/1-1") && held.contains("Free the order"), "{held}");
        shop.run(r#"{"do":"pay","tender":"cash","amount":"98.00"}"#).await;

        let too_few = admin.post(&at, &change("1", &[["COFFEE", "1", ""]])).await.expect_err("two are gone");
        assert!(too_few.contains("were handed over"), "{too_few}");
        admin.submit(&at, &change("1", &[["COFFEE", "3", "349.00"], ["BREAD", "", ""]])).await;
        let stale = admin.post(&at, &change("1", &[["COFFEE", "4", ""]])).await.expect_err("it has changed");
        assert!(stale.contains("has changed the order meanwhile"), "{stale}");
        shop.run(
            r#"{"do":"collect","order":"1001","expect":{"due":"394.50"}}
{"do":"pay","tender":"card","amount":"394.50"}"#,
        )
        .await;
        assert!(admin.page("/customer-orders?stage=ended").await.contains("Collected"));
        let log = admin.json("/api/v1/changes?area=orders").await;
        let actions = Vec::from_iter(log["changes"].as_array().expect("a list").iter().map(|it| text(it, "action")));
        assert_eq!(actions, ["changed", "deposit_entered", "added"]);
        shop.close().await;
    });
}

#[test]
fn a_wrong_order_is_refused_with_its_cause_and_a_store_sees_only_its_own() {
    in_system(async {
        let (mut shop, _, admin) = stocked_shop().await;
        for (name, row, cause) in [
            ("", ["MILK", "1", ""], "Name: it is empty"),
            ("Ann", ["", "", ""], "Items: it is empty"),
            ("Ann", ["MLIK", "1", ""], "Line 1, Item: no item has the code"),
            ("Ann", ["MILK", "1.5", ""], "is not a whole number"),
            ("Ann", ["MILK", "-1", ""], "Line 1, Quantity"),
            ("Ann", ["MILK", "99999999999999", ""], "Line 1, Quantity"),
            ("Ann", ["MILK", "1", "-5"], "Line 1, Price"),
            ("Ann", ["MILK", "9999", "999999999"], "Line 1"),
            ("Ann", ["FLOWER", "1", ""], "Line 1, Price: it is empty"),
            ("A\0", ["MILK\0", "1", ""], "Line 1, Item"),
        ] {
            let page = admin.post(NEW, &form("place", name, &[row])).await.expect_err(cause);
            assert!(page.contains(cause), "{cause}: {}", between(&page, "role=\"alert\">", "</"));
        }

        let order = place(&admin, json!([{ "item": "MILK", "quantity": "1" }])).await;
        let at = format!("/customer-orders/{}", text(&order, "id"));
        let other = user(&mut shop, "olga", Role::StoreAdmin, &["S2"]).await;
        assert_eq!(status(&other, &at).await, 404);
        assert_eq!(other.json(ORDERS).await["orders"], json!([]));
        assert!(other.post(&at, &[("do", "cancel")]).await.is_err());
        assert!(
            other
                .post(NEW, &[form("place", "Ann", &[["MILK", "1", ""]]), vec![("store", "S1")]].concat())
                .await
                .is_err()
        );
        let analyst = user(&mut shop, "ann", Role::HqAnalyst, &[]).await;
        assert!(!analyst.page(&at).await.contains("Cancel the order"));
        assert!(analyst.post(&at, &[("do", "cancel")]).await.is_err());
        shop.close().await;
    });
}

#[test]
fn an_order_that_is_freed_from_a_silent_till_and_handed_over_twice_is_reported() {
    in_system(async {
        let (mut shop, _, admin) = stocked_shop().await;
        let order = place(&admin, json!([{ "item": "COFFEE", "quantity": "1" }])).await;
        shop.run(
            r#"{"do":"collect","order":"1001"}
{"do":"pay","tender":"cash","amount":"100.00"}
{"do":"link","between":["till","store"],"up":false}
{"do":"pay","tender":"cash","amount":"249.00"}"#,
        )
        .await;
        let at = format!("/customer-orders/{}", text(&order, "id"));
        let page = admin.page(&at).await;
        admin.submit(&at, &[("do", "free"), ("receipt", between(&page, "name=\"receipt\" value=\"", "\""))]).await;
        shop.run(
            r#"{"do":"open_shift","till":2,"operator":"2","pin":"2222","float":"0"}
{"do":"collect","order":"1001"}
{"do":"pay","tender":"cash","amount":"349.00"}
{"do":"settle"}
{"do":"link","till":1,"between":["till","store"],"up":true}"#,
        )
        .await;
        assert_eq!(shop.incidents().await, ["Receipt S1/1-1 took more from order 1001 than was left of it."]);
        shop.close().await;
    });
}
