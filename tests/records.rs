//! A list of settings from `tests/example`, used at a head office through its page and through REST.

use example::limits::ReceiptLimit;
use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use reqwest::Method;
use runtime::clock::Clock;
use sandbox::browser::Browser;
use sandbox::visitor::{PASSWORD, Visitor};
use sandbox::webhooks::Receiver;
use sandbox::{FIXTURE, in_system, run, until};
use serde_json::{Value, json};
use web::rights::Role;

const PAGE: &str = "/receipt-limits";
const API: &str = "/api/v1/receipt-limits";
const TOKEN: &str = "tok-7f3a9c";
const SALE: &str =
    r#"{"do":"receipt","lines":[{"code":"COFFEE","quantity":"1"}],"tenders":[{"tender":"cash","amount":"349.00"}]}"#;

struct LimitsOffice {
    node: HqNode,
    owner: Visitor,
    folder: tempfile::TempDir,
}

impl LimitsOffice {
    /// It has one receipt of 349.00.
    async fn open() -> LimitsOffice {
        let folder = tempfile::tempdir().unwrap();
        let (_, _, runner) = run(folder.path(), &format!("{FIXTURE}{SALE}")).await;
        runner.into_chain().stop().await;

        let file = folder.path().join("hq.toml");
        std::fs::write(&file, format!("data = {:?}\nlisten = \"127.0.0.1:0\"", folder.path())).unwrap();
        let mut features = hq_node::features::all();
        features.push(program::records::feature::<ReceiptLimit, _>());
        let settings = HqSettings::read(&file, &features).unwrap();
        let node = HqNode::start_with(settings, Clock::system(), &features).await.unwrap();
        access::sign_in::put(node.database(), "owner", Role::HqAdmin, PASSWORD).await.unwrap();
        let owner = Visitor::sign_in(&node.pages_url(), "owner", PASSWORD).await.unwrap();
        LimitsOffice { node, owner, folder }
    }

    async fn add(&self, record: Value) -> String {
        self.owner.send_json(Method::POST, API, &record).await["id"].as_str().unwrap().to_owned()
    }

    async fn refusal(&self, method: Method, path: &str, body: Value) -> String {
        self.owner.try_send_json(method, path, &body).await.unwrap_err().to_string()
    }

    async fn stored_text(&self) -> String {
        let stored: Value = db::node_settings::read(&self.node.database().reader, "receipt_limits").await.unwrap();
        stored.to_string()
    }
}

#[test]
fn a_record_keeps_its_id_and_its_secret_and_is_logged_and_announced() {
    in_system(async {
        let office = LimitsOffice::open().await;
        let owner = &office.owner;
        let receiver = Receiver::start();
        let url = format!("http://{}/site", receiver.address);
        let hook = [("name", "site"), ("url", &url), ("events", "setting.changed")];
        owner.submit("/deliveries/channel?kind=webhook", &hook).await;

        let id = office.add(json!({ "name": "Crème", "above": "1000", "token": TOKEN })).await;
        let address = format!("{API}/{id}");
        let sheet = format!("{PAGE}?id={id}");
        let sealed_once = office.stored_text().await;
        assert!(sealed_once.contains("openstore-sealed:") && !sealed_once.contains(TOKEN), "{sealed_once}");
        owner.submit(&sheet, &[("do", "save"), ("name", "<b>Large</b>"), ("above", "1 200,50"), ("token", "")]).await;
        let mut shown = owner.json(&address).await;
        let expected =
            json!({ "id": id, "archived": false, "name": "<b>Large</b>", "above": "1200.50", "contacts": [] });
        assert_eq!(shown, expected);
        shown["archived"] = true.into();
        owner.send_json(Method::PUT, &address, &shown).await;
        assert!(office.stored_text().await.contains("openstore-sealed:"), "neither change has dropped the secret");
        assert!(!owner.page(PAGE).await.contains(&id));
        assert!(owner.page(&format!("{PAGE}?archived=true")).await.contains(&id));
        owner.submit(&sheet, &[("do", "unarchive")]).await;
        let page = owner.page(&sheet).await;
        assert!(!page.contains(TOKEN) && !page.contains("<b>Large"), "{page}");
        assert_eq!(owner.send_json(Method::DELETE, &address, &Value::Null).await, json!({ "outcome": "removed" }));
        assert_eq!(owner.json(API).await, json!({ "records": [] }));

        let actions = ["removed", "unarchived", "archived", "changed", "added"];
        let log = owner.json(&format!("/api/v1/changes?area=receipt_limits&subject={id}")).await;
        let changes = log["changes"].as_array().unwrap();
        assert_eq!(Vec::from_iter(changes.iter().map(|change| &change["action"])), actions);
        assert_eq!(changes[3]["fields"], json!({ "name": ["Crème", "<b>Large</b>"], "above": ["1000.00", "1200.50"] }));
        assert!(changes[4]["fields"]["token"][1].is_string() && !log.to_string().contains(TOKEN), "{log}");
        let plain_id = office.add(json!({ "name": "Plain", "above": "5" })).await;
        let plain_log = owner.json(&format!("/api/v1/changes?area=receipt_limits&subject={plain_id}")).await;
        assert!(!plain_log.to_string().contains("token"), "{plain_log}");
        let page = owner.page("/changes").await;
        assert!(page.contains("Receipt limits: Crème") && page.contains("Total: 1000.00 → 1200.50"), "{page}");
        for action in actions {
            let is_told =
                |data: &Value| data["list"] == "receipt_limits" && data["id"] == id && data["action"] == action;
            until(action, async || receiver.calls().iter().any(|call| is_told(&call.event["data"])).then_some(()))
                .await;
        }
        receiver.stop().await;
        office.node.shutdown().await;
    });
}

