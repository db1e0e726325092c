//! A business in dollars: its wallets, its customers' phones, and whatever names another currency.

use exchange::settings::PartnerSettings;
use messages::codec::to_body;
use messages::v1::business::{BUSINESS, Business};
use reqwest::Method;
use sandbox::shop::Shop;
use sandbox::visitor::{PASSWORD, Visitor};
use sandbox::{eventually, in_system};
use serde_json::{Value, json};
use web::rights::Role;

use super::{PATIENCE, draft_a_delivery, invoice_lines};

async fn set_up_in_dollars(shop: &mut Shop) {
    let business = json!({
        "name": "Grocery", "country": "US", "currency": "USD", "zone": "America/New_York", "language": "en", "product": "store",
    });
    let business: Business = serde_json::from_value(business).expect("a business");
    let office = shop.chain().hq().expect("it runs");
    let transaction = office.database().begin().await.expect("a transaction");
    let rows = vec![(Business::KEY.to_owned(), to_body(&business))];
    link::datasets::put(&transaction, BUSINESS, rows).await.expect("a row");
    transaction.commit().await.expect("it is stored");
    eventually("the pages know the currency", PATIENCE, || async { office.site().directory().currency() }).await;
}

/// The status and the text of the answer.
async fn top_up(caller: &Visitor, asset: u32) -> (u16, String) {
    let body = json!({ "number": "2125550123", "wallet": "prepaid", "asset": asset, "amount": "5.00" });
    let request = caller.ask(Method::POST, "/api/accounts/topup").header("Idempotency-Key", format!("in-{asset}"));
    let answer = request.json(&body).send().await.expect("an answer");
    (answer.status().as_u16(), answer.text().await.expect("a text"))
}

#[test]
fn wallets_follow_the_currency_of_the_business_and_take_no_other() {
    in_system(async {
        let mut shop = Shop::open().await;
        let office = shop.chain().hq().expect("it runs").database().clone();
        access::sign_in::put(&office, "webshop", Role::Shop, PASSWORD).await.expect("a caller");
        let admin = shop.visitor("admin").await;
        let webshop = shop.visitor("webshop").await;
        let anna = [("name", "Anna"), ("phone", "+1 212 555 0123"), ("prepaid", "true")];
        admin.post("/accounts", &anna).await.expect("a customer");
        let customer = async || -> Value {
            serde_json::from_str(&admin.page("/api/accounts/customers/2125550123").await).expect("JSON")
        };
        let path = format!("/accounts/{}", customer().await["owner"]);
        let page = admin.page(&path).await;
        assert!(page.contains("prepaid (RUB)") && !page.contains("(212) 555-0123"), "{page}");
        assert_eq!(top_up(&webshop, 643).await.0, 200);

        set_up_in_dollars(&mut shop).await;
        let page = admin.page(&path).await;
        assert!(page.contains("prepaid (USD)") && page.contains("(212) 555-0123") && !page.contains("RUB"), "{page}");
        assert_eq!(top_up(&webshop, 840).await.0, 200);
        let (status, refusal) = top_up(&webshop, 978).await;
        assert!(status == 404 && refusal.contains("this business trades in USD"), "{refusal}");
        for asset in ["EUR", "978"] {
            let form = [("do", "wallet"), ("wallet", "credit"), ("asset", asset), ("limit", "10.00")];
            let refusal = admin.post(&path, &form).await.expect_err("a second currency");
            assert!(refusal.contains("Wallets of money are kept in USD"), "{refusal}");
        }
        let wallets = customer().await["wallets"].take();
        assert_eq!((&wallets[0]["currency"], &wallets[0]["balance"]), (&json!("USD"), &json!("10.00")));
        assert_eq!(wallets[1], Value::Null);
        shop.close().await;
    });
}

#[test]
fn files_and_partners_in_another_currency_are_refused() {
    in_system(async {
        let mut shop = Shop::open().await;
        set_up_in_dollars(&mut shop).await;
        draft_a_delivery(&mut shop).await;
        let admin = shop.visitor("admin").await;
        invoice_lines(&admin, "SKU,Qty,Price\nBAG,1,$0.10\n").await.expect("dollars are read");
        for file in [
            "SKU,Qty,Price\nBAG,1,€0.10\n",
            "SKU,Qty,Price (EUR)\nBAG,1,0.10\n",
            "SKU,Qty,Price,Currency\nBAG,1,1,GBP\n",
        ] {
            let refusal = invoice_lines(&admin, file).await.expect_err(file);
            assert!(refusal.contains("this business trades in USD"), "{refusal}");
        }
        let cards = admin.ask(Method::POST, "/api/accounts/import").body("Gift card,Gift balance\n99000001,£25\n");
        let report = cards.send().await.expect("an answer").text().await.expect("a text");
        assert!(report.contains("this business trades in USD"), "{report}");

        let currency = shop.chain().hq().expect("it runs").site().directory().currency();
        let mut partner = PartnerSettings { format: "commerceml".to_owned(), ..PartnerSettings::default() };
        partner.trade_in(currency).expect("it names no currency");
        assert_eq!(partner.options["currency"], "USD");
        partner.options.insert("currency".to_owned(), json!("RUB"));
        assert!(partner.trade_in(currency).expect_err("roubles").to_string().contains("trades in USD"));
        shop.close().await;
    });
}
