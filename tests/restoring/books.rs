//! What the back office has entered after a backup reads the same once the head office is restored.

use domain::ids::ItemCode;
use reqwest::{Method, StatusCode};
use sandbox::in_system;
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

use super::checks::soon;
use super::company::{Company, Mishap, Node, Server, Storage};

const DOCUMENTS: &str = "/api/v1/stock/documents";
const OFFERS: &str = "/api/v1/stock/suppliers/1/offers";
const ENTRIES: &str = "/api/v1/stock/suppliers/1/entries";

async fn post(office: &Visitor, path: &str, body: Value) -> Value {
    office.send_json(Method::POST, path, &body).await["id"].take()
}

async fn enter(office: &Visitor, kind: &str, quantity: &str, mut document: Value) -> Value {
    document["kind"] = json!(kind);
    document["store"] = json!("S1");
    document["lines"] = json!([{ "item": "B7", "quantity": quantity, "price": "50" }]);
    post(office, DOCUMENTS, document).await
}

/// It sends the same request each time.
async fn pay(office: &Visitor) {
    let payment = json!({ "kind": "payment", "amount": "400", "settles": 1 });
    let request = office.ask(Method::POST, ENTRIES).header("idempotency-key", "pay-1").json(&payment);
    request.send().await.and_then(reqwest::Response::error_for_status).expect("it is accepted");
}

/// It sends the same request each time, to a route that only keeps its answer.
async fn add_items(office: &Visitor) -> StatusCode {
    let item = |number| json!({ "code": format!("B{number}"), "name": "Bulk", "price": "5.00", "vat": "10" });
    let request = office.ask(Method::POST, "/api/v1/items").header("idempotency-key", "bulk");
    request.json(&Value::from_iter((1..=120).map(item))).send().await.expect("an answer").status()
}

async fn keep_books(office: &Visitor) {
    assert!(add_items(office).await.is_success());
    office.send_json(Method::PUT, "/api/v1/items/B7", &json!({ "name": "Seven", "price": "7.00", "vat": "10" })).await;
    office.send_json(Method::DELETE, "/api/v1/items/B8", &Value::Null).await;
    office.send_json(Method::PUT, "/api/v1/menu", &json!({ "entries": [{ "what": "SOUP" }], "groups": [] })).await;
    post(office, "/api/v1/stock/suppliers", json!({ "name": "Dairy", "payment_days": 30 })).await;

    let order = enter(office, "order", "30", json!({ "state": "posted", "party": "1" })).await;
    let first = json!({ "state": "posted", "party": "1", "basis": order, "reference": "A-1" });
    enter(office, "delivery", "20", first).await;
    let wrong = enter(office, "delivery", "5", json!({ "state": "posted", "party": "1", "reference": "A-2" })).await;
    post(office, &format!("{DOCUMENTS}/{wrong}/reverse"), Value::Null).await;
    let count = enter(office, "count", "18", json!({ "state": "draft" })).await;
    post(office, &format!("{DOCUMENTS}/{count}/post"), Value::Null).await;
    enter(office, "write_off", "1", json!({ "state": "draft" })).await;

    let invoice = office.json(ENTRIES).await["unpaid"][0]["id"].take();
    assert_eq!(invoice, 1);
    pay(office).await;
    let mistyped = post(office, ENTRIES, json!({ "kind": "payment", "amount": "9" })).await;
    post(office, &format!("{ENTRIES}/{mistyped}/void"), Value::Null).await;

    office.send_json(Method::PUT, OFFERS, &json!([{ "item": "B7", "article": "A7", "price": "48" }])).await;
    post(office, DOCUMENTS, json!({
        "kind": "move", "store": "S1", "state": "posted", "party": "Shed", "lines": [{ "item": "B7", "quantity": "2" }],
    }))
    .await;
    office.submit("/stock/places?store=S1&place=Shed", &[("do", "rename"), ("name", "Barn")]).await;
    let promotion =
        post(office, "/api/v1/promotions", json!({ "name": "Fifth", "offer": { "off": { "percent": "20" } } })).await;
    post(office, &format!("/api/v1/promotions/{promotion}/end"), json!({})).await;
}

async fn read_books(office: &Visitor) -> Value {
    let mut documents = Vec::new();
    for id in 1..=6 {
        documents.push(office.json(&format!("{DOCUMENTS}/{id}")).await);
    }
    let levels = office.json("/api/v1/stock/levels?store=S1").await["levels"].take();
    json!({
        "items": office.json("/api/v1/items?limit=1000").await["items"],
        "menu": office.json("/api/v1/menu").await["entries"],
        "documents": documents,
        "levels": levels,
        "account": office.json(ENTRIES).await,
        "offers": office.json(OFFERS).await,
    })
}

#[test]
#[ignore = "slow"]
fn items_menus_stock_documents_and_payments_come_back_from_a_store_after_a_lost_disk() {
    in_system(async {
        let mut company = Company::with_stores(Storage::Files, &[Server::Shop]).await;
        let head_office = Node::Server(Server::HeadOffice);
        company.back_up(head_office);
        keep_books(company.office()).await;
        let before = read_books(company.office()).await;
        assert_eq!(before["account"]["closing"], "700.00", "{before}");
        assert_eq!(before["documents"][5]["document"]["party"], "Barn");
        assert!(before["levels"].to_string().contains("18"), "{before}");

        let ended_s = "SELECT CAST(strftime('%s', until_at) AS INTEGER) FROM pricing_record WHERE state = 'stopped'";
        let ended = company.query(Server::HeadOffice, ended_s).await.expect("the promotion has ended");

        let history_s = "SELECT SUM(CAST(strftime('%s', at) AS INTEGER)) FROM pricing_change";
        let history = company.query(Server::HeadOffice, history_s).await.expect("it has a history");

        let items_logged = "SELECT COUNT(*) FROM change_log WHERE area = 'items' AND subject LIKE 'B%'";
        let document_history = "SELECT SUM(number * at_ms + LENGTH(action || detail)) FROM stock_change";
        let documents_before = company.query(Server::HeadOffice, document_history).await;

        company.restore(head_office, Mishap::DiskLost).await;
        assert_eq!(company.query(Server::HeadOffice, items_logged).await, Some(122));
        assert_eq!(company.query(Server::HeadOffice, document_history).await, documents_before);
        assert_eq!(company.query(Server::HeadOffice, ended_s).await, Some(ended));
        assert_eq!(company.query(Server::HeadOffice, history_s).await, Some(history));
        let office = company.office();
        pay(office).await;
        assert_eq!(add_items(office).await, StatusCode::CONFLICT);
        assert_eq!(read_books(office).await, before);
        assert_eq!(office.json("/api/v1/backups/undone?outcome=lost").await["actions"], json!([]));
        let catalogue = &company.till(Server::Shop).node().catalogue;
        soon(async || {
            let price = catalogue.by_code(&ItemCode("B7".to_owned())).await?.map(|item| item.price.to_string());
            anyhow::ensure!(price.as_deref() == Some("7.00"), "the till has {price:?}");
            Ok(())
        })
        .await;
        company.close().await;
    });
}
