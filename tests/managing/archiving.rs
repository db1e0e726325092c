//! Items are archived and groups are renamed without loose ends.

use reqwest::Method;
use sandbox::in_system;
use sandbox::management::{between, shows};
use sandbox::office::until_ok;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

const GOODS: &str = r#"{"do":"item","code":"NUTS","name":"Nuts","price":"100.00","vat":"10","group":"Snaks/Salty"}
{"do":"item","code":"CHIPS","name":"Chips","price":"50.00","vat":"10","group":"Snacks"}
{"do":"item","code":"DEP","name":"Bottle","price":"5.00","vat":"10"}
{"do":"item","code":"COLA","name":"Cola","price":"60.00","vat":"10","deposit":"DEP"}
{"do":"promotion","id":1,"name":"Snack week","goods":{"groups":["snaks"]},"offer":{"x_for_y":{"count":2,"paid":1}}}
{"do":"settings","section":"quick_keys","value":{"keys":[{"item":"NUTS","label":"Nuts"}]}}
{"do":"settings","section":"loyalty","value":{"programmes":[{"asset":1,"name":"Points","from":"2026-01-01","campaigns":[{"id":1,"name":"Everyday"}],"earn":[{"name":"Salt","campaign":1,"goods":{"groups":["Snaks/Salty"]},"give":{"per_step":{"step":"10","points":"1"}}}]}]}}
{"do":"settle"}"#;
const TWO_NUTS: &str = r#"{"do":"sell","code":"NUTS","quantity":"2"}
{"do":"pay","tender":"cash","amount":"200.00","expect":{"receipt.total":"100.00"}}
{"do":"settle"}"#;

async fn deliver_nuts(owner: &Visitor) {
    let lines = json!([{ "item": "NUTS", "quantity": "12", "price": "40.00" }]);
    let count = json!({ "kind": "count", "store": "S1", "state": "posted", "lines": lines });
    owner.send_json(Method::POST, "/api/v1/stock/documents", &count).await;
}

async fn sales_by_group(owner: &Visitor) -> Vec<Value> {
    let rows = owner.json("/api/v1/reports/sales?by=group&from=2026-06-01&to=2026-06-30").await;
    rows.as_array().unwrap().iter().map(|row| json!([row["group"], row["net"]])).collect()
}

#[test]
fn promotions_points_margins_and_menus_follow_a_group_that_is_merged() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(GOODS).await;
        shop.run(TWO_NUTS).await;
        let owner = shop.visitor("admin").await;
        owner
            .submit("/stock/margins", &[("do", "rules"), ("rules.group", "Snaks"), ("rules.margin_percent", "30")])
            .await;
        let menu = json!({ "entries": [{ "what": "Snaks/Salty", "station": "bar" }], "groups": [] });
        owner.send_json(Method::PUT, "/api/v1/menu", &menu).await;

        let preview = owner.page("/catalogue/groups/rename?from=Snaks&to=snacks").await;
        for text in ["Merge the two groups", "Snack week", "/tills/settings/loyalty", "/stock/margins", "Snaks/Salty"] {
            assert!(between(&preview, "<main", "</main>").contains(text), "{text}: {preview}");
        }
        owner.submit("/catalogue/groups/rename", &[("from", "Snaks"), ("to", "Snacks")]).await;
        for path in ["/api/v1/promotions", "/api/v1/menu", "/api/v1/till-settings/loyalty", "/stock/margins"] {
            until_ok(path, async || {
                let page = owner.page(path).await;
                if page.contains("Snacks") && !page.to_lowercase().contains("snaks") { Ok(()) } else { Err(page) }
            })
            .await;
        }
        shop.run(r#"{"do":"settle"}"#).await;
        shop.run(TWO_NUTS).await;
        assert_eq!(sales_by_group(&owner).await, [json!(["Snacks/Salty", "200.00"])]);

        let below_itself = json!({ "from": "Snacks", "to": "Snacks/Old" });
        assert!(owner.try_send_json(Method::POST, "/api/v1/item-groups/rename", &below_itself).await.is_err());
        let new = [("is_new", "true"), ("name", "Pretzels"), ("price", "30"), ("vat", "10"), ("group", "snacks")];
        owner.submit("/catalogue/edit", &[&new[..], &[("unit", "pc")]].concat()).await;
        assert!(owner.page("/catalogue?group=Snacks").await.contains("Pretzels"), "it needs no code");
        shop.close().await;
    });
}

