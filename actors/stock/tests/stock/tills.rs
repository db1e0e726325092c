//! What a till is told about stock, and what customers' orders have reserved.

use domain::stock::document::StockDocumentKind;
use sandbox::books::document;
use sandbox::in_system;
use sandbox::shop::Shop;
use sandbox::stock_room::{at, enter, open};
use serde_json::{Value, json};

use crate::stock::cut_off::{copied, pieces_in_all};
use crate::stock::drafts::cells;

const CUT: &str = r#"{"do":"link","between":["store","hq"],"up":false}"#;

async fn ask_till(shop: &mut Shop) -> Value {
    shop.run(r#"{"do":"stock_check","data":"4600000000015"}"#).await["stock"].take()
}

/// Returns the code, the quantity and the reserved part of each store.
fn stores(answer: &Value) -> Vec<String> {
    let text = |store: &Value| ["store", "on_hand", "reserved"].map(|key| store[key].as_str().expect(key)).join(" ");
    answer["stores"].as_array().expect("a list").iter().map(text).collect()
}

#[test]
fn a_till_sees_the_stores_that_have_an_item_and_without_the_line_the_last_copy() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        for (store, kind, quantity) in [
            ("S1", StockDocumentKind::Delivery, 5),
            ("FEW", StockDocumentKind::Delivery, 2),
            ("MANY", StockDocumentKind::Delivery, 70),
            ("NONE", StockDocumentKind::WriteOff, 1),
        ] {
            if store != "S1" {
                stock.add_warehouse(store).await.expect("a warehouse");
            }
            enter(&stock, document(kind, store, at("08:00"), &[("MILK", quantity, "50.00")])).await;
        }
        shop.run(
            r#"{"do":"sell","code":"MILK","quantity":"7"}
{"do":"sell","code":"BREAD","quantity":"3"}
{"do":"place_order","customer":{"name":"Ann"}}
{"do":"settle"}"#,
        )
        .await;

        let live = ask_till(&mut shop).await;
        assert_eq!(stores(&live), ["S1 5 7", "MANY 70 0", "FEW 2 0"]);
        assert_eq!(live["is_last_known"], false);
        let levels = admin.json("/api/v1/stock/levels?store=S1&item=MILK&item=BREAD&item=BAG").await;
        let expected = json!([
            { "item": "BREAD", "quantity": "0", "reserved": "3", "available": "-3" },
            { "item": "MILK", "quantity": "5", "reserved": "7", "available": "-2" },
        ]);
        assert_eq!(levels["levels"], expected);
        assert_eq!(admin.json("/api/v1/stock/levels?store=S1").await["levels"], json!([expected[1]]));
        assert_eq!(cells(&admin, "/stock/item?item=BREAD", &["store", "quantity", "reserved"]).await, ["S1 0 3"]);
        assert!(admin.page("/stock/item?item=MILK&store=S1").await.contains("Available"));
        assert_eq!(cells(&admin, "/stock/orders?store=S1", &["item", "order"]).await, ["MILK 2", "BREAD 3"]);

        // An earlier copy may have the same figures already.
        let as_of = live["as_of"].as_str().expect("a time");
        let is_of_now = format!("EXISTS (SELECT 1 FROM stock_setting WHERE body LIKE '%{as_of}%')");
        copied(&mut shop, &format!("{} AND body LIKE '%BREAD%' AND {is_of_now}", pieces_in_all(5))).await;
        shop.run(CUT).await;
        shop.run(r#"{"do":"settle","at":"2026-06-01T11:00:00+03:00"}"#).await;
        let last = ask_till(&mut shop).await;
        assert_eq!(stores(&last), ["S1 5 7"]);
        assert_eq!([&last["is_last_known"], &last["as_of"]], [&json!(true), &live["as_of"]]);

        let store = shop.store.clone();
        let writer = shop.chain().store(&store).expect("it runs").database.writer.clone();
        sea_orm::ConnectionTrait::execute_unprepared(&writer, "DELETE FROM stock_setting").await.expect("no copy");
        shop.run(r#"{"do":"stock_check","data":"MILK","expect":{"ok":false,"error.code":"stock_unknown"}}"#).await;
        shop.close().await;
    });
}
