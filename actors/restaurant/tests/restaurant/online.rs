//! Online orders and reservations, from the head office's routes to the kitchen's paper and the till's receipt.

mod faults;
mod guests;
mod programs;
mod reservations;

use reqwest::{Method, RequestBuilder};
use restaurant::command::{OrderCommand, OrderResult};
use restaurant::online::inbox::OnlineCommand;
use restaurant::order::OrderId;
use sandbox::cafe::*;
use sandbox::office::until_ok;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::restaurant::kitchen::{assert_has, paper};
use crate::restaurant::menu_chain::owner;

pub(crate) const ORDERS: &str = "/api/v1/online-orders";
pub(crate) const RESERVATIONS: &str = "/api/v1/reservations";
const OFFER: &str = "/api/v1/restaurants/S1";
const SETTINGS: &str = "/online-orders/settings";

/// A program with a token of the role `shop`.
pub(crate) struct OrderingSite {
    at: String,
    token: String,
    client: reqwest::Client,
}

#[derive(Debug, PartialEq)]
pub(crate) struct SiteRefusal {
    status: u16,
    text: String,
}

impl OrderingSite {
    /// Waits until the head office has the café's whole menu.
    pub(crate) async fn connect(cafe: &Cafe, owner: &Visitor, name: &str) -> OrderingSite {
        let page = owner.submit("/users/tokens", &[("do", "issue"), ("name", name), ("role", "shop")]).await;
        let token = page[page.find("os_").expect("it is shown")..][..67].to_owned();
        let client = harness::http_client_builder().pool_max_idle_per_host(0).build().expect("a client");
        let site = OrderingSite { at: owner.at.clone(), token, client };
        let last = until("the dishes", async || cafe.server().menu.borrow().menu.dishes.len().checked_sub(1)).await;
        site.sees(OFFER, |offer| offer["dishes"][last].is_object()).await;
        site
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.client.request(method, format!("{}{path}", self.at)).bearer_auth(&self.token)
    }

    async fn get(&self, path: &str) -> Result<Value, SiteRefusal> {
        answer(self.request(Method::GET, path)).await
    }

    pub(crate) async fn post(&self, path: &str, key: &str, body: &Value) -> Result<Value, SiteRefusal> {
        answer(self.request(Method::POST, path).header("Idempotency-Key", key).json(body)).await
    }

    pub(crate) async fn place(&self, key: &str, order: &Value) -> Uuid {
        id_of(&self.post(ORDERS, key, order).await.expect("it is placed"))
    }

    async fn cancel(&self, order: Uuid) -> Result<Value, SiteRefusal> {
        answer(self.request(Method::POST, &format!("{ORDERS}/{order}/cancel"))).await
    }

    pub(crate) async fn sees(&self, path: &str, is_so: impl Fn(&Value) -> bool) -> Value {
        until_ok(path, async || match self.get(path).await {
            Ok(found) if is_so(&found) => Ok(found),
            other => Err(format!("{other:?}")),
        })
        .await
    }

    async fn reaches(&self, order: Uuid, status: &str) -> Value {
        self.sees(&format!("{ORDERS}/{order}"), |order| order["status"] == status).await
    }
}

async fn answer(request: RequestBuilder) -> Result<Value, SiteRefusal> {
    let answer = request.send().await.expect("an answer");
    let status = answer.status().as_u16();
    let body: Value = answer.json().await.expect("JSON");
    if status == 200 { Ok(body) } else { Err(SiteRefusal { status, text: body["text"].to_string() }) }
}

#[track_caller]
fn assert_refused(answer: Result<Value, SiteRefusal>, status: u16, words: &str) {
    let refusal = answer.expect_err(words);
    assert!(refusal.status == status && refusal.text.contains(words), "{refusal:?} in place of {status} {words}");
}

fn id_of(record: &Value) -> Uuid {
    serde_json::from_value(record["id"].clone()).expect("an id")
}

fn with(mut body: Value, changes: &Value) -> Value {
    body.as_object_mut().expect("an object").extend(changes.as_object().expect("an object").clone());
    body
}

fn takeaway(dish: &str, changes: &Value) -> Value {
    with(json!({ "dining": "takeaway", "name": "Ann", "lines": [{ "dish": dish, "count": 1 }] }), changes)
}

async fn decide(cafe: &Cafe, till: u32, command: OnlineCommand) -> OrderResult {
    cafe.ask(till, OrderCommand::Online(command)).await
}

async fn has_waiting(cafe: &Cafe, count: usize) {
    cafe.sees(1, "the waiting orders", |view| view.floor.inbox.waiting.len() == count).await;
}

/// Pays an online order that needed no waiter.
async fn hand_over(cafe: &Cafe, order: Uuid) -> messages::v1::receipt::Receipt {
    cafe.agree().await;
    cafe.pay(1, OrderId(order)).await
}

async fn switch_on(manager: &Visitor, flag: &str) {
    let minutes = [("lead_minutes", "30"), ("reservation_minutes", "120")];
    manager.submit(SETTINGS, &[minutes, [(flag, "true"), ("public_address", &manager.at)]].concat()).await;
}

/// Turns QR codes on, and returns the address of each table.
pub(crate) async fn table_links(manager: &Visitor) -> Vec<String> {
    switch_on(manager, "has_table_codes").await;
    let sheet = manager.page("/online-orders/codes").await;
    sheet.split('"').filter(|part| part.contains("/guest/")).map(str::to_owned).collect()
}

/// The café has one till and a floor plan. Its head office is on PostgreSQL if the tests have a server.
fn with_site(test: impl AsyncFnOnce(&mut Cafe, &Visitor, &OrderingSite)) {
    in_system(async {
        let mut cafe =
            Cafe::open(Plan { tills: 1, is_office_on_server: true, ..crate::restaurant::touch::plan() }).await;
        let owner = owner(&cafe).await;
        let site = OrderingSite::connect(&cafe, &owner, "site").await;
        test(&mut cafe, &owner, &site).await;
        cafe.close().await;
    });
}
