//! The program `emulator` as an owner uses it: its payment page on a phone, and its control port.

use devices::checkout::{self, CheckoutState, NewCheckout, ProviderAccount};
use sandbox::browser::Browser;
use sandbox::in_system;
use sandbox::program::{Program, free_port};
use sandbox::touch::{MISFITS, VIOLATIONS};
use serde_json::{Value, json};

use super::{SITE, order};

#[test]
#[ignore = "needs Chromium, its driver, and AXE_SCRIPT, the path of axe.min.js"]
fn a_phone_is_declined_goes_back_and_pays_with_one_tap() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let api = format!("127.0.0.1:{}", free_port());
        let control_port = free_port();
        let control = format!("127.0.0.1:{control_port}");
        let arguments = ["stripe-checkout", "--tcp", &api, "--control", &control];
        let mut program = Program::start("emulator", &arguments, folder.path().join("emulator.log"));
        program.listens(control_port).await;
        let account = ProviderAccount {
            provider: "stripe".to_owned(),
            secret_key: "sk_test_emulator".to_owned(),
            webhook_secret: "whsec_emulator".to_owned(),
            address: format!("http://{api}"),
        };
        let provider = checkout::connect(&account, "EUR", SITE).unwrap();
        let shop = format!("http://{control}/");
        let order =
            NewCheckout { success_url: format!("{shop}#paid"), cancel_url: format!("{shop}#left"), ..order("25.50") };
        let page = provider.open(&order).await.unwrap();

        let browser = Browser::open(folder.path()).await;
        let phone = json!({ "width": 360, "height": 640, "deviceScaleFactor": 1, "mobile": true });
        browser.devtools("Emulation.setDeviceMetricsOverride", phone).await;
        let axe = std::fs::read_to_string(std::env::var("AXE_SCRIPT").expect("AXE_SCRIPT is set")).unwrap();
        browser.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": axe })).await;
        browser.go(&page.url).await;
        let text = browser.text("main").await;
        assert!(text.contains("25.50 EUR") && text.contains(&order.title), "{text}");
        assert_eq!([browser.value(VIOLATIONS).await, browser.value(MISFITS).await], [json!([]), json!([])]);
        browser.click("#decline").await;
        browser.holds("document.readyState === 'complete' && document.body.innerText.includes('was declined')").await;
        browser.click("#back").await;
        browser.holds("location.hash === '#left'").await;
        assert_eq!(provider.state(&page.id).await, Ok(CheckoutState::Open));
        browser.go(&page.url).await;
        browser.click("#pay").await;
        browser.holds("location.hash === '#paid'").await;
        browser.close().await;

        let Ok(CheckoutState::Paid(payment)) = provider.state(&page.id).await else { panic!("it is not paid") };
        let client = harness::http_client();
        client.post(format!("{shop}refund")).body(payment.id).send().await.unwrap();
        let listed: Value = client.get(format!("{shop}payments")).send().await.unwrap().json().await.unwrap();
        assert_eq!(listed["ok"][0]["refunded"], "25.50");
    });
}
