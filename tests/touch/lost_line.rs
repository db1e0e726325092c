//! Bad Wi-Fi, reloads, double taps and repeated requests lose no receipt and double no money.

use messages::v1::machines::ScreenRole;
use sandbox::in_system;
use sandbox::terminal::{BREAD, MILK};
use sandbox::touch::Tablet;
use serde_json::json;

use super::TouchShop;
use crate::faultproxy::{Fault, FaultProxy, Way};

const OFFLINE: &str = "Not connected to the till";

async fn cut_and_mend(wifi: &FaultProxy, tablet: &Tablet) {
    wifi.set(Fault::Refuse);
    wifi.cut_all();
    tablet.shows(OFFLINE).await;
    wifi.set(Fault::None);
    tablet.hides(OFFLINE).await;
}

async fn begin_payment(tablet: &Tablet) {
    tablet.scan(MILK).await;
    tablet.tap("Pay 89.90").await;
    tablet.spot_of("Card").await;
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_line_that_is_cut_at_any_step_of_a_payment_leaves_one_charge_and_one_receipt() {
    in_system(async {
        let mut shop = TouchShop::open().await;
        let wifi = FaultProxy::to(shop.server.address).await;
        let tablet = Tablet::switch_on().await;
        shop.pair_through(wifi.address(), &tablet, ScreenRole::Till).await;

        // The tap never arrives. The page notices the silence by itself, and does not send the tap again.
        begin_payment(&tablet).await;
        wifi.set(Fault::Swallow);
        tablet.tap("Card").await;
        tablet.shows(OFFLINE).await;
        cut_and_mend(&wifi, &tablet).await;
        tablet.shows("may not have reached the till").await;
        assert!(shop.charges().is_empty());
        tablet.tap_all(&["OK", "Card"]).await;
        tablet.shows("Receipt S1/1-1").await;

        // The tap arrives and its answer does not, so the cashier taps again.
        begin_payment(&tablet).await;
        let card = tablet.spot_of("Card").await;
        wifi.set_way(Way::Down, Fault::Swallow);
        tablet.touch(&card).await;
        tokio::time::sleep(std::time::Duration::from_millis(400)).await;
        tablet.touch(&card).await;
        tablet.shows(OFFLINE).await;
        cut_and_mend(&wifi, &tablet).await;
        tablet.tap("OK").await;
        tablet.shows("Receipt S1/1-2").await;

        for (number, device) in [(3, "terminal"), (4, "fiscal")] {
            shop.shop.run(&format!(r#"{{"do":"device","device":"{device}","fault":"slow:300ms"}}"#)).await;
            begin_payment(&tablet).await;
            tablet.tap("Card").await;
            tablet.hides("Send 89.90 to the terminal").await;
            cut_and_mend(&wifi, &tablet).await;
            tablet.shows(&format!("Receipt S1/1-{number}")).await;
            shop.shop.run(&format!(r#"{{"do":"device","device":"{device}","fault":"none"}}"#)).await;
        }

        assert_eq!(shop.charges(), ["89.90"; 4]);
        assert_eq!(shop.closed_receipts().await.len(), 4);
        tablet.switch_off().await;
        shop.close().await;
    });
}

/// Makes the page send its next input twice, under two numbers and with `later_ms` between their times.
fn repeat_next_tap(later_ms: u64) -> String {
    format!(
        "tillLine.socket.send = function (text) {{
            delete this.send;
            this.send(text);
            this.send(text);
            const again = JSON.parse(text);
            again.number += 1;
            again.input.tap.at_ms += {later_ms};
            WebSocket.prototype.send.call(this, JSON.stringify(again));
        }}"
    )
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn double_taps_count_once_and_a_reload_returns_to_the_receipt_without_the_stores_server() {
    in_system(async {
        let mut shop = TouchShop::open().await;
        let tablet = shop.tablet(ScreenRole::Till).await;
        let store = shop.shop.store.clone();
        shop.shop.chain().kill_store(&store).await.unwrap();
        let reload = async || {
            tablet.browser.go(&format!("http://{}/", shop.server.address)).await;
            tablet.shows("No server: keep selling").await;
        };

        tablet.scan(BREAD).await;
        tablet.spot_of("Pay 45.50").await;
        tablet.browser.value(&repeat_next_tap(150)).await;
        tablet.tap("Bag").await;
        tablet.shows("2 items").await;
        reload().await;

        // Even long after the first, a second tap on a part of the payment was meant for a page that has gone.
        tablet.tap("Pay 52.50").await;
        tablet.key_in("20").await;
        tablet.spot_of("Take cash 20.00").await;
        tablet.browser.value(&repeat_next_tap(5_000)).await;
        tablet.tap("Take cash 20.00").await;
        tablet.shows("Left to pay 32.50").await;
        reload().await;
        tablet.tap("Card").await;
        tablet.shows("Receipt S1/1-1").await;

        let obstacles = tablet.browser.devtools("Page.getInstallabilityErrors", json!({})).await;
        assert_eq!(obstacles["installabilityErrors"], json!([]));
        assert_eq!(shop.charges(), ["32.50"]);
        assert_eq!(shop.closed_receipts().await[0].lines.len(), 2);
        tablet.switch_off().await;
        shop.close().await;
    });
}
