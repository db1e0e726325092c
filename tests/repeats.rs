//! A request or a form that is sent again is carried out once.

use db::database::Database;
use db::scratch;
use futures_util::future::join;
use messages::v1::licence::Product;
use reqwest::Method;
use sandbox::in_system;
use sandbox::management::{between, office};
use sandbox::shop::Shop;
use sandbox::visitor::{PASSWORD, Visitor, shown_password};
use serde_json::{Value, json};
use web::rights::Role;

/// Each request makes a record with this in its name.
const NAME: &str = "Only once";

#[derive(Debug, PartialEq)]
struct KeyedAnswer {
    status: u16,
    body: Value,
}

struct KeyedCall {
    method: Method,
    path: &'static str,
    body: Value,
    /// This page lists what the request has made.
    listing: &'static str,
}

impl KeyedCall {
    fn post(path: &'static str, body: Value, listing: &'static str) -> KeyedCall {
        KeyedCall { method: Method::POST, path, body, listing }
    }

    fn put(path: &'static str, body: Value) -> KeyedCall {
        KeyedCall { method: Method::PUT, path, body, listing: path }
    }

    async fn send(&self, visitor: &Visitor, key: &str, body: &Value) -> KeyedAnswer {
        let request = visitor.ask(self.method.clone(), self.path).header("idempotency-key", key).json(body);
        let answer = request.send().await.unwrap();
        KeyedAnswer { status: answer.status().as_u16(), body: answer.json().await.unwrap() }
    }

    fn renamed(&self) -> Value {
        serde_json::from_str(&self.body.to_string().replace(NAME, "Another")).unwrap()
    }

    async fn count(&self, visitor: &Visitor) -> usize {
        visitor.page(self.listing).await.replace(&format!("aria-label=\"{NAME}"), "").matches(NAME).count()
    }
}

fn items_call() -> KeyedCall {
    let items = json!([{ "code": "NEW", "name": NAME, "price": "1.00", "vat": "10" }]);
    KeyedCall::post("/api/v1/items", items, "/api/v1/items/NEW")
}

fn store_call() -> KeyedCall {
    KeyedCall::put("/api/v1/stores/S1", json!({ "name": NAME }))
}

fn promotion_call() -> KeyedCall {
    let promotion = json!({ "name": NAME, "offer": { "off": { "percent": "5" } } });
    KeyedCall::post("/api/v1/promotions", promotion, "/api/v1/promotions")
}

/// Accounts, online orders, stock documents and tickets need more set-up, and are repeated in their own tests.
fn calls() -> Vec<KeyedCall> {
    const ORDERS: &str = "/api/v1/customer-orders";
    const SUPPLIERS: &str = "/api/v1/stock/suppliers";
    let prices = json!({ "name": NAME, "rows": [{ "item": "MILK", "price": "80.00" }] });
    let lines = json!([{ "item": "MILK", "quantity": "1" }]);
    let order = json!({ "store": "S1", "customer": { "name": NAME }, "lines": lines, "allow_backorder": true });
    vec![
        promotion_call(),
        KeyedCall::post("/api/v1/price-documents", prices, "/price-documents"),
        KeyedCall::post(ORDERS, order, ORDERS),
        KeyedCall::post(SUPPLIERS, json!({ "name": NAME }), SUPPLIERS),
        items_call(),
        KeyedCall::put("/api/v1/menu", json!({ "entries": [{ "what": NAME }], "groups": [] })),
        store_call(),
    ]
}

/// Others are asked where the administrator lacks the right.
async fn assert_rule_is_declared(admin: &Visitor, database: &Database) {
    let mut others = Vec::new();
    for (name, role) in [("operator", Role::Operator), ("chief", Role::HqAdmin)] {
        access::sign_in::put(database, name, role, PASSWORD).await.unwrap();
        others.push(Visitor::sign_in(&admin.at, name, PASSWORD).await.unwrap());
    }
    let document = admin.json("/api/openapi.json").await;
    for (path, methods) in document["paths"].as_object().unwrap() {
        for (method, operation) in methods.as_object().unwrap().iter().filter(|(method, _)| *method != "get") {
            let takes_key =
                operation["parameters"].as_array().unwrap().iter().any(|it| it["name"] == "Idempotency-Key");
            assert_ne!(takes_key, operation["x-repeatable"] == true, "{method} {path}");
            // Keys belong to a sender, and an open route knows none.
            assert!(!takes_key || operation["x-right"].is_string(), "{method} {path} is open, and takes a key");
            if takes_key {
                let address = path.split('/').map(|part| if part.starts_with('{') { "1" } else { part });
                let address = Vec::from_iter(address).join("/");
                let send = async |visitor: &Visitor| {
                    let request = visitor.ask(method.to_uppercase().parse().unwrap(), &address);
                    request.header("idempotency-key", "a key").json(&json!({})).send().await.unwrap()
                };
                let mut answer = send(admin).await;
                for other in &others {
                    if answer.status() == 403 {
                        answer = send(other).await;
                    }
                }
                let status = answer.status();
                let text = answer.text().await.unwrap();
                // Stock has always refused a malformed key with 422.
                let refusal = if path.starts_with("/api/v1/stock/") && status == 422 { 422 } else { 400 };
                assert!(status == refusal && text.contains("Idempotency-Key"), "{method} {path}: {status} {text}");
            }
        }
    }
}

