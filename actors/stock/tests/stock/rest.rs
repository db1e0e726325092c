//! Stock for programs: levels, documents and suppliers over REST, and the webhook of changed stock.

use reqwest::{Method, StatusCode};
use sandbox::stock_room::open;
use sandbox::visitor::Visitor;
use sandbox::webhooks::Receiver;
use sandbox::{in_system, until};
use serde_json::{Value, json};

use crate::stock::drafts::send_document;

const DOCUMENTS: &str = "/api/v1/stock/documents";
const SUPPLIERS: &str = "/api/v1/stock/suppliers";

fn delivery(state: &str, quantity: &str) -> Value {
    let lines = json!([{ "item": "MILK", "quantity": quantity, "price": "50.00" }]);
    json!({ "kind": "delivery", "store": "S1", "party": "1", "state": state, "lines": lines })
}

async fn send_with_key(visitor: &Visitor, key: &str, path: &str, body: &Value) -> Result<Value, StatusCode> {
    let request = visitor.ask(Method::POST, path).header("idempotency-key", key).json(body);
    let answer = request.send().await.expect("an answer");
    if answer.status().is_success() { Ok(answer.json().await.expect("JSON")) } else { Err(answer.status()) }
}

async fn levels(visitor: &Visitor, query: &str) -> Value {
    visitor.json(&format!("/api/v1/stock/levels?store=S1{query}")).await["levels"].clone()
}

#[test]
fn a_repeated_request_posts_and_reverses_once_at_the_head_office_and_through_a_store() {
    in_system(async {
        let (mut shop, _stock, admin) = open().await;
        let store = shop.store.clone();
        let local = Visitor::admin_of(shop.chain(), &store).await;
        for (visitor, name) in [(&admin, "office"), (&local, "store")] {
            let send =
                async |step, path: &str, body| send_with_key(visitor, &format!("{name}-{step}"), path, body).await;
            let milk = async || levels(visitor, "&item=MILK&item=NOTHING").await;
            let [draft, other, empty] = [delivery("draft", "7"), delivery("draft", "8"), json!({})];

            let (first, second) = tokio::join!(send("new", DOCUMENTS, &draft), send("new", DOCUMENTS, &draft));
            assert_eq!(first, second);
            assert_eq!(send("new", DOCUMENTS, &other).await, Err(StatusCode::UNPROCESSABLE_ENTITY));
            let path = format!("{DOCUMENTS}/{}", first.expect("a draft")["id"]);

            for _ in 0..2 {
                assert_eq!(send("post", &format!("{path}/post"), &empty).await.expect("posted")["state"], "posted");
            }
            assert_eq!(milk().await, json!([{ "item": "MILK", "quantity": "7", "reserved": "0", "available": "7" }]));
            send("post-again", &format!("{path}/post"), &empty).await.expect_err("it is no draft");
            assert_eq!(visitor.json(&path).await["document"]["lines"][0]["price"], "50.00");

            for _ in 0..2 {
                let reversed = send("reverse", &format!("{path}/reverse"), &empty).await.expect("reversed");
                assert_eq!(reversed["state"], "reversed");
            }
            assert_eq!(milk().await, json!([{ "item": "MILK", "quantity": "0", "reserved": "0", "available": "0" }]));
        }
        let listed = admin.json(&format!("{DOCUMENTS}?kind=delivery")).await;
        let numbers = listed["documents"].as_array().expect("a list").iter().map(|document| &document["number"]);
        assert_eq!(Vec::from_iter(numbers), ["S1-2", "S1-1"]);
        shop.close().await;
    });
}

#[test]
fn an_archived_supplier_is_no_longer_offered() {
    in_system(async {
        let (shop, _stock, admin) = open().await;
        admin.send_json(Method::POST, SUPPLIERS, &json!({ "name": "Old Farm" })).await;
        admin.submit("/stock/suppliers?id=2", &[("do", "archive")]).await;
        admin
            .submit("/stock/suppliers?id=2", &[("do", "supplier"), ("name", "Old Farm"), ("interval_days", "7")])
            .await;
        assert_eq!(admin.json(SUPPLIERS).await["suppliers"][1]["archived"], true);
        for (path, is_listed) in
            [("/stock/suppliers", false), ("/stock/item?item=MILK", false), ("/stock/suppliers?archived=true", true)]
        {
            assert_eq!(admin.page(path).await.contains("Old Farm"), is_listed, "{path}");
        }
        shop.close().await;
    });
}

#[test]
fn an_item_has_an_article_and_a_price_with_each_of_its_suppliers() {
    in_system(async {
        let (shop, _stock, admin) = open().await;
        let farm = json!({ "name": "Farm", "email": "orders@farm.example", "payment_days": 14 });
        for _ in 0..2 {
            assert_eq!(send_with_key(&admin, "farm", SUPPLIERS, &farm).await.expect("added")["id"], "2");
        }
        let mistyped = json!({ "name": "Farm", "email": "orders at farm" });
        let refusal =
            admin.try_send_json(Method::PUT, &format!("{SUPPLIERS}/2"), &mistyped).await.expect_err("no address");
        assert!(refusal.to_string().contains("not one email address"), "{refusal}");
        assert_eq!(admin.json(SUPPLIERS).await["suppliers"][1]["payment_days"], 14);

        let offers = format!("{SUPPLIERS}/2/offers");
        let milk = json!({ "item": "MILK", "article": "F-1", "buying_unit": "12", "price": "48.50" });
        admin.send_json(Method::PUT, &offers, &json!([milk])).await;
        let same_article = json!([{ "item": "BAG", "price": "1" }, { "item": "PASTE", "article": "F-1" }]);
        admin.try_send_json(Method::PUT, &offers, &same_article).await.expect_err("it is taken");
        assert_eq!(admin.json(&offers).await["offers"], json!([milk]));

        send_document(&admin, delivery("posted", "1")).await;
        let item = "/stock/item?item=MILK&store=S1";
        admin.submit(item, &[("do", "offer"), ("supplier", "1"), ("article", "D-77"), ("agreed_price", "49")]).await;
        let page = admin.page(item).await;
        assert!(["F-1", "48.50", "D-77", "49.00"].iter().all(|text| page.contains(text)), "{page}");
        admin.submit(item, &[("do", "remove_offer"), ("supplier", "2")]).await;
        assert_eq!(admin.json(&offers).await["offers"], json!([]));
        shop.close().await;
    });
}

#[test]
fn a_webhook_hears_the_new_quantity_after_a_delivery_and_after_a_sale() {
    in_system(async {
        let (mut shop, _stock, admin) = open().await;
        let receiver = Receiver::start();
        let url = format!("http://{}/stock", receiver.address);
        let hook = [("name", "shop"), ("url", &url), ("events", "stock.changed")];
        admin.submit("/deliveries/channel?kind=webhook", &hook).await;
        let heard = async |quantity: &str| {
            let data = json!({ "store": "S1", "levels": [{ "item": "MILK", "quantity": quantity }] });
            until(quantity, async || receiver.calls().last().filter(|call| call.event["data"] == data).map(drop)).await;
        };

        send_document(&admin, delivery("posted", "7")).await;
        heard("7").await;
        shop.run(
            r#"{"do":"sell","till":1,"code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90"}"#,
        )
        .await;
        heard("6").await;
        assert_eq!(
            levels(&admin, "").await,
            json!([{ "item": "MILK", "quantity": "6", "reserved": "0", "available": "6" }])
        );
        assert_eq!(levels(&admin, "&after=MILK").await, json!([]));
        receiver.stop().await;
        shop.close().await;
    });
}
