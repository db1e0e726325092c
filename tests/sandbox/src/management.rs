//! Trade, troubles and users for the tests of what managers see.

use chrono::DateTime;
use db::database::Database;
use db::writes::Writes;
use domain::ids::{OperatorNumber, StoreId, TillId};
use domain::money::Money;
use messages::v1::document::{Document, ShiftOpened};
use reqwest::Method;
use serde_json::Value;
use web::rights::{Role, StoreScope};

use crate::shop::Shop;
use crate::visitor::{PASSWORD, Visitor};

/// S1 on Monday the 1st and the 8th, with two cashiers on the 8th; S2 on the 8th.
pub const TWO_MONDAYS: &str = r#"{"do":"item","code":"MILK","name":"Milk","price":"89.90","vat":"10","group":"Dairy","barcodes":["4600000000015"]}
{"do":"account","card":"7000000001","name":"Card holder","opening":{"points":"40.00"}}
{"do":"sell","at":"2026-06-01T13:00:00+03:00","code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90"}
{"do":"close_shift","counted":"5089.90"}
{"do":"open_shift","at":"2026-06-08T09:00:00+03:00","operator":"1","pin":"1111"}
{"do":"sell","at":"2026-06-08T13:05:00+03:00","code":"MILK","quantity":"2"}
{"do":"sell","code":"COFFEE"}
{"do":"void","line":2,"approver":"9"}
{"do":"discount","line":1,"amount":"9.80","reason":"dented","approver":"9"}
{"do":"pay","tender":"card","amount":"170.00"}
{"do":"open_shift","till":2,"operator":"2","pin":"2222","float":"100.00"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"cash","amount":"45.50"}
{"do":"open_drawer","reason":"change","approver":"9"}
{"do":"return_mode","approver":"9"}
{"do":"sell","code":"BAG"}
{"do":"pay","tender":"cash","amount":"7.00","approver":"9"}
{"do":"open_shift","store":"S2","till":1,"at":"2026-06-08T14:00:00+03:00","operator":"2","pin":"2222"}
{"do":"sell","code":"COFFEE"}
{"do":"pay","tender":"cash","amount":"349.00"}
{"do":"settle","store":"S1","till":1,"at":"2026-06-08T14:00:00+03:00"}"#;

pub fn store(code: &str) -> StoreId {
    StoreId::new(code).expect("a code")
}

pub fn office(shop: &mut Shop) -> Database {
    shop.chain().hq().expect("it runs").database().clone()
}

pub async fn user(shop: &mut Shop, name: &str, role: Role, stores: &[&str]) -> Visitor {
    let stores = StoreScope(stores.iter().map(|code| store(code)).collect());
    access::sign_in::put_for(&office(shop), name, role, &stores, PASSWORD).await.expect("a user");
    shop.visitor(name).await
}

pub async fn json(visitor: &Visitor, path: &str) -> Value {
    serde_json::from_str(&visitor.page(path).await).expect("JSON")
}

pub async fn status(visitor: &Visitor, path: &str) -> u16 {
    visitor.ask(Method::GET, path).send().await.expect("an answer").status().as_u16()
}

/// The page, once it has this text.
pub async fn shows(visitor: &Visitor, path: &str, text: &str) -> String {
    // Drawing a page takes tens of milliseconds, so asking more often would starve the work that is awaited.
    const INTERVAL: std::time::Duration = std::time::Duration::from_millis(150);
    let look = async || {
        let answer = visitor.ask(Method::GET, path).send().await.map_err(|error| error.to_string())?;
        let page = answer.text().await.map_err(|error| error.to_string())?;
        if page.contains(text) { Ok(page) } else { Err("the page without it".to_owned()) }
    };
    harness::eventually(&format!("{path} shows {text}"), crate::PATIENCE, INTERVAL, look).await
}

/// The text between two others.
pub fn between<'a>(page: &'a str, before: &str, after: &str) -> &'a str {
    let found = page.split_once(before).and_then(|(_, rest)| rest.split_once(after));
    found.unwrap_or_else(|| panic!("no {before}…{after} in {page}")).0
}

/// Till S1/2 sends a document in another till's name, which its store parks together with the sale behind it.
pub async fn park_a_document(shop: &mut Shop) {
    let store = store("S1");
    let at = DateTime::parse_from_rfc3339("2026-06-08T14:00:00+03:00").expect("a time");
    let operator = OperatorNumber("2".to_owned());
    let opened = ShiftOpened {
        store: store.clone(),
        till: TillId(9),
        shift: 1,
        business_day: at.date_naive(),
        at,
        operator,
        float: Money::ZERO,
    };
    let transaction =
        shop.chain().till(&store, TillId(2)).expect("it runs").database.begin().await.expect("a transaction");
    let mut writes = Writes::new(&transaction);
    link::outbox::append(&mut writes, &store, TillId(2), 0, &Document::ShiftOpened(opened)).await.expect("a place");
    writes.flush().await.expect("it is written");
    transaction.commit().await.expect("it is committed");
    shop.run(r#"{"do":"receipt","store":"S1","till":2,"lines":[{"code":"BAG","quantity":"1"}],"tenders":[{"tender":"cash","amount":"7.00"}]}"#).await;
}

/// Till S1/1 has taken the money, and its fiscal device is gone.
pub const STUCK: &str = r#"{"do":"sell","store":"S1","till":1,"code":"BAG"}
{"do":"device","device":"fiscal","fault":"paper_out"}
{"do":"pay","tender":"cash","amount":"7.00","expect":{"ok":false}}"#;

/// Store S2 is cut off, and misses a new price.
pub const OLD_PRICES: &str = r#"{"do":"link","store":"S2","till":1,"between":["store","hq"],"up":false}
{"do":"item","store":"S1","till":2,"code":"BREAD","name":"Bread","price":"49.00","vat":"10"}"#;