#[test]
fn an_archived_item_keeps_its_name_its_stock_and_its_code() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(GOODS).await;
        let owner = shop.visitor("admin").await;
        deliver_nuts(&owner).await;
        shop.run(TWO_NUTS).await;
        let nuts = [("code", "NUTS"), ("name", "Nuts"), ("price", "100"), ("vat", "10"), ("unit", "kg")];
        let preview = shows(&owner, "/catalogue/bulk?do=remove&pick=NUTS", "Worth 400.00").await;
        assert!(preview.contains("/tills/settings/quick_keys"));
        assert!(owner.post("/catalogue/edit", &nuts).await.unwrap_err().contains("count the item afterwards"));

        let previewed = between(&preview, "name=\"previewed\" value=\"", "\"");
        owner.submit("/catalogue/bulk", &[("do", "remove"), ("pick", "NUTS"), ("previewed", previewed)]).await;
        shop.run("{\"do\":\"settle\"}\n{\"do\":\"sell\",\"code\":\"NUTS\",\"expect\":{\"ok\":false}}").await;
        for path in ["/stock?store=S1", "/catalogue/archive?name=nut", "/catalogue/items/NUTS"] {
            assert!(between(&owner.page(path).await, "<main", "</main>").contains("Nuts"), "{path}");
        }
        assert_eq!(sales_by_group(&owner).await, [json!(["Snaks/Salty", "100.00"])]);
        let refusal = owner
            .post("/catalogue/edit", &[("is_new", "true"), ("code", "NUTS"), ("name", "Bolts")])
            .await
            .unwrap_err();
        assert!(refusal.contains("The archived item “Nuts” has this code"), "{refusal}");

        owner.submit("/catalogue/archive", &[("code", "NUTS")]).await;
        assert!(!owner.page("/catalogue/archive").await.contains("Nuts"));
        shop.run(r#"{"do":"settle"}"#).await;
        shop.run(TWO_NUTS).await;

        let answer = owner.ask(Method::DELETE, "/api/v1/items/DEP").send().await.unwrap();
        assert!(answer.text().await.unwrap().contains("“Cola” charges this as its deposit"));
        shop.close().await;
    });
}

#[test]
fn promotions_and_prices_follow_a_zone_and_a_group_of_customers_that_are_renamed() {
    const SALE: &str = r#"{"do":"settle"}
{"do":"card","number":"2900000000018"}
{"do":"sell","code":"PASTE","quantity":"2"}
{"do":"pay","tender":"cash","amount":"200.00","expect":{"receipt.total":"80.00"}}"#;
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        let address = |kind: &str, name: &str| format!("/promotions/group?of={kind}&name={name}");
        let targets = [("zones", "Nroth", "North", "S1"), ("customers", "Frends", "Best friends", "2900000000018")];
        for (kind, name, _, members) in targets {
            owner.submit(&address(kind, ""), &[("name", name), ("members", members)]).await;
        }
        shop.run(
            r#"{"do":"account","card":"2900000000018","opening":{"points":"0"}}
{"do":"prices","name":"Local","stores":["Nroth"],"rows":[{"item":"PASTE","price":"80.00"}]}
{"do":"promotion","id":1,"name":"Pair","stores":["Nroth"],"when":"customers Frends","offer":{"x_for_y":{"count":2,"paid":1}}}"#,
        )
        .await;
        shop.run(SALE).await;
        for (kind, old, new, members) in targets {
            owner.submit(&address(kind, old), &[("name", new), ("members", members)]).await;
        }
        shop.run(SALE).await;
        let promotions = owner.page("/api/v1/promotions").await;
        assert!(promotions.contains("North") && promotions.contains("Best friends"), "{promotions}");
        shop.close().await;
    });
}
