//! A product is made, ordered, sold and counted by size and colour.

use domain::stock::document::{StockDocument, StockDocumentKind};
use reqwest::Method;
use sandbox::browser::Browser;
use sandbox::in_system;
use sandbox::management::between;
use sandbox::stock_room::open;
use sandbox::visitor::{PASSWORD, Visitor};
use serde_json::json;
use stock::Stock;

use crate::stock::drafts::{DraftForm, cells};

const NEW_PRODUCT: &str = "/catalogue/product/edit";
const TEE: [(&str, &str); 11] = [
    ("do", "save"),
    ("code", "TEE"),
    ("name", "T-shirt"),
    ("price", "100"),
    ("vat", "none"),
    ("brand", "Acme"),
    ("tags", "summer"),
    ("option1", "Size"),
    ("values1", "L, S, M"),
    ("option2", "Colour"),
    ("values2", "Red, Blue"),
];

/// Fills the matrix of the T-shirt in the order of its cells, and returns the address of the draft.
async fn fill_matrix(visitor: &Visitor, draft: &StockDocument, quantities: [&str; 6], price: &str) -> String {
    let address = format!("/stock/document?id={}", draft.id);
    let matrix = format!("{address}&view=matrix&product=TEE");
    let page = visitor.page(&matrix).await;
    let codes = page.split("name=\"lines.item\" value=\"").skip(1).filter_map(|rest| rest.split('"').next());
    let codes = Vec::from_iter(codes);
    assert_eq!(codes, ["TEE-S-BLUE", "TEE-M-BLUE", "TEE-L-BLUE", "TEE-S-RED", "TEE-M-RED", "TEE-L-RED"]);

    let version = between(&page, "name=\"version\" value=\"", "\"");
    let mut form = vec![("do", "set_matrix"), ("version", version), ("matrix_price", price)];
    for (code, quantity) in codes.into_iter().zip(quantities) {
        form.extend([("lines.item", code), ("lines.quantity", quantity)]);
    }
    visitor.submit(&matrix, &form).await;
    address
}

async fn draft(stock: &Stock, kind: StockDocumentKind) -> StockDocument {
    let party = if kind.has_supplier() { "1" } else { "" }.to_owned();
    stock.save("test", StockDocument { party, ..StockDocument::new(kind, "S1") }).await.expect("a draft")
}

async fn post(visitor: &Visitor, id: i64) {
    DraftForm::open(visitor, id).await.press(visitor, "post").await.expect("posted");
}

