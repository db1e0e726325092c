//! A large import logs its changes in packs, and nobody who reads the log can tell.

use reqwest::Method;
use sandbox::in_system;
use sandbox::management::json;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

const ITEMS: usize = 2_250;

async fn import(admin: &Visitor, price: &str) {
    let rows = String::from_iter((0..ITEMS).map(|number| format!("P{number},Їжак №{number}.,{price},10\n")));
    let request = admin.ask(Method::POST, "/api/v1/items/import").body(format!("code,name,price,vat\n{rows}"));
    let report: Value = request.send().await.expect("an answer").json().await.expect("JSON");
    assert_eq!(report.get("import").unwrap_or(&report)["phase"], "done", "{report}");
}

#[test]
#[ignore = "slow"]
fn every_change_of_a_large_import_is_listed_found_and_undone_alone() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        import(&admin, "10.00").await;
        import(&admin, "11.00").await;

        let mut listed = Vec::new();
        let mut before = String::new();
        loop {
            let page = json(&admin, &format!("/api/v1/changes?area=items&before={before}")).await;
            let repriced = page["changes"].as_array().unwrap().iter().filter(|entry| entry["action"] == "changed");
            listed.extend(repriced.map(|entry| entry["subject"].as_str().unwrap().to_owned()));
            let Some(next) = page["next_before"].as_str() else { break };
            next.clone_into(&mut before);
        }
        assert_eq!(listed, Vec::from_iter((0..ITEMS).rev().map(|number| format!("P{number}"))));

        let found = json(&admin, "/api/v1/changes?subject=P2200").await["changes"].take();
        assert_eq!(found.as_array().unwrap().len(), 1);
        assert_eq!(found[0]["fields"], json!({ "price": ["10.00", "11.00"] }));
        assert_eq!(json(&admin, "/api/v1/changes?text=їЖАК №2200.").await["changes"], found);
        assert_eq!(json(&admin, "/api/v1/changes?subject=P2200&area=users").await["changes"], json!([]));

        let id = found[0]["id"].as_str().unwrap();
        assert!(id.ends_with("n0200"), "the entry {id} is not in a pack");
        assert!(admin.page(&format!("/changes/entry?id={id}")).await.contains("11.00"));
        admin.submit("/catalogue/undo", &[("id", id)]).await;
        assert_eq!(json(&admin, "/api/v1/items/P2200").await["price"], "10.00");
        let history = json(&admin, "/api/v1/changes?subject=P2200").await["changes"].take();
        assert_eq!([&history[0]["who"], &history[1]["id"]], ["admin", id]);
        shop.close().await;
    });
}
