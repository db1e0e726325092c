//! Webhooks about items, prices and customers.

use reqwest::Method;
use sandbox::shop::Shop;
use sandbox::webhooks::Receiver;
use sandbox::{in_system, until};
use serde_json::{Value, json};

#[test]
fn a_webhook_hears_of_changed_and_removed_items_of_published_prices_and_of_customers() {
    in_system(async {
        let receiver = Receiver::start();
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        let url = format!("http://{}/site", receiver.address);
        let hook = [("name", "site"), ("url", &url), ("events", "items.changed"), ("events", "prices.changed")];
        let more = ["customers.changed", "till_settings.changed"].map(|event| ("events", event));
        owner.submit("/deliveries/channel?kind=webhook", &[&hook[..], &more].concat()).await;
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
        owner.submit("/tills/settings/quick_keys", &[("keys.item", "TEA"), ("keys.label", "")]).await;
        hears("till_settings.changed", "changed", "quick_keys").await;

        shop.run(r#"{"do":"account","card":"7000000077","name":"Vera","opening":{"points":"1"}}"#).await;
        let id = owner.json("/api/accounts/customers/7000000077").await["owner"].take();
        let names_her = |event: &Value| event["data"]["changed"].as_array().is_some_and(|ids| ids.contains(&id));
        let call =
            until("the customer", async || receiver.calls().into_iter().find(|call| names_her(&call.event))).await;
        assert!(
            call.event["type"] == "customers.changed" && !call.event.to_string().contains("Vera"),
            "{}",
            call.event
        );
        assert_eq!(owner.json(&format!("/api/accounts/owners/{id}")).await["name"], "Vera");
        assert_eq!(owner.json("/api/v1/prices/MILK?store=S1").await["price"], "80.00");
        shop.close().await;
        receiver.stop().await;
    });
}
