//! An owner sets up mail and webhooks on pages, while the head office keeps running.

use std::path::Path;

use reqwest::Method;
use sandbox::management::{between, office, park_a_document, shows, status, user};
use sandbox::program::{Program, free_port};
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::json;
use web::rights::Role;

const NEW_MAIL: &str = "/deliveries/channel?kind=mail";
const MAIL: &str = "/deliveries/channel?id=mail";
const NEW_HOOK: &str = "/deliveries/channel?kind=webhook";
const HOOK: &str = "/deliveries/channel?id=webhook-bi";

/// The server takes the first value of a repeated field, so `changes` win.
fn mail_form<'a>(changes: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
    [changes, &[("do", "save"), ("sender", "Shop <shop@example.com>"), ("server", "127.0.0.1"), ("security", "plain")]]
        .concat()
}

async fn mail_an_order(owner: &Visitor) {
    let supplier = json!({ "name": "Dairy", "email": "orders@example.com" });
    owner.send_json(Method::POST, "/api/v1/stock/suppliers", &supplier).await;
    let lines = json!([{ "item": "MILK", "quantity": "24" }]);
    let order = json!({ "kind": "order", "store": "S1", "party": "1", "state": "posted", "lines": lines });
    let page =
        format!("/stock/document?id={}", owner.send_json(Method::POST, "/api/v1/stock/documents", &order).await["id"]);
    owner.submit(&page, &[("do", "mail")]).await;
    assert!(owner.page(&page).await.contains("orders@example.com"));
}

#[test]
#[ignore = "needs INTERFACE_PYTHON, a Python with the packages aiosmtpd and standardwebhooks"]
fn channels_from_pages_deliver_at_once_and_after_a_crash() {
    let python = std::env::var("INTERFACE_PYTHON").expect("INTERFACE_PYTHON is set");
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        let mail_port = free_port().to_string();
        let hook_port = free_port();
        let url = format!("http://127.0.0.1:{hook_port}/in");
        owner.submit(NEW_HOOK, &[("name", "bi"), ("url", &url), ("events", "receipt.closed")]).await;
        let secret = format!("whsec_{}", between(&owner.page(HOOK).await, "whsec_", "<"));
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../actors/dispatch/tests/dispatch/receiver.py");
        let args = [script, &mail_port, &hook_port.to_string(), &secret];
        let mut receiver = Program::begin(Path::new(&python), &args, shop.folder.path().join("received"));
        receiver.listens(hook_port).await;
        let got = async |part: &str| until(part, async || receiver.said().contains(part).then_some(())).await;

        owner.submit(NEW_MAIL, &mail_form(&[("server", &format!("127.0.0.1:{mail_port}"))])).await;
        owner.submit("/deliveries", &[("do", "test")]).await;
        got("A test of the mail server").await;
        owner.submit("/deliveries/channel?kind=recipient", &[("address", "ops@example.com"), ("language", "en")]).await;
        shop.run(r#"{"do":"open_shift","till":2,"operator":"2","pin":"2222","float":"100.00"}"#).await;
        park_a_document(&mut shop).await;
        got("ops@example.com").await;
        got("\"status\": null").await;

        owner
            .submit("/deliveries/channel?kind=recipient", &[("address", "nobody@example.com"), ("language", "en")])
            .await;
        owner.submit("/deliveries", &[("do", "test")]).await;
        shows(&owner, "/api/v1/alarms", "delivery_failed").await;

        shop.chain().crash_hq().await.unwrap();
        shop.run(
            "{\"do\":\"sell\",\"till\":1,\"code\":\"MILK\"}\n{\"do\":\"pay\",\"tender\":\"cash\",\"amount\":\"89.90\"}",
        )
        .await;
        got("receipt.closed").await;
        let owner = shop.visitor("admin").await;
        owner.submit("/receipts/S1/1/1", &[("do", "mail"), ("to", "buyer@example.com")]).await;
        got("buyer@example.com").await;
        mail_an_order(&owner).await;
        got(r#""files": {"order-S1-1.pdf": "%PDF-"#).await;
        let cleared = "SELECT COUNT(*) FROM node_event WHERE kind = 'alarm_cleared' AND subject = 'delivery_failed'";
        assert_eq!(db::scratch::rows::<i64>(&office(&mut shop).reader, cleared, []).await.unwrap(), [0]);

        owner.submit(MAIL, &mail_form(&[("port", &mail_port), ("security", "tls")])).await;
        until("the new settings fail with advice", async || {
            owner.submit("/receipts/S1/1/1", &[("do", "mail"), ("to", "buyer@example.com")]).await;
            owner.page("/deliveries?only=failed").await.contains("another kind of encryption").then_some(())
        })
        .await;

        owner.submit(HOOK, &[("do", "remove")]).await;
        let hq = shop.chain().hq().unwrap().clone();
        until("its sender stops", async || {
            hq.node().counted().iter().all(|child| child.path != "dispatch/webhook-bi").then_some(())
        })
        .await;
        assert!(!owner.page("/api/v1/changes").await.contains("whsec_"));
        shop.close().await;
    });
}