#[test]
#[ignore = "slow"]
fn a_product_is_ordered_sold_exchanged_marked_down_and_counted_by_size_and_colour() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        admin.submit(NEW_PRODUCT, &TEE).await;
        assert!(admin.post(NEW_PRODUCT, &TEE).await.expect_err("it is there").contains("TEE already"));
        shop.run(r#"{"do":"settle"}"#).await;
        stock.catch_up().await.expect("indexed");

        let order = draft(&stock, StockDocumentKind::Order).await;
        fill_matrix(&admin, &order, ["9", "9", "9", "9", "9", "9"], "").await;
        let address = fill_matrix(&admin, &order, ["2", "4", "", "0", "3", "1"], "40").await;
        let ordered = ["TEE-S-BLUE 2 80.00", "TEE-M-BLUE 4 160.00", "TEE-M-RED 3 120.00", "TEE-L-RED 1 40.00"];
        assert_eq!(cells(&admin, &address, &["item", "quantity", "amount"]).await, ordered);
        post(&admin, order.id).await;
        let delivery = stock.receive("test", order.id).await.expect("a draft");
        let address = fill_matrix(&admin, &delivery, ["2", "0", "", "", "3", "1"], "").await;
        assert_eq!(cells(&admin, &address, &["item", "expected", "received"]).await[1], "TEE-M-BLUE 4 0");
        fill_matrix(&admin, &delivery, ["2", "4", "", "", "3", "1"], "").await;
        let delivery = delivery.id;
        post(&admin, delivery).await;
        let freight = stock.charge("test", delivery).await.expect("a draft").id;
        DraftForm::open(&admin, freight)
            .await
            .with("supplier", "1")
            .with("charge", "50")
            .press(&admin, "post")
            .await
            .expect("posted");

        shop.run(
            r#"{"do":"scan","at":"2026-06-01T10:00:00+03:00","data":"TEE","expect":{"ok":false,"error.code":"asks_item"}}
{"do":"answer","item":"TEE-M-RED","expect":{"due":"100.00"}}
{"do":"pay","id":"sold","tender":"cash","amount":"100.00","expect":{"receipt.lines.0.name":"T-shirt, M / Red"}}
{"do":"exchange","of":"@sold","lines":[]}
{"do":"sell","code":"TEE-L-RED"}
{"do":"pay","tender":"cash","amount":"0"}
{"do":"promotion","id":1,"name":"Summer ends","goods":{"facets":[{"tag":"Summer"}],"except_items":["TEE-S-BLUE"]},"offer":{"off":{"percent":"30"}}}
{"do":"sell","code":"TEE-M-BLUE","expect":{"due":"70.00"}}
{"do":"sell","code":"TEE-S-BLUE","expect":{"due":"170.00"}}
{"do":"sell","code":"BAG","expect":{"due":"177.00"}}
{"do":"pay","tender":"cash","amount":"177.00"}
{"do":"settle","at":"2026-06-01T18:00:00+03:00"}"#,
        )
        .await;
        stock.catch_up().await.expect("posted");
        let days = "from=2026-06-01&to=2026-06-01";
        let by_style = cells(&admin, &format!("/api/v1/reports/sales?{days}&by=style"), &["style", "net"]).await;
        assert!(by_style.contains(&"TEE 270.00".to_owned()), "{by_style:?}");
        let by_brand = cells(&admin, &format!("/api/v1/reports/sales?{days}&by=brand"), &["brand", "net"]).await;
        assert!(by_brand.contains(&"Acme 270.00".to_owned()), "{by_brand:?}");
        let margin =
            cells(&admin, &format!("/api/v1/reports/stock_margin?{days}&by=style"), &["style", "margin"]).await;
        assert!(margin.contains(&"TEE 135.00".to_owned()), "{margin:?}");

        // An empty cell was not counted, while a zero was.
        let count = draft(&stock, StockDocumentKind::Count).await;
        fill_matrix(&admin, &count, ["0", "3", "", "", "", ""], "").await;
        post(&admin, count.id).await;
        let left = cells(&admin, "/stock?store=S1&q=t-shirt", &["item", "quantity"]).await;
        for held in ["TEE-M-BLUE 3", "TEE-M-RED 3"] {
            assert!(left.contains(&held.to_owned()), "{left:?}");
        }
        assert_eq!(admin.json("/api/v1/stock/levels?item=TEE-S-BLUE").await["levels"][0]["quantity"], "0");

        assert_eq!(cells(&admin, "/stock/debts?", &["owed"]).await, ["450.00"]);
        let payment = json!({ "kind": "payment", "amount": "450.00" });
        admin.send_json(Method::POST, "/api/v1/stock/suppliers/1/entries", &payment).await;
        assert_eq!(cells(&admin, "/stock/debts?", &["owed"]).await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn the_matrix_finds_a_product_by_name_and_takes_only_whole_pieces() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        admin.submit(NEW_PRODUCT, &TEE).await;
        admin.submit(NEW_PRODUCT, &[&[("code", "POLO"), ("name", "Polo shirt")], &TEE[..]].concat()).await;
        let order = draft(&stock, StockDocumentKind::Order).await;
        let address = format!("/stock/document?id={}&view=matrix&product=", order.id);

        let several = admin.page(&format!("{address}shirt")).await;
        assert!(several.contains("product=TEE") && several.contains("product=POLO"), "{several}");
        assert!(several.contains("Order, Dairy"), "{several}");
        assert!(admin.page(&format!("{address}polo+SHIRT")).await.contains("value=\"POLO-M-RED\""));
        assert!(admin.page(&format!("{address}milk")).await.contains("No product with variants"));

        let half = [("do", "set_matrix"), ("version", "1"), ("lines.item", "TEE-M-RED"), ("lines.quantity", "2.5")];
        let refusal = admin.post(&format!("{address}TEE"), &half).await.expect_err("half a shirt");
        assert!(refusal.contains("whole pieces") && refusal.contains("value=\"2.5\""), "{refusal}");
        shop.close().await;
    });
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn on_a_phone_a_wide_matrix_needs_no_scrolling_sideways() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        admin.submit(NEW_PRODUCT, &[&[("values1", "XS, S, M, L, XL, XXL, 3XL")], &TEE[..]].concat()).await;
        let order = draft(&stock, StockDocumentKind::Order).await;
        let browser = Browser::open(shop.folder.path()).await;
        let phone = json!({ "width": 390, "height": 844, "deviceScaleFactor": 3, "mobile": true });
        browser.devtools("Emulation.setDeviceMetricsOverride", phone).await;
        browser.go(&format!("{}/stock/document?id={}&view=matrix&product=TEE", admin.at, order.id)).await;
        browser.key_in("[name=name]", "admin").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        browser
            .holds("document.readyState == 'complete' && document.querySelectorAll('.matrix input').length == 28")
            .await;
        let is_in_view = "input => input.getBoundingClientRect().right <= 390";
        browser.holds(&format!("[...document.querySelectorAll('.matrix input')].every({is_in_view})")).await;
        assert_eq!(browser.value("document.documentElement.scrollWidth").await, 390);
        let size = "getComputedStyle(document.querySelector('.matrix td'), '::before').content";
        assert_eq!(browser.value(size).await, "\"XS\"");
        browser.close().await;
        shop.close().await;
    });
}
