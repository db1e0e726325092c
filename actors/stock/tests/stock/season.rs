//! A clothes shop's season from an empty folder, by the pages and the till alone.

use harness::effort::real_data;
use reqwest::Method;
use sandbox::management::{between, shows};
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::json;

use crate::stock::drafts::{DraftForm, cells};

const DAY: &str = "from=2026-06-01&to=2026-06-01";
const PRINTER: [(&str, &str); 5] =
    [("do", "save"), ("name", "Desk"), ("resolution", "203"), ("width_mm", "58"), ("height_mm", "40")];

/// Both sizes cost 19.99.
struct ShirtExport {
    file: Vec<u8>,
    product: &'static str,
    small: &'static str,
    medium: &'static str,
}

async fn import(admin: &Visitor, file: Vec<u8>) {
    let upload = admin.ask(Method::POST, "/catalogue/import?preview=true").body(file).send().await.expect("an answer");
    assert!(!upload.status().is_client_error(), "{:?}", upload.text().await);
    let preview = shows(admin, "/catalogue/import", "value=\"apply\"").await;
    let id = between(&preview, "name=\"import\" value=\"", "\"");
    admin.submit("/catalogue/import/step", &[("import", id), ("do", "apply")]).await;
    shows(admin, "/catalogue/import", "was imported").await;
}

/// Makes the draft that gets this id, and types the small and the medium size into its matrix.
async fn draft(admin: &Visitor, shirt: &ShirtExport, id: i64, kind: &str, sizes: [&str; 2], price: &str) -> DraftForm {
    admin.submit("/stock/documents", &[("do", "create"), ("new", kind)]).await;
    let matrix = format!("/stock/document?id={id}&view=matrix&product={}", shirt.product);
    let page = shows(admin, &matrix, &format!("value=\"{}\"", shirt.medium)).await;
    let version = between(&page, "name=\"version\" value=\"", "\"");
    let mut form = vec![("do", "set_matrix"), ("version", version), ("matrix_price", price)];
    for (code, quantity) in [shirt.small, shirt.medium].into_iter().zip(sizes) {
        form.extend([("lines.item", code), ("lines.quantity", quantity)]);
    }
    admin.submit(&matrix, &form).await;
    DraftForm::open(admin, id).await
}

async fn buy(shop: &mut Shop, admin: &Visitor, shirt: &ShirtExport) {
    admin.submit("/stock/suppliers", &[("do", "save"), ("name", "Mill"), ("interval_days", "30")]).await;
    let order = draft(admin, shirt, 1, "order", ["6", "4"], "8.00").await;
    order.with("supplier", "1").press(admin, "post").await.expect("it is ordered");
    admin.submit("/stock/document?id=1", &[("do", "receive")]).await;
    DraftForm::open(admin, 2).await.press(admin, "post").await.expect("it is received");
    admin.submit("/stock/document?id=2", &[("do", "charge")]).await;
    let freight = DraftForm::open(admin, 3).await.with("supplier", "1").with("charge", "10.00");
    freight.press(admin, "post").await.expect("the freight is added");

    let store = shop.store.clone();
    let at_store = Visitor::admin_of(shop.chain(), &store).await;
    at_store.submit("/labels/printers", &PRINTER).await;
    let delivery = at_store.page("/stock/document?id=2").await;
    let asked = between(&delivery, "action=\"/labels/print\"", "</form>").split("<input").skip(1);
    let asked = asked.map(|input| (between(input, "name=\"", "\""), between(input, "value=\"", "\"")));
    let labels = at_store.submit("/labels/print", &Vec::from_iter(asked.chain([("do", "download")]))).await;
    assert!(labels.contains("^PQ6") && labels.contains("^PQ4"), "{labels}");
}