#[test]
fn mistakes_are_named_and_a_password_is_neither_shown_nor_sent_elsewhere() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        assert!(!owner.page("/deliveries").await.contains("Send a test"));
        let sign_in = [("user", "shop@example.com"), ("password", "s3cret:/@"), ("security", "tls")];
        for (changes, message) in [
            (&[("sender", "shop")][..], "type one address"),
            (&[("server", "smtp://example.com")], "only its name"),
            (&[("port", "70000")], "is not between"),
            (&sign_in[..2], "needs encryption"),
        ] {
            assert!(owner.post(NEW_MAIL, &mail_form(changes)).await.unwrap_err().contains(message), "{message}");
        }
        let hook = [("name", "bi"), ("url", "example.com"), ("events", "shift.closed")];
        assert!(owner.post(NEW_HOOK, &hook).await.unwrap_err().contains("must begin with"));

        owner.submit(NEW_MAIL, &mail_form(&sign_in)).await;
        assert!(owner.post(NEW_MAIL, &mail_form(&[])).await.unwrap_err().contains("set up already"));
        owner.submit(MAIL, &mail_form(&[sign_in[0], sign_in[2]])).await;
        let moved = owner.post(MAIL, &mail_form(&[sign_in[0], sign_in[2], ("server", "localhost")])).await;
        assert!(moved.unwrap_err().contains("type the password for this server"));
        for path in [MAIL, "/deliveries/channel", "/api/v1/channels", "/api/v1/changes"] {
            let page = owner.page(path).await;
            assert!(page.contains("shop@example.com") && !page.contains("s3cret"), "{page}");
        }
        assert_eq!(status(&user(&mut shop, "operator", Role::Operator, &[]).await, MAIL).await, 403);
        shop.close().await;
    });
}

#[test]
fn a_webhook_is_renamed_and_archived_by_rest_and_gets_nothing_meanwhile() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let new =
            json!({ "kind": "webhook", "name": "bi", "url": "http://127.0.0.1:9/in", "events": ["shift.closed"] });
        let mut hook = owner.send_json(Method::POST, "/api/v1/channels", &new).await;
        assert!(hook["id"] == "webhook-bi" && !hook.to_string().contains("whsec_"), "{hook}");
        assert!(owner.try_send_json(Method::POST, "/api/v1/channels", &new).await.is_err(), "its name is taken");
        let secret = between(&owner.page(HOOK).await, "whsec_", "<").to_owned();

        let mut other_name = hook.clone();
        other_name["name"] = json!("other");
        assert!(owner.try_send_json(Method::PUT, "/api/v1/channels/webhook-bi", &other_name).await.is_err());
        hook["title"] = json!("Sales board");
        hook["archived"] = json!(true);
        owner.send_json(Method::PUT, "/api/v1/channels/webhook-bi", &hook).await;
        assert!(owner.page("/deliveries/channel?archived=true").await.contains("Sales board"));
        owner.submit("/deliveries", &[("do", "test")]).await;
        assert!(!owner.page(HOOK).await.contains("Recent deliveries"));

        owner.submit(HOOK, &[("do", "unarchive")]).await;
        owner.submit("/deliveries", &[("do", "test")]).await;
        let page = owner.page(HOOK).await;
        assert!(page.contains("Recent deliveries: 1") && page.contains(&secret), "{page}");
        shop.close().await;
    });
}
