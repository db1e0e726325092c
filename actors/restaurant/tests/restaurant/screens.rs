//! Kitchen screens: proof by the browser, bump and recall.

use messages::v1::kitchen::{Outlet, OutletFault};
use restaurant::command::OrderCommand;
use restaurant::order::OrderId;
use restaurant::view::KitchenStatus;
use sandbox::browser::Browser;
use sandbox::cafe::*;
use sandbox::visitor::{PASSWORD, Visitor};
use sandbox::{in_system, until};
use serde_json::json;

async fn with_screen() -> (Cafe, Visitor) {
    let cafe = Cafe::open(Plan::cafe(1)).await;
    cafe.route(vec![Outlet { name: "kitchen".to_owned(), printer: None, backup: None }]).await;
    let cook = Visitor::admin(&cafe).await;
    (cafe, cook)
}

pub(crate) async fn light(cafe: &Cafe, order: OrderId, light: KitchenStatus) {
    cafe.sees(1, light.name(), |view| view.order_light(&view.floor.orders[&order]) == Some(light)).await;
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_screen_without_wifi_is_noticed_at_the_till_and_catches_up_in_order() {
    in_system(async {
        let (cafe, cook) = with_screen().await;
        let browser = Browser::open(cafe.folder.path()).await;
        browser.go(&format!("{}/kitchen/screen?name=kitchen", cook.at)).await;
        browser.key_in("[name=name]", "admin").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        browser.holds("document.getElementById('screen')?.textContent.includes('Nothing to cook')").await;
        browser.click("#screen").await;
        browser.holds("document.getElementById('screen-sound').textContent == 'Sound is on'").await;
        browser.value("(OscillatorNode.prototype.stop = () => { window.hasChimed = true }, true)").await;
        let first = cafe.seat(1, "7").await;
        cafe.send(1, first, &[BORSCHT]).await;
        light(&cafe, first, KitchenStatus::Has).await;
        browser.holds("window.hasChimed === true").await;

        let wifi = async |is_up: bool| {
            let line = json!({ "offline": !is_up, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
            browser.devtools("Network.enable", json!({})).await;
            browser.devtools("Network.emulateNetworkConditions", line).await;
            browser.holds(&format!("document.getElementById('screen-lost').hidden == {is_up}")).await;
        };
        wifi(false).await;
        let mut last = first;
        for table in ["3", "9", "1"] {
            last = cafe.seat(1, table).await;
            cafe.send(1, last, &[SALAD]).await;
        }
        light(&cafe, last, KitchenStatus::Lacks).await;
        assert_eq!(cafe.view(1).kitchen.board.troubles["kitchen"], OutletFault::ScreenSilent);
        cafe.pass(1);
        wifi(true).await;
        let headings = "[...document.querySelectorAll('.card h2')].map((it) => it.textContent).join()";
        browser.holds(&format!("{headings} == 'Table 7,Table 3,Table 9,Table 1'")).await;
        light(&cafe, last, KitchenStatus::Has).await;

        for width in [1024, 390] {
            let size = json!({ "width": width, "height": 768, "deviceScaleFactor": 1, "mobile": false });
            browser.devtools("Emulation.setDeviceMetricsOverride", size).await;
            browser.holds(&format!("innerWidth == {width} && document.documentElement.scrollWidth <= {width}")).await;
            browser.holds("[...document.querySelectorAll('.card button')].every((it) => it.offsetHeight >= 44)").await;
        }
        browser.click(".card .bump").await;
        light(&cafe, first, KitchenStatus::Ready).await;
        browser.close().await;
        cafe.close().await;
    });
}

#[test]
fn a_recalled_ticket_keeps_its_timer_and_a_voided_item_stays_struck_through() {
    in_system(async {
        let (cafe, cook) = with_screen().await;
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[BORSCHT, SALAD]).await;
        let soup = cafe.order(1, order).checks[0].lines[0].clone();
        let ticket = soup.tickets[0].to_string();
        let touch =
            async |touch| cook.post("/kitchen/screen", &[("name", "kitchen"), (touch, &ticket)]).await.expect("cards");
        let shows =
            async |text| until(text, async || Some(touch("seen").await).filter(|cards| cards.contains(text))).await;
        shows("<b>1 Borscht</b>").await;
        cafe.pass(4);
        assert!(touch("bump").await.contains("Nothing to cook"));
        light(&cafe, order, KitchenStatus::Ready).await;
        cafe.pass(10);
        let recalled = touch("recall").await;
        assert!(recalled.contains("card slow") && recalled.contains(">14 min<"), "{recalled}");

        cafe.run(1, OrderCommand::Void { picks: vec![(soup.id, 1)], reason: "Too late".to_owned(), is_wasted: false })
            .await;
        shows("<s>1 Borscht</s>").await;
        cafe.pass(60);
        let later = touch("seen").await;
        assert!(
            ["card late", "<s>1 Borscht</s>", "<b>1 Caesar salad</b>"].iter().all(|it| later.contains(it)),
            "{later}"
        );
        assert!(!touch("bump").await.contains("Caesar salad"));
        cafe.pass(11);
        assert!(!touch("recall").await.contains("Caesar salad"), "after ten minutes there is no recall");
        cafe.close().await;
    });
}