#[test]
fn every_changing_route_heeds_a_key_or_is_declared_repeatable() {
    in_system(async {
        for product in [Product::Service, Product::Show] {
            let mut shop = Shop::open_with(async |options| options.product = product).await;
            assert_rule_is_declared(&shop.visitor("admin").await, &office(&mut shop)).await;
            let store = shop.store.clone();
            let database = shop.chain().store(&store).unwrap().database.clone();
            assert_rule_is_declared(&Visitor::admin_of(shop.chain(), &store).await, &database).await;
            shop.close().await;
        }
    });
}

#[test]
fn a_request_is_carried_out_once_at_the_same_moment_and_across_a_restart() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        let mut answers = Vec::new();
        for call in calls() {
            let (first, second) =
                join(call.send(&admin, call.path, &call.body), call.send(&admin, call.path, &call.body)).await;
            assert_eq!((first.status, &first), (200, &second), "{}", call.path);
            assert_eq!(call.count(&admin).await, 1, "{}", call.path);
            answers.push(first);
        }

        shop.chain().crash_hq().await.unwrap();
        let admin = shop.visitor("admin").await;
        for (call, first) in calls().iter().zip(answers) {
            assert_eq!(call.send(&admin, call.path, &call.body).await, first, "{}", call.path);
            assert_eq!(call.send(&admin, call.path, &call.renamed()).await.status, 422, "{}", call.path);
            assert_eq!(call.count(&admin).await, 1, "{}", call.path);
        }
        // A late repeat does not undo what was changed since.
        for call in [items_call(), store_call()] {
            assert_eq!(call.send(&admin, "later", &call.renamed()).await.status, 200);
            assert_eq!(call.send(&admin, call.path, &call.body).await.status, 200);
            assert_eq!(call.count(&admin).await, 0, "{}", call.path);
        }
        shop.close().await;
    });
}

#[test]
fn a_refusal_leaves_its_key_free_and_a_request_that_was_cut_off_is_not_guessed_at() {
    in_system(async {
        let mut shop = Shop::open().await;
        let admin = shop.visitor("admin").await;
        let calls = [items_call(), store_call(), promotion_call()];
        for call in &calls {
            assert_eq!(call.send(&admin, "key", &json!(7)).await.status, 400, "{}", call.path);
            assert_eq!(call.send(&admin, "key", &call.body).await.status, 200, "{}", call.path);
        }

        let as_after_a_kill = "UPDATE request_key SET answer = NULL, claimed_ms = claimed_ms - 60000";
        scratch::run(&office(&mut shop).writer, as_after_a_kill, []).await.unwrap();
        let [items, store, promotion] = &calls;
        assert_eq!(items.send(&admin, "key", &items.body).await.body["code"], "OS-1106");
        assert_eq!(store.send(&admin, "key", &store.body).await.status, 200);
        assert_eq!(promotion.send(&admin, "key", &promotion.body).await.body, json!({ "id": 1 }));
        shop.close().await;
    });
}

#[test]
fn a_double_click_gets_the_first_answer_whose_password_is_not_stored() {
    in_system(async {
        let mut shop = Shop::open().await;
        let admin = shop.visitor("admin").await;
        let page = admin.page("/users").await;
        let form_id = between(&page, "name=\"form_id\" value=\"", "\"");
        let form = |name| [("form_id", form_id), ("do", "add"), ("name", name), ("role", "hq_analyst")];

        let ann = form("ann");
        let (first, second) = join(admin.submit("/users", &ann), admin.submit("/users", &ann)).await;
        assert_eq!(first, second);
        let password = shown_password(&second);
        assert!(Visitor::sign_in(&admin.at, "ann", password).await.is_some());
        let holding = "UPDATE request_key SET subject = 0 WHERE answer LIKE $1";
        let writer = office(&mut shop).writer;
        assert_eq!(scratch::run(&writer, holding, [format!("%{password}%").into()]).await.unwrap(), 0);

        // Somebody who goes back and types another name adds another user.
        assert_ne!(shown_password(&admin.submit("/users", &form("bob")).await), password);
        shop.close().await;
    });
}
