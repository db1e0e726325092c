//! Webhooks about items and prices.

use reqwest::Method;
use sandbox::shop::Shop;
use sandbox::webhooks::Receiver;
use sandbox::{in_system, until};
use serde_json::{Value, json};

#[test]
fn a_webhook_hears_of_changed_and_removed_items_and_of_published_prices() {
    in_system(async {
        let receiver = Receiver::start();
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        let url = format!("http://{}/site", receiver.address);
        let hook = [("name", "site"), ("url", &url), ("events", "items.changed"), ("events", "prices.changed")];
        owner.submit("/deliveries/channel?kind=webhook", &hook).await;
        let hears = async |kind: &str, field: &str, code: &str| {
            let names_it =
                |event: &Value| event["data"][field].as_array().is_some_and(|codes| codes.contains(&code.into()));
            let is_told = |event: Value| event["type"] == kind && names_it(&event);
            until(code, async || receiver.calls().into_iter().any(|call| is_told(call.event)).then_some(())).await;
        };

        let tea = json!([{ "code": "TEA", "name": "Tea", "price": "1.00", "vat": "10" }]);
        owner.send_json(Method::POST, "/api/v1/items", &tea).await;
        owner.send_json(Method::DELETE, "/api/v1/items/PASTE", &Value::Null).await;
        let prices = json!({ "name": "Cheap", "rows": [{ "item": "MILK", "price": "80.00" }] });
        owner.send_json(Method::POST, "/api/v1/price-documents", &prices).await;
        hears("items.changed", "changed", "TEA").await;
        hears("items.changed", "removed", "PASTE").await;
        hears("prices.changed", "items", "MILK").await;
        shop.close().await;
        receiver.stop().await;
    });
}
