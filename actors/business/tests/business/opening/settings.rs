//! The pages Business, Taxes and Receipt of a shop that has been set up, used without a script.

use std::io::Cursor;
use std::path::Path;
use std::process::Command;

use image::{ImageFormat, Rgba, RgbaImage};
use reqwest::{Method, StatusCode};
use sandbox::program::{binary, free_port};
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::{Value, json};

use super::refusals::{claim, key_of};
use super::shop::{OWNER, PASSWORD, PIN, enter, link_in, run_in};

type Form<'a> = Vec<(&'a str, &'a str)>;

/// A PNG file of one colour.
pub(super) fn picture(width: u32, height: u32, colour: [u8; 4]) -> Vec<u8> {
    let mut file = Cursor::new(Vec::new());
    RgbaImage::from_pixel(width, height, Rgba(colour)).write_to(&mut file, ImageFormat::Png).expect("a picture");
    file.into_inner()
}

pub(super) fn business<'a>(country: &'a str, currency: &'a str, zone: &'a str) -> Form<'a> {
    let place = [("country", country), ("filled_from", country), ("currency", currency), ("zone", zone)];
    [("name", "Corner Grocer"), ("language", "en"), ("product", "store")].into_iter().chain(place).collect()
}

pub(super) fn taxes(rate: &str) -> Form<'_> {
    vec![
        ("prices_include_tax", "true"),
        ("class-0-id", "standard"),
        ("class-0-name", "Standard"),
        ("class-0-tax-0-name", "VAT"),
        ("class-0-tax-0-rate", rate),
        ("class-1-id", "zero"),
        ("class-1-name", "Zero"),
    ]
}

async fn json_at(owner: &Visitor, path: &str) -> Value {
    serde_json::from_str(&owner.page(path).await).expect("JSON")
}

async fn upload(owner: &Visitor, file: Vec<u8>) -> (StatusCode, Value) {
    let answer = owner.ask(Method::POST, "/settings/logo").body(file).send().await.expect("an answer");
    (answer.status(), answer.json().await.expect("JSON"))
}

