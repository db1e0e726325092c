//! The files of the last evening replace those of the rehearsal, and stores keep their own prices and taxes.

use reqwest::Method;
use serde_json::{Value, json};

use super::{MovingShop, PAGE};

const CUSTOMERS: &str = "First Name,Last Name,Email Address,Phone Number,Square Customer ID\n";
const ITEMS: &str = "Token,Item Name,Variation Name,SKU,Price,Current Quantity Main St,Option Name 1,Option Value 1\n";
const SALES: &str = "Date,Time,Item,Qty,SKU,Gross Sales,Discounts,Net Sales,Tax,Transaction ID,Event Type,Location\n";

impl MovingShop {
    async fn move_in(&self, files: &[&str]) -> String {
        for file in files {
            self.upload("file.csv", *file).await.unwrap();
        }
        self.html(PAGE).await;
        self.press(&[("do", "move")]).await
    }

    async fn read(&self, path: &str) -> Value {
        self.office.json(Method::GET, path, Value::Null).await.1
    }

    async fn balance(&self, number: &str) -> String {
        let customer = self.read(&format!("/api/accounts/customers/{number}")).await;
        customer["wallets"][0]["balance"].as_str().unwrap_or_else(|| panic!("{number}: {customer}")).to_owned()
    }
}

#[actix::test]
async fn newer_balances_replace_older_ones_and_all_go_back() {
    let shop = MovingShop::open().await;
    let customers = format!("{CUSTOMERS}Ann,Lee,ann@example.com,2125550101,C1\nBob,Ray,bob@example.com,,C2\n");
    let cards = "Gift card number,Balance,Expires\n77830001,50.00,\n77830002,10.00,\n77830003,20.00,2020-01-31\n";
    shop.move_in(&[&customers, "Name,Phone,Points\nAnn Lee,2125550101,272\n", cards]).await;
    assert_eq!(shop.balance("2125550101").await, "272.00");
    assert!(!shop.text("/accounts/5").await.contains("20.00"), "expired money never comes in");

    let customers = format!("{CUSTOMERS}Bob,Ray,robert@example.com,2125550102,C2\n");
    let cards = "Gift card number,Balance\n77830001,0.00\n77830002,35.00\n";
    shop.move_in(&[&customers, "Name,Phone,Points\nAnn Lee,2125550101,72\n", cards]).await;
    for (number, expected) in [("77830001", "0.00"), ("77830002", "35.00"), ("2125550101", "72.00")] {
        assert_eq!(shop.balance(number).await, expected, "{number}");
    }
    assert!(shop.text("/accounts/2").await.contains("robert@example.com"), "Square's id has found him");

    let page = shop.press(&[("do", "undo")]).await;
    assert!(page.contains("The move was undone.") && !page.contains("Left as they are"), "{page}");
    assert!(shop.text("/accounts/4").await.contains("Gift $0.00"));
    shop.press(&[("do", "move")]).await;
    assert_eq!(shop.balance("77830002").await, "35.00", "the newer file wins again");
    shop.close().await;
}

