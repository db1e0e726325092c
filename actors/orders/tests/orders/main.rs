//! Customers' orders, debts and invoices, with real tills, stores and a head office.

mod at_the_till;
mod debts_and_serials;
mod invoices;
mod pages;
mod random_days;
mod web_shop;

use domain::stock::document::StockDocumentKind;
use reqwest::Method;
use sandbox::books::document;
use sandbox::shop::Shop;
use sandbox::stock_room::{self, at, enter};
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

const ORDERS: &str = "/api/v1/customer-orders";

/// The shop has five packs of coffee and five of bread.
async fn stocked_shop() -> (Shop, stock::Stock, Visitor) {
    let (mut shop, stock, admin) = stock_room::open().await;
    shop.run(r#"{"do":"settle"}"#).await;
    let lines = [("COFFEE", 5, "200"), ("BREAD", 5, "20")];
    let delivery = document(StockDocumentKind::Delivery, "S1", at("08:00"), &lines);
    enter(&stock, delivery).await;
    (shop, stock, admin)
}

async fn place(admin: &Visitor, lines: Value) -> Value {
    let order = json!({ "customer": { "name": "Ann Lee" }, "lines": lines, "allow_backorder": true });
    admin.send_json(Method::POST, ORDERS, &order).await
}

fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value[field].as_str().unwrap_or_else(|| panic!("{field} is not in {value}"))
}

fn address(order: &Value) -> String {
    format!("{ORDERS}/{}", text(order, "id"))
}

/// Returns each row of a report as its cells in these columns.
async fn report(admin: &Visitor, name_and_query: &str, columns: &[&str]) -> Vec<String> {
    let rows = admin.json(&format!("/api/v1/reports/{name_and_query}&format=json")).await;
    let cells = |row: &Value| Vec::from_iter(columns.iter().map(|column| text(row, column))).join(" ");
    rows.as_array().expect("rows").iter().map(cells).collect()
}