pub(super) fn store_node(folder: &Path, args: &[&str]) {
    let output = Command::new(binary("store-node")).args(args).current_dir(folder).output().expect("it runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
#[ignore = "slow"]
fn the_owner_changes_every_answer_later_but_not_the_currency_of_past_sales() {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let port = free_port();
        let at = format!("http://127.0.0.1:{port}");
        let mut till = run_in(folder.path(), port);
        claim(&at, key_of(&link_in(&mut till).await), OWNER).await;
        let owner = Visitor::sign_in(&at, OWNER, PASSWORD).await.expect("the owner signs in");

        let nowhere = [business("GB", "GBP", "Europe/Ashcombe"), taxes("20")].concat();
        let page = owner.post("/setup/business", &nowhere).await.expect_err("no such zone");
        assert!(page.contains("“Europe/Ashcombe” is not a time zone") && page.contains("value=\"Corner Grocer\""));
        let london = [business("GB", "GBP", "Europe/London"), taxes("20")].concat();
        owner.post("/setup/business", &london).await.expect("saved");
        owner.post("/setup/items", &[]).await.expect("samples");
        owner.post("/setup/cashier", &[("cashier", "Sam"), ("pin", "12")]).await.expect_err("a short PIN");
        owner.post("/setup/cashier", &[("cashier", "Sam"), ("pin", PIN)]).await.expect("saved");
        owner.post("/setup/till", &[]).await.expect("a till without devices");
        assert!(!owner.page("/catalogue").await.contains("Set-up is not finished"));
        // A finished set-up cannot be sent again from an old tab.
        owner.post("/setup/business", &[business("GB", "GBP", "Europe/London"), taxes("1")].concat()).await.ok();
        let rate_in = |section: &Value| section["classes"][0]["taxes"][0]["rate"].clone();
        assert_eq!(rate_in(&json_at(&owner, "/api/v1/till-settings/tax").await), "20");

        // Before the first sale the country can still change, and its coins and rounding follow.
        owner.post("/settings/business", &business("IE", "EUR", "Europe/Dublin")).await.expect("saved");
        assert_eq!(json_at(&owner, "/api/v1/till-settings/cash").await["round_to"], "0.05");
        let page = owner.post("/settings/business", &business("IE", "GBP", "Europe/Dublin")).await.expect_err("two");
        assert!(page.contains("does not trade in GBP"));

        let day_end = async || json_at(&owner, "/api/v1/business").await["day_end_hour"].clone();
        assert_eq!(day_end().await, 0, "a shop begins with midnight");
        let ending_at = |hour| [vec![("day_end_hour", hour)], business("IE", "EUR", "Europe/Dublin")].concat();
        let page = owner.post("/settings/business", &ending_at("12")).await.expect_err("that is noon");
        assert!(page.contains("is not an hour from 0 to 11"));
        owner.post("/settings/business", &ending_at("4")).await.expect("saved");

        let renamed = [vec![("name", "Mill Grocer")], business("IE", "EUR", "Europe/Dublin")].concat();
        owner.post("/settings/business", &renamed).await.expect("saved");
        let is_renamed = async || (!owner.page("/business/stores").await.contains("Corner Grocer")).then_some(());
        until("its only store follows", is_renamed).await;
        assert_eq!(day_end().await, 4, "a form without the field leaves it");
        for (sent, hour) in [
            (json!({ "name": "Mill Grocer", "day_end_hour": 5 }), json!(5)),
            (json!({ "name": "Mill Grocer" }), json!(5)),
            (json!({ "name": "Mill Grocer", "day_end_hour": null }), json!(null)),
        ] {
            assert_eq!(owner.send_json(Method::PUT, "/api/v1/stores/S0001", &sent).await["day_end_hour"], hour);
        }

        owner.post("/settings/taxes", &taxes("23 %")).await.expect("saved");
        let page = owner.post("/settings/taxes", &taxes("23")[..5]).await.expect_err("bread has that class");
        assert!(page.contains("“Zero” cannot be removed") && page.contains("Sourdough loaf"));
        assert!(page.contains("value=\"Zero\""), "the class is back in the form");
        let stale = [taxes("21"), vec![("seen", "what was there before")]].concat();
        assert!(owner.post("/settings/taxes", &stale).await.expect_err("stale").contains("Somebody changed"));
        owner.post("/settings/taxes", &[taxes("13,5"), vec![("store", "S0001")]].concat()).await.expect("saved");
        assert!(owner.page("/settings/taxes").await.contains("rates of their own: Mill Grocer"));
        let own = json_at(&owner, "/api/v1/till-settings/tax/S0001").await;
        assert_eq!((rate_in(&own), own["classes"].as_array().map(Vec::len)), (json!("13.5"), Some(1)));
        assert_eq!(rate_in(&json_at(&owner, "/api/v1/till-settings/tax").await), "23");

        let (status, refusal) = upload(&owner, b"GIF89a, or anything else".to_vec()).await;
        assert!(status == 422 && refusal["text"].as_str().is_some_and(|text| text.contains("not a PNG or JPEG")));
        assert_eq!(upload(&owner, picture(50, 50, [0, 0, 0, 0])).await.0, 422, "nothing would be printed");
        assert_eq!(upload(&owner, picture(6_001, 2, [0, 0, 0, 255])).await.0, 422, "too wide");
        let (_, logo) = upload(&owner, picture(768, 100, [0, 0, 0, 255])).await;
        let logo = logo["value"].as_str().expect("a logo");
        let receipt = [("columns", "32"), ("header", "Open daily\r\n8 to 8"), ("footer", ""), ("logo", logo)];
        owner.post("/settings/receipt", &receipt).await.expect("saved");
        let text = json_at(&owner, "/api/v1/till-settings/receipt_text").await;
        assert_eq!(text["header"], "Open daily\n8 to 8");
        assert_eq!([&text["logo"]["width"], &text["logo"]["height"]], [384, 50]);

        till.open_shift_with(PIN).await;
        enter(&mut till, "1", "Sourdough loaf").await;
        super::pay(&mut till).await;
        let has_arrived = async || owner.page("/receipts").await.contains("3.40").then_some(());
        until("the receipt at the head office", has_arrived).await;
        let reports = owner.page("/reports").await;
        assert!(reports.contains("/stock_margin") && !reports.contains("/chain_") && !reports.contains("/venues_"));
        let page = owner.post("/settings/business", &business("GB", "GBP", "Europe/London")).await.expect_err("sold");
        assert!(page.contains("Sales have been made in EUR"));
        assert_eq!(json_at(&owner, "/api/v1/business").await["currency"], "EUR");

        // A job elsewhere on the machine makes a backup, and the shop comes back from it alone in an empty folder.
        let elsewhere = tempfile::tempdir().expect("a folder");
        let new_machine = elsewhere.path().join("new");
        std::fs::create_dir(&new_machine).expect("a folder");
        let settings = folder.path().join("store.toml");
        store_node(elsewhere.path(), &["backup", "copy", "--config", settings.to_str().expect("a plain path")]);
        drop(till);
        store_node(&new_machine, &["restore", "../copy"]);
        let mut till = run_in(&new_machine, port);
        till.shows("Mill Grocer").await;
        let owner = until("the pages", async || Visitor::sign_in(&at, OWNER, PASSWORD).await).await;
        assert_eq!(json_at(&owner, "/api/v1/business").await["name"], "Mill Grocer");
        assert!(owner.page("/receipts").await.contains("3.40"));
    });
}
