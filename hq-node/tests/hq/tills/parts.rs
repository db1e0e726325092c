//! Loyalty and label scales are edited part by part.

use reqwest::Method;
use sandbox::office::Office;
use serde_json::{Value, json};

use super::browser::OpenForm;

const REFERENCE: &str = include_str!("../../../../docs/reference/till-settings.md");

async fn stored(office: &Office, section: &str) -> Value {
    office.json(Method::GET, &format!("/api/v1/till-settings/{section}"), Value::Null).await.1
}

async fn form(office: &Office, section: &str, part: &str) -> OpenForm {
    OpenForm::at(office, &format!("/tills/settings/{section}?part={part}")).await
}

/// Posts the manual's example as the form of the releases did.
async fn post_example(office: &Office, section: &str) {
    let chapter = REFERENCE.split(&format!("\n## {section}\n")).nth(1).unwrap();
    let example = chapter.split("```").nth(1).unwrap().trim_start_matches("json");
    office.send(&format!("/tills/settings/{section}"), &[("json", example)]).await.unwrap();
}

#[actix::test]
async fn every_part_of_the_manuals_examples_goes_through_its_form_unchanged() {
    let office = Office::open().await;
    for (section, count) in [("loyalty", 12), ("scales", 2)] {
        post_example(&office, section).await;
        let before = stored(&office, section).await;
        let mut parts = vec![String::new()];
        for index in 0..count {
            let page = office.get(&format!("/tills/settings/{section}?part={}", parts[index])).await.1;
            assert!(!page.contains(">part-"), "a text is missing: {page}");
            form(&office, section, &parts[index]).await.save(&office).await;
            assert_eq!(stored(&office, section).await, before, "{}", parts[index]);
            let links = page.split("class=\"cover\"").skip(1).map(|link| link.split(['=', '"']).nth(3).unwrap());
            parts.extend(links.map(str::to_owned));
        }
        assert_eq!(parts.len(), count);
    }
    office.node.shutdown().await;
}

#[actix::test]
async fn parts_are_added_renamed_and_removed_and_refusals_name_their_fields() {
    let office = Office::open().await;
    post_example(&office, "loyalty").await;
    let open = async |part: &str| form(&office, "loyalty", &format!("programmes.{part}")).await;

    open("0.tiers.levels.new").await.with("name", "Bronze").with("from", "5000").save(&office).await;
    let rule = open("0.earn.new").await.with("name", "Regulars").with("when.tiers", "Bronze");
    let rule = rule.with("give.points", "101").refused(&office, 422, "Customers earn").await;
    let rule = rule.with("give", "per_step").refused(&office, 422, "For each amount").await.with("give.step", "2,50");
    let rule = rule.with("goods.items", "NOPE").refused(&office, 422, "“NOPE” is not").await;
    rule.with("goods.items", "").save(&office).await;
    open("0.tiers.levels.0").await.with("name", "Copper").save(&office).await;

    let removal = open("0.earn.0").await.with("do", "remove");
    assert_eq!(removal.save(&office).await, removal.save(&office).await, "a double click removes one rule");
    removal.with("form_id", "of-another-tab").refused(&office, 409, "Happy hours").await;
    open("0.campaigns.0").await.with("do", "remove").refused(&office, 422, "campaign").await;
    open("new").await.save(&office).await;

    let programmes = stored(&office, "loyalty").await["programmes"].take();
    let added = &programmes[0]["earn"][4];
    assert_eq!(added["give"], json!({ "per_step": { "step": "2.50", "points": "101.00" } }));
    assert_eq!(added["when"]["tiers"], json!(["Copper"]));
    assert_eq!(programmes[1]["earn"], programmes[0]["earn"]);
    for part in ["programmes.7", "programmes.new.earn.0", "gift", "programmes"] {
        assert_eq!(office.get(&format!("/tills/settings/loyalty?part={part}")).await.0, 404, "{part}");
    }
    office.node.shutdown().await;
}
