//! A cashier's history stays theirs when numbers change hands.

use reqwest::Method;
use sandbox::in_system;
use sandbox::management::between;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

const PERSON: &str = "/tills/people/person";

/// The cashier takes over the open shift on this day of June, and sells coffee for 349.00 each.
async fn sell(shop: &mut Shop, day: u32, number: &str, cups: u32) {
    let at = format!("2026-06-{day:02}T12:00:00+03:00");
    let lines = [
        json!({ "do": "settle" }),
        json!({ "do": "close_shift", "at": at, "counted": "5000", "approver": "9" }),
        json!({ "do": "open_shift", "operator": number, "pin": "2468", "float": "5000" }),
        json!({ "do": "sell", "code": "COFFEE", "quantity": cups.to_string() }),
        json!({ "do": "pay", "tender": "card", "amount": (349 * cups).to_string() }),
        json!({ "do": "sign_on", "operator": "1", "pin": "1111" }),
        json!({ "do": "settle" }),
    ];
    shop.run(&lines.map(|line| line.to_string()).join("\n")).await;
}

async fn put(owner: &Visitor, number: &str, name: &str, more: Value) {
    let mut body = json!({ "name": name, "role": "cashier", "pin": "2468" });
    body.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap_or_default());
    owner.send_json(Method::PUT, &format!("/api/v1/operators/{number}"), &body).await;
}

async fn sales(owner: &Visitor, report: &str, key: &str) -> Vec<String> {
    let rows = owner.json(&format!("/api/v1/reports/{report}from=2026-06-01&to=2026-06-30")).await;
    let line = |row: &Value| [key, "operator_name", "net"].map(|column| row[column].as_str().unwrap()).join(" ");
    rows.as_array().unwrap().iter().map(line).collect()
}

#[test]
fn receipts_and_reports_follow_people_and_not_their_numbers() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        put(&owner, "20", "Maria", Value::Null).await;
        sell(&mut shop, 2, "20", 1).await;
        let owner = shop.visitor("admin").await;
        owner.submit(PERSON, &[("do", "remove"), ("number", "20")]).await;
        assert_eq!(sales(&owner, "sales?by=cashier&", "cashier").await, ["20 Maria 349.00"]);
        assert!(owner.page("/tills/people").await.contains("Bring back"));

        let tom = [("is_new", "true"), ("number", "20"), ("name", "Tom"), ("role", "cashier"), ("pin", "2468")];
        assert!(owner.post(PERSON, &tom).await.unwrap_err().contains("Somebody else had the number 20"));
        put(&owner, "20", "Tom", Value::Null).await;
        sell(&mut shop, 3, "20", 2).await;
        let owner = shop.visitor("admin").await;
        put(&owner, "20", "Tom Lee", json!({ "new_number": "21" })).await;
        sell(&mut shop, 4, "21", 4).await;

        let owner = shop.visitor("admin").await;
        let expected = ["20 (2026-06-02) Maria 349.00", "21 Tom Lee 2094.00"];
        assert_eq!(sales(&owner, "sales?by=cashier&", "cashier").await, expected);
        assert_eq!(sales(&owner, "cashiers?", "operator").await, expected);
        let first = owner.page("/receipts/S1/1/1").await;
        assert!(first.contains("Maria (20)") && !first.contains("Tom"), "{first}");
        assert!(owner.page("/receipts/S1/1/2").await.contains("Tom Lee (21)"));
        let searches =
            [("tom", [false, true, true]), ("21", [false, true, true]), ("20+(2026-06-02)", [true, false, false])];
        for (cashier, expected) in searches {
            let found = owner.page(&format!("/receipts?from=2026-06-01&to=2026-06-30&cashier={cashier}")).await;
            assert_eq!(["/1/1\"", "/1/2\"", "/1/3\""].map(|end| found.contains(end)), expected, "{cashier}");
        }

        let people = owner.page("/tills/people").await;
        let was = format!("{}/20", between(&people, "left=", "\""));
        let maria = [
            ("is_new", "true"),
            ("number", "22"),
            ("name", "Maria"),
            ("role", "cashier"),
            ("pin", "2468"),
            ("was", &was),
        ];
        owner.submit(PERSON, &maria).await;
        assert_eq!(sales(&owner, "sales?by=cashier&", "cashier").await, ["21 Tom Lee 2094.00", "22 Maria 349.00"]);
        assert!(!owner.page("/tills/people").await.contains("Bring back"));

        let taken = [("number", "21"), ("name", "Tom Lee"), ("role", "cashier"), ("new_number", "1")];
        assert!(owner.post(PERSON, &taken).await.unwrap_err().contains("somebody else has the number 1"));
        shop.close().await;
    });
}

#[test]
fn two_people_of_one_name_are_told_apart_by_their_numbers() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(
            r#"{"do":"operator","number":"7","name":"Zoë","pin":"7777","role":"cashier"}
{"do":"operator","number":"8","name":"zoë","pin":"8888","role":"cashier"}
{"do":"settle"}
{"do":"sign_on","operator":"7","pin":"7777"}
{"do":"lock"}
{"do":"sell","code":"MILK","expect":{"ok":false,"error.text":"the till is locked by Zoë (7)"}}"#,
        )
        .await;
        shop.close().await;
    });
}
