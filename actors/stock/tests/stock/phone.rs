//! A stocktake and a delivery by phone, at a store server.

use domain::stock::document::{StockDocument, StockDocumentKind};
use reqwest::Method;
use sandbox::books::document;
use sandbox::browser::Browser;
use sandbox::in_system;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::{PASSWORD, Visitor};
use serde_json::{Value, json};

use crate::stock::scenarios::{rows, sell};

const MILK: &str = "4600000000015";
const BREAD: &str = "4600000000022";

async fn scan(browser: &Browser, code: &str, times: usize) {
    browser.key_in("[name=code]", &format!("{code}\n").repeat(times)).await;
}

async fn shows(browser: &Browser, text: &str) {
    browser.holds(&format!("document.getElementById('line').textContent.endsWith({})", json!(text))).await;
}

async fn set_offline(browser: &Browser, offline: bool) {
    let conditions = json!({ "offline": offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
    browser.devtools("Network.enable", json!({})).await;
    browser.devtools("Network.emulateNetworkConditions", conditions).await;
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_stocktake_on_a_phone_loses_nothing_and_counts_nothing_twice_when_the_line_is_cut() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        enter(
            &stock,
            document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("MILK", 20, "50.00"), ("BREAD", 30, "20.00")]),
        )
        .await;
        let store = shop.store.clone();
        let browser = Browser::open(shop.folder.path()).await;
        let local = Visitor::admin_of(shop.chain(), &store).await;
        let phone = json!({ "width": 390, "height": 844, "deviceScaleFactor": 3, "mobile": true });
        browser.devtools("Emulation.setDeviceMetricsOverride", phone).await;
        browser.go(&format!("{}/stock/documents?new=count", local.at)).await;
        browser.key_in("[name=name]", "admin").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        browser.click("button[value=create]").await;
        browser.click("a[href^='/stock/scan']").await;
        browser.holds("document.getElementById('scan')?.dataset.ready == 'true' && document.documentElement.scrollWidth <= 390").await;
        shop.chain().set_time(Some(&store), at("12:00"));
        scan(&browser, MILK, 5).await;
        shows(&browser, "All scans are saved.").await;

        // The server takes these, but its answers are lost.
        let lose = "window.realFetch ??= fetch; window.fetch = async (...given) => { await realFetch(...given); window.lost = true; throw 1; }";
        browser.holds(&format!("(() => {{ {lose}; return true; }})()")).await;
        scan(&browser, MILK, 4).await;
        browser.holds("window.lost === true").await;
        shows(&browser, "Kept on this phone: 4").await;

        // The phone leaves the shop's network, and its page is loaded again.
        set_offline(&browser, true).await;
        browser.go(&format!("{}/stock/scan?id=2", local.at)).await;
        browser.holds("document.getElementById('scan')?.dataset.ready == 'true'").await;
        scan(&browser, MILK, 6).await;
        browser.key_in("[name=quantity]", "28\n").await;
        scan(&browser, BREAD, 1).await;
        scan(&browser, "2200456012505", 1).await;
        scan(&browser, "4600000000039", 1).await;
        browser.holds("document.querySelector('#scans b').textContent == '1 × Coffee'").await;
        browser.click("#scans button").await;
        shows(&browser, "Kept on this phone: 14").await;

        // It is back, but now the store has no line to the head office.
        shop.run(r#"{"do":"link","at":"2026-06-01T12:30:00+03:00","between":["store","hq"],"up":false}"#).await;
        set_offline(&browser, false).await;
        scan(&browser, MILK, 3).await;
        shows(&browser, "Kept on this phone: 17").await;
        shop.run(r#"{"do":"link","between":["store","hq"],"up":true}"#).await;
        shows(&browser, "All scans are saved.").await;
        sell(&mut shop, "13:00", "MILK", 1, "89.90").await;

        browser.click("a[href^='/stock/document?']").await;
        browser.click("button[value=post]").await;
        browser.holds("location.search.includes('done=posted')").await;
        let counted = ["BREAD,Bread,28,20.00,560.00", "CHEESE,Cheese,1.25,0.00,0.00", "MILK,Milk,17,50.00,850.00"];
        assert_eq!(rows(&admin, "/stock?store=S1").await, counted);
        browser.close().await;
        shop.close().await;
    });
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_delivery_is_typed_with_suggestions_and_scanned_by_the_camera() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let id = stock
            .save("test", document(StockDocumentKind::Delivery, "S1", at("09:00"), &[]))
            .await
            .expect("a draft")
            .id;
        let browser = Browser::open(shop.folder.path()).await;
        browser.go(&format!("{}/stock/document?id={id}", admin.at)).await;
        browser.key_in("[name=name]", "admin").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        browser.key_in("[name=add]", "toothp").await;
        browser.holds("document.querySelector('#suggestions [role=option] small')?.textContent == 'PASTE'").await;
        browser.key_in("[name=add]", "\n").await;
        browser.holds("document.activeElement.name == 'lines.quantity'").await;
        browser.retype("[name='lines.quantity']", "3\n").await;
        // A scanner does not wait for the page.
        browser.key_in("[name=add]", &format!("{BREAD}\n{BREAD}\n{MILK}\n")).await;
        let quantities = "[...document.querySelectorAll('[name=\"lines.quantity\"]')].map((it) => it.value).join()";
        browser.holds(&format!("{quantities} == '3,2,1'")).await;
        browser.click("tbody tr:last-child [name=remove]").await;
        browser.holds(&format!("{quantities} == '3,2'")).await;

        // The camera shows a grey, blurred and slanted label, whose bars are drawn by another library.
        let bars = barcoders::sym::ean13::EAN13::new(&MILK[..12]).expect("a barcode").encode();
        let camera = format!(
            "(() => {{ const canvas = Object.assign(document.createElement('canvas'), {{ width: 640, height: 480 }});
            const pen = canvas.getContext('2d'); Object.assign(pen, {{ fillStyle: '#bbb' }}).fillRect(0, 0, 640, 480);
            Object.assign(pen, {{ fillStyle: '#444', filter: 'blur(0.8px)' }}).setTransform(-1, 0, 0.1, 1, 500, 0);
            {bars:?}.forEach((bar, nth) => bar && pen.rect(3.7 * nth, 140, 3.7, 200)); pen.fill();
            setInterval(() => pen.fillRect(0, 0, 1, 1), 50); delete window.BarcodeDetector;
            navigator.mediaDevices.getUserMedia = async () => canvas.captureStream(); return true; }})()"
        );
        browser.click("a[href^='/stock/scan']").await;
        browser.holds("document.getElementById('scan')?.dataset.ready == 'true'").await;
        browser.holds(&camera).await;
        browser.click("#use-camera").await;
        browser.holds("document.querySelector('#scans small')?.textContent == 'in all 1' && document.getElementById('camera').currentTime > 2").await;
        let lines = stock.document(id).await.expect("a draft").lines;
        assert_eq!(
            lines.iter().map(|it| format!("{} {}", it.quantity, it.item)).collect::<Vec<_>>(),
            ["3 PASTE", "2 BREAD", "1 MILK"]
        );
        browser.close().await;
        shop.close().await;
    });
}