async fn sell(shop: &mut Shop, ShirtExport { product, small, medium, .. }: &ShirtExport) {
    let markdown = json!({ "goods": { "facets": [{ "product": product }] }, "offer": { "off": { "percent": "25" } } });
    let script = [
        json!({ "do": "scan", "at": "2026-06-01T10:00:00+03:00", "data": product, "expect": { "error.code": "asks_item" } }),
        json!({ "do": "answer", "item": small }),
        json!({ "do": "pay", "id": "sold", "tender": "cash", "amount": "19.99" }),
        json!({ "do": "exchange", "of": "@sold", "lines": [] }),
        json!({ "do": "sell", "code": medium }),
        json!({ "do": "pay", "tender": "cash", "amount": "0" }),
        json!({ "do": "sell", "code": small, "quantity": "2" }),
        json!({ "do": "place_order", "id": "kept", "kind": "layaway", "customer": { "name": "Ann" }, "deposit": "10.00" }),
        json!({ "do": "pay", "tender": "cash", "amount": "10.00" }),
        json!({ "do": "deposit", "order": "@kept", "amount": "10.00" }),
        json!({ "do": "pay", "tender": "card", "amount": "10.00" }),
        json!({ "do": "promotion", "id": 1, "name": "Sale", "goods": markdown["goods"], "offer": markdown["offer"] }),
        json!({ "do": "sell", "code": medium, "expect": { "due": "14.99" } }),
        json!({ "do": "pay", "tender": "cash", "amount": "14.99" }),
        json!({ "do": "collect", "order": "@kept", "expect": { "due": "19.98" } }),
        json!({ "do": "pay", "tender": "cash", "amount": "19.98" }),
        json!({ "do": "close_shift", "counted": "64.96", "expect": { "over_short": "0.00" } }),
        json!({ "do": "settle", "at": "2026-06-01T18:00:00+03:00" }),
    ];
    shop.run(&script.map(|line| line.to_string()).join("\n")).await;
}

async fn season(shirt: ShirtExport) {
    let mut shop = Shop::empty(async |options| options.has_fiscal_devices = false).await;
    shop.run(
        r#"{"do":"open_shift","store":"S1","till":1,"at":"2026-06-01T09:00:00+03:00","operator":"1","float":"0"}"#,
    )
    .await;
    let admin = shop.visitor("admin").await;
    import(&admin, shirt.file.clone()).await;
    shop.run(r#"{"do":"settle"}"#).await;
    buy(&mut shop, &admin, &shirt).await;
    sell(&mut shop, &shirt).await;

    // Four shirts have left at 9.00 each, with their freight.
    let margins = format!("/api/v1/reports/stock_margin?{DAY}&by=style");
    let expected = [format!("{} 74.96 38.96", shirt.product)];
    let is_posted = async || (cells(&admin, &margins, &["style", "revenue", "margin"]).await == expected).then_some(());
    until("the sales are in the stock's books", is_posted).await;
    assert_eq!(cells(&admin, &format!("/api/v1/reports/orders_deposits?{DAY}"), &["held_after"]).await, ["0.00"]);

    draft(&admin, &shirt, 4, "count", ["3", "2"], "").await.press(&admin, "post").await.expect("it is counted");
    let mut left = cells(&admin, "/stock?store=S1", &["quantity", "value"]).await;
    left.sort();
    assert_eq!(left, ["2 18.00", "3 27.00"]);
    assert_eq!(cells(&admin, "/stock/debts?", &["owed"]).await, ["90.00"]);
    admin.submit("/stock/debts?supplier=1", &[("do", "enter"), ("entry_kind", "payment"), ("amount", "90.00")]).await;
    assert_eq!(cells(&admin, "/stock/debts?", &["owed"]).await, [""; 0]);
    assert_eq!(shop.incidents().await, [""; 0]);
    shop.close().await;
}

#[test]
#[ignore = "slow"]
fn a_season_adds_up_from_the_import_to_the_payment_of_the_supplier() {
    let file = "Handle,Title,Option1 Name,Option1 Value,Variant SKU,Variant Price\n\
        linen,Linen shirt,Size,S,LIN-S,19.99\nlinen,,,M,LIN-M,19.99\n";
    in_system(season(ShirtExport { file: file.into(), product: "linen", small: "LIN-S", medium: "LIN-M" }));
}

#[test]
#[ignore = "needs OPENSTORE_SHARED"]
fn on_real_data_a_season_begins_with_an_export_of_shopify() {
    let file = std::fs::read(real_data("exports").join("shopify.csv")).expect("the export");
    let product = "example-t-shirt";
    in_system(season(ShirtExport { file, product, small: "example-shirt-s", medium: "example-shirt-m" }));
}