#[actix::test]
async fn rows_stay_their_items_when_skus_change_or_are_shared() {
    let shop = MovingShop::open().await;
    let rows = "T1,Candle,\"Small, red\",CAN-S,8.00,23,Size,S\nT2,Honey,Regular,HON,6.00,5,,\nT3,Scarf,Regular,HON,30.00,,,\n\
                T4,Gift Certificate,Regular,GC,50.00,,,\n";
    shop.move_in(&[&format!("{ITEMS}{rows}")]).await;
    assert_eq!(shop.item("CAN-S").await["variant_options"], json!(["Size: S"]));
    assert_eq!([&shop.item("GC").await["gift_card"], &shop.item("GC").await["vat"]], [&json!(true), &json!("none")]);

    shop.put("items/HON", json!({ "name": "Wild honey", "price": "6.00", "tax_class": "taxed" })).await;
    let rows = "T1,Candle,\"Small, red\",CAN-S,8.00,-1,Size,S\nT2,Honey,Regular,HONEY-1,6.00,4,,\n";
    let sold = "2026-05-01,10:00:00,Scarf,1,HON,$30.00,$0.00,$30.00,$3.00,A1,Payment,Main St\n\
                2026-05-01,10:05:00,Honey,1,HONEY-1,$6.00,$0.00,$6.00,$0.60,A2,Payment,Main St\n";
    shop.move_in(&[&format!("{ITEMS}{rows}"), &format!("{SALES}{sold}")]).await;
    assert_eq!(shop.stock("S1").await, "HON 4");
    assert_eq!(shop.item("HON").await["name"], "Wild honey");
    assert_eq!(shop.sales("product").await, ["HON 6.60 0.00 0.60", "T3 33.00 0.00 3.00"]);
    let tax_return = shop.text("/money/tax?from=2026-05-01&to=2026-05-31").await;
    assert!(tax_return.contains("it sold $36.00 and charged $3.60 of tax"), "{tax_return}");
    shop.close().await;
}

#[actix::test]
async fn a_store_keeps_its_own_price_and_tax() {
    let shop = MovingShop::open().await;
    let classes = json!([{ "id": "taxed", "name": "Taxed", "taxes": [{ "name": "Port tax", "rate": "8" }] }]);
    shop.put("till-settings/tax/S2", json!({ "price_vat": "added", "classes": classes })).await;
    let items = "Token,Item Name,SKU,Price,Price Main St,Price Harbour,Tax - Sales (10%),Tax - Port (8%)\n\
                 T1,Tote,TOTE,22.00,,20.00,Y,Y\n";
    let sold = "2026-05-01,10:00:00,Tote,1,TOTE,$22.00,$0.00,$22.00,$2.20,A1,Payment,Main St\n\
                2026-05-01,10:05:00,Tote,1,TOTE,$20.00,$0.00,$20.00,$1.60,A2,Payment,Harbour\n";
    let page = shop.move_in(&[items, &format!("{SALES}{sold}")]).await;
    assert!(page.contains("2 of 2 receipts agree") && page.contains("One price of a single store"), "{page}");
    assert_eq!(shop.item("TOTE").await["tax_class"], "taxed");
    for (store, price) in [("S1", "22.00"), ("S2", "20.00")] {
        assert_eq!(shop.read(&format!("/api/v1/prices/TOTE?store={store}")).await["price"], price);
    }
    shop.move_in(&[&items.replace("22.00,,20.00", "24.00,,")]).await;
    assert_eq!(shop.read("/api/v1/prices/TOTE?store=S2").await["price"], "24.00");
    shop.move_in(&[&items.replace("20.00", "19.00")]).await;
    shop.press(&[("do", "undo")]).await;
    let document = shop.text("/price-documents/2").await;
    assert!(document.contains("ended early"), "{document}");
    shop.move_in(&[]).await;
    assert_eq!(shop.read("/api/v1/prices/TOTE?store=S2").await["price"], "19.00", "the newest file wins again");
    shop.close().await;
}

#[actix::test]
async fn an_amount_beside_a_tax_is_a_question_and_a_masked_card_is_refused() {
    let shop = MovingShop::open().await;
    let sales =
        "Invoice No,Invoice Date,Item,Qty,Rate,Amount,Sales Tax,Branch\n1,2026-05-01,Mug,2,10.00,20.00,1.20,Harbour\n";
    shop.upload("sales.csv", sales).await.unwrap();
    shop.answer("include the tax?", "tax-included=no").await;
    shop.move_in(&[]).await;
    assert_eq!(shop.sales("store").await, ["S2 21.20 0.00 1.20"]);
    shop.upload("cards.csv", "Gift card number,Balance\n************1234,5.00\n").await.unwrap();
    assert!(shop.text(PAGE).await.contains("is not a card or phone number"));
    shop.close().await;
}
