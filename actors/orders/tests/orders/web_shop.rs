//! A web shop's requests, and the manual's example of one.

use std::process::Command;

use futures_util::future::join_all;
use reqwest::Method;
use sandbox::visitor::Visitor;
use sandbox::webhooks::{Call, Receiver};
use sandbox::{in_system, until};
use serde_json::{Value, json};

use super::{ORDERS, address, stocked_shop, text};

async fn send(visitor: &Visitor, path: &str, key: &str, body: &Value) -> Result<Value, String> {
    let answer = visitor.ask(Method::POST, path).header("idempotency-key", key).json(body).send().await;
    let answer = answer.expect("an answer");
    let status = answer.status().as_u16();
    let body: Value = answer.json().await.expect("JSON");
    assert!([200, 422].contains(&status), "{status} {body}");
    if status == 200 { Ok(body) } else { Err(text(&body, "text").to_owned()) }
}

fn coffee(quantity: &str) -> Value {
    json!({ "customer": { "name": "Ann" }, "lines": [{ "item": "COFFEE", "quantity": quantity }] })
}

#[test]
fn a_rush_of_orders_reserves_only_what_is_there_and_a_repeat_adds_nothing() {
    in_system(async {
        let (shop, _, admin) = stocked_shop().await;
        let keys = Vec::from_iter((0..16).map(|index| format!("cart-{}", index % 8)));
        let two = coffee("2");
        let answers = join_all(keys.iter().map(|key| send(&admin, ORDERS, key, &two))).await;
        assert_eq!(answers[..8], answers[8..]);
        assert_eq!(answers.iter().flatten().count(), 4, "{answers:?}");
        assert!(
            answers.contains(&Err("Line 1, Quantity: only 1 of Coffee can be reserved.".to_owned())),
            "{answers:?}"
        );
        let reserved = async || admin.json(&format!("{ORDERS}/reservations")).await["reservations"].clone();
        assert_eq!(reserved().await, json!([{ "item": "COFFEE", "quantity": "4" }]));

        let (key, order) = keys.iter().zip(&answers).find_map(|(key, it)| Some((key, it.as_ref().ok()?))).expect("one");
        assert!(send(&admin, ORDERS, key, &coffee("1")).await.expect_err("another body").contains("Idempotency-Key"));
        assert!(admin.try_send_json(Method::PUT, &address(order), &coffee("4")).await.is_err());
        assert_eq!(admin.send_json(Method::PUT, &address(order), &coffee("3")).await["total"], "1047.00");

        let payment = |amount: &str| json!({ "amount": amount, "reference": "ch_1" });
        let [deposits, refunds] = ["deposits", "refunds"].map(|step| format!("{}/{step}", address(order)));
        for _ in 0..2 {
            assert_eq!(send(&admin, &deposits, "pay", &payment("47.00")).await.expect("taken")["deposit"], "47.00");
        }
        assert!(send(&admin, &refunds, "pay", &payment("47.00")).await.is_err(), "the key was used");
        assert!(send(&admin, &refunds, "back", &payment("47.01")).await.is_err());
        for _ in 0..2 {
            let cancelled = admin.send_json(Method::POST, &format!("{}/cancel", address(order)), &Value::Null).await;
            assert_eq!(cancelled["to_refund"], "47.00");
        }
        assert!(admin.page("/inbox").await.contains("Deposits to refund: 1"));
        for _ in 0..2 {
            assert_eq!(send(&admin, &refunds, "back", &payment("47.00")).await.expect("taken")["deposit"], "0.00");
        }
        let mut quote = coffee("4");
        quote["kind"] = "quote".into();
        let quote = admin.send_json(Method::POST, ORDERS, &quote).await;
        let paid = send(&admin, &format!("{}/deposits", address(&quote)), "pay", &payment("1.00")).await;
        assert!(paid.expect_err("a paid quote reserves its goods").contains("only 3 of Coffee"));
        assert_eq!(reserved().await, json!([{ "item": "COFFEE", "quantity": "2" }]));
        shop.close().await;
    });
}

#[test]
fn a_charge_for_delivery_needs_no_stock_and_leaves_none_missing() {
    in_system(async {
        let (mut shop, stock, admin) = stocked_shop().await;
        shop.run(r#"{"do":"item","code":"POST","name":"Delivery","price":"5.00","vat":"22","service":true}"#).await;
        let order = json!({ "customer": { "name": "Ann" }, "lines": [{ "item": "POST", "quantity": "1" }] });
        admin.send_json(Method::POST, ORDERS, &order).await;
        shop.run(
            r#"{"do":"collect","order":"1001"}
{"do":"pay","tender":"cash","amount":"5.00"}"#,
        )
        .await;
        stock.catch_up().await.expect("posted");
        assert_eq!(admin.json("/api/v1/stock/levels?item=POST").await["levels"], json!([]));
        shop.close().await;
    });
}

#[test]
#[ignore = "needs python3"]
fn the_example_of_the_manual_sells_what_a_till_then_hands_over() {
    in_system(async {
        let (mut shop, stock, admin) = stocked_shop().await;
        let receiver = Receiver::start();
        let url = format!("http://{}/shop", receiver.address);
        admin
            .submit("/deliveries/channel?kind=webhook", &[("name", "shop"), ("url", &url), ("events", "order.changed")])
            .await;
        let page = admin.submit("/users/tokens", &[("do", "issue"), ("name", "web-shop"), ("role", "shop")]).await;
        let token = page[page.find("os_").expect("it is shown")..][..67].to_owned();
        let site = format!("http://{}", shop.chain().hq().expect("it runs").addr());
        let run = async |arguments: &[&str]| {
            let mut example = Command::new("python3");
            example.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/examples/web_shop.py")).args(arguments);
            example.env("OPENSTORE_URL", &site).env("OPENSTORE_TOKEN", &token).env("OPENSTORE_STORE", "S1");
            let output =
                tokio::task::spawn_blocking(move || example.output()).await.expect("it ends").expect("it runs");
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).trim().to_owned()
        };

        for _ in 0..2 {
            assert_eq!(run(&["sell", "cart-17", "COFFEE", "2"]).await, "Order 1001 is paid: 698.00");
        }
        assert_eq!(run(&["available", "COFFEE"]).await, "3");
        assert_eq!(
            run(&["sell", "cart-18", "COFFEE", "4"]).await,
            "Line 1, Quantity: only 3 of Coffee can be reserved."
        );
        shop.run(
            r#"{"do":"collect","order":"1001","expect":{"due":"0.00"}}
{"do":"pay","tender":"cash","amount":"0","expect":{"receipt.total":"698.00"}}"#,
        )
        .await;
        let is_collected = |call: &Call| call.event["data"]["status"] == "collected";
        let call = until("the web shop is told", async || receiver.calls().into_iter().find(is_collected)).await;
        assert_eq!([text(&call.event, "type"), text(&call.event["data"], "reference")], ["order.changed", "cart-17"]);
        stock.catch_up().await.expect("posted");
        assert_eq!(run(&["available", "COFFEE"]).await, "3");
        receiver.stop().await;
        shop.close().await;
    });
}