#[test]
fn what_is_used_is_archived_and_every_error_stands_at_its_field() {
    in_system(async {
        let office = LimitsOffice::open().await;
        let owner = &office.owner;
        let id = office.add(json!({ "name": "Small", "above": "100" })).await;
        let page = owner.page(&format!("{PAGE}?id={id}")).await;
        assert!(page.contains("Receipts above it: 1") && !page.contains("value=\"remove\""), "{page}");
        let removal = owner.send_json(Method::DELETE, &format!("{API}/{id}"), &Value::Null).await;
        assert_eq!(removal, json!({ "outcome": "archived" }));

        let page = owner.post(PAGE, &[("do", "add"), ("name", ""), ("above", "much")]).await.unwrap_err();
        assert!(
            page.contains("Name: it is empty.\nTotal: “much” is not an amount") && page.contains("value=\"much\""),
            "{page}"
        );
        assert_eq!([page.matches("aria-invalid").count(), page.matches(" autofocus").count()], [2, 1]);
        let page = owner.post(PAGE, &[("do", "add"), ("name", "SMALL"), ("above", "-1")]).await.unwrap_err();
        assert!(page.contains("An archived entry has this name") && page.contains("-1.00 is not between"), "{page}");

        let page = owner.post(PAGE, &[("do", "add"), ("name", "small"), ("above", "much")]).await.unwrap_err();
        assert!(page.contains("An archived entry has this name") && page.contains("is not an amount"), "{page}");

        let with_token = office.add(json!({ "name": "Secret", "above": "500", "token": TOKEN })).await;
        let without = [("do", "save"), ("name", "Secret"), ("above", "500"), ("remove_token", "true")];
        owner.submit(&format!("{PAGE}?id={with_token}"), &without).await;
        assert!(!owner.page(&format!("{PAGE}?id={with_token}")).await.contains("remove_token"));
        owner.send_json(Method::DELETE, &format!("{API}/{with_token}"), &Value::Null).await;
        let negative = office.refusal(Method::POST, API, json!({ "name": "A", "above": "-1" })).await;
        assert!(negative.contains("above: "), "{negative}");

        let misspelt = office.refusal(Method::POST, API, json!({ "name": "A", "above": "1", "tokn": "x" })).await;
        assert!(misspelt.contains("400") && misspelt.contains("tokn"), "{misspelt}");
        let unknown = office.refusal(Method::PUT, &format!("{API}/none"), json!({ "name": "A", "above": "1" })).await;
        assert!(unknown.contains("404"), "{unknown}");
        assert_eq!(owner.json(API).await["records"].as_array().unwrap().len(), 1);

        access::sign_in::put(office.node.database(), "analyst", Role::HqAnalyst, PASSWORD).await.unwrap();
        let analyst = Visitor::sign_in(&owner.at, "analyst", PASSWORD).await.unwrap();
        assert!(analyst.try_page(PAGE).await.is_none() && analyst.try_page(API).await.is_none());
        assert_eq!(analyst.json("/api/v1/changes?area=receipt_limits").await["changes"], json!([]));
        office.node.shutdown().await;
    });
}

#[test]
#[ignore = "slow; needs Chromium and its driver"]
fn rows_of_a_form_are_added_while_they_are_typed_and_can_be_removed() {
    in_system(async {
        let office = LimitsOffice::open().await;
        let browser = Browser::open(office.folder.path()).await;
        browser.go(&format!("{}{PAGE}?new=true", office.owner.at)).await;
        browser.key_in("[name=name]", "owner").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        let shown_rows =
            "[...document.querySelectorAll('.side-sheet tbody tr')].filter((row) => row.offsetHeight).length";
        browser.holds(&format!("document.querySelector('.row-add') && {shown_rows} === 1")).await;

        browser.holds("document.activeElement.name === 'name'").await;
        // The server has sent fewer blank rows than this.
        for number in 1..=10 {
            browser.key_in(&format!("tr:nth-child({number}) [name='contacts.person']"), &format!("P{number}")).await;
        }
        browser.holds(&format!("{shown_rows} === 11")).await;
        for _ in 0..8 {
            browser.click("tr:nth-child(2) .row-remove").await;
        }
        browser.key_in(".side-sheet [name=above]", "500").await;
        browser.key_in(".side-sheet [name=name]", "Large\n").await;
        assert_eq!(browser.text(".side-sheet .done").await, "Saved.");
        let contacts = json!([{ "person": "P1", "phone": "" }, { "person": "P10", "phone": "" }]);
        assert_eq!(office.owner.json(API).await["records"][0]["contacts"], contacts);
        browser.close().await;
        office.node.shutdown().await;
    });
}