#[test]
fn scans_replace_what_was_ordered_and_late_ones_go_to_a_correction() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        enter(
            &stock,
            document(StockDocumentKind::Order, "S1", at("09:00"), &[("MILK", 10, "50.00"), ("BREAD", 5, "20.00")]),
        )
        .await;
        stock.receive("test", 1).await.expect("a draft");
        let send = async |scans: Value| -> Value {
            admin
                .ask(Method::POST, "/api/v1/stock/scans")
                .json(&scans)
                .send()
                .await
                .expect("an answer")
                .json()
                .await
                .expect("JSON")
        };
        let scan = |id: &str, code: &str, quantity: &str| json!({ "id": id, "document": 2, "code": code, "quantity": quantity });
        let mut damaged = scan("b", "]C1010460000000001517260610", "1");
        damaged["is_damaged"] = true.into();
        let taken = send(json!([
            scan("a", MILK, "8"),
            damaged,
            scan("a", MILK, "8"),
            scan("c", MILK, "-1"),
            scan("d", "\u{0}", "1")
        ]))
        .await;
        assert_eq!([0, 1, 2].map(|nth| &taken[nth]["total"]), ["8", "9", "9"]);
        assert!(taken[3]["refused"].is_string() && taken[4]["refused"].is_string(), "{taken}");
        let draft = stock.document(2).await.expect("a draft");
        assert!(
            stock
                .save("test", StockDocument { version: 1, ..draft.clone() })
                .await
                .expect_err("stale")
                .to_string()
                .contains("scanned into it")
        );
        stock.post("test", 2, draft.version).await.expect("posted");
        let lines = [
            "MILK,Milk,10,9,-1,1,8,2026-06-10,50.00,400.00,10,40.00,10",
            "BREAD,Bread,5,0,-5,0,0,,20.00,0.00,10,0.00,5",
        ];
        assert_eq!(rows(&admin, "/stock/document?id=2").await, lines);

        assert_eq!(send(json!([scan("a", MILK, "8")])).await[0]["is_late"], false);
        assert!(stock.document(3).await.is_err());
        for id in ["e", "f"] {
            assert_eq!(send(json!([scan(id, BREAD, "2")])).await[0]["is_late"], true);
        }
        stock.post("test", 3, 2).await.expect("posted");
        assert_eq!(rows(&admin, "/stock?").await, ["BREAD,Bread,4,20.00,80.00", "MILK,Milk,8,50.00,400.00"]);
        shop.close().await;
    });
}
