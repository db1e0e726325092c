//! Answers that our emulator would not give: one that Checkbox published, and broken ones.

use std::sync::Arc;

use chrono::Utc;
use devices::fiscal::FiscalDevice;
use devices::fiscal::checkbox::{Checkbox, Edition};
use devices::port::{self, BytePort, Connector};
use devices::web_client;
use emulators::http;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use crate::checkbox::{Bench, EDITIONS, sale};

/// Returns a driver that gets `answer` to each request whose first line has `route`. The emulator answers the rest.
fn driver_hearing(bench: &Bench, route: &'static str, answer: &Value) -> Checkbox {
    let emulator = bench.service.connector();
    let mut response = Vec::new();
    http::put_response("200 OK", web_client::JSON, "", answer.to_string().as_bytes(), &mut response);
    let connector: Connector = Arc::new(move || {
        let emulator = emulator.clone();
        let mut response = response.clone();
        Box::pin(async move {
            let (near, mut far) = port::memory();
            tokio::spawn(async move {
                let mut request = vec![0; 16_384];
                let length = far.read(&mut request).await.expect("a request");
                request.truncate(length);
                if !String::from_utf8_lossy(&request).lines().next().is_some_and(|line| line.contains(route)) {
                    let mut link = emulator().await.expect("a link");
                    link.write_all(&request).await.expect("sent");
                    response.clear();
                    link.read_to_end(&mut response).await.expect("an answer");
                }
                far.write_all(&response).await.expect("answered");
            });
            Ok(Box::new(near) as Box<dyn BytePort>)
        })
    });
    Checkbox::new(bench.edition, connector, bench.access(), Arc::new(Utc::now))
}

/// The values are from the example of an offline receipt on wiki.checkbox.ua, page `api/receipts`.
#[tokio::test(start_paused = true)]
async fn the_published_answer_for_an_offline_receipt_is_read() {
    let url = "https://cabinet.tax.gov.ua/cashregs/check?id=TEST-iA5fmb&date=20231129&time=16%3A07%3A28";
    let answer = json!({
        "id": "77ccd2a5-a0c6-4328-bb84-b829574bed74", "type": "SELL", "serial": 93, "status": "DONE",
        "transaction": { "status": "PENDING", "response_id": null, "offline_id": "TEST-iA5fmb" },
        "fiscal_code": "TEST-iA5fmb", "fiscal_date": "2023-11-29T14:07:28+00:00", "delivered_at": null,
        "is_created_offline": true, "is_sent_dps": false, "tax_url": url, "control_number": "9933",
    });
    let bench = Bench::new(Edition::Cloud);
    bench.opened().await;
    let mut driver = driver_hearing(&bench, "receipts/sell", &answer);
    let sign = driver.register(&sale("563.00")).await.expect("a sale");
    assert_eq!((sign.sign.as_str(), sign.url.as_deref()), ("TEST-iA5fmb", Some(url)));
    let paper = driver.take_paper().expect("a paper").lines.join("\n");
    assert!(paper.contains("29.11.2023 16:07:28") && paper.contains("ОФЛАЙН") && paper.contains(" 9933"), "{paper}");
}

/// The models of checkbox-sdk's tests have rates as fractions, and allow null for all of these flags.
#[tokio::test(start_paused = true)]
async fn tax_rates_may_be_fractions() {
    let taxes = json!([
        { "code": 4, "symbol": "Г", "rate": 20.0, "extra_rate": 5.0, "included": true, "no_vat": null },
        { "code": 3, "symbol": "В", "rate": 20.0, "extra_rate": null, "included": false, "no_vat": null },
        { "code": 2, "symbol": "Б", "rate": 20.0, "extra_rate": 0.0, "included": true, "no_vat": false },
    ]);
    let bench = Bench::new(Edition::Cloud);
    bench.opened().await;
    driver_hearing(&bench, "cashier/tax", &taxes).register(&sale("1.00")).await.expect("a sale");
    assert_eq!(bench.service.documents()[1].request["goods"][0]["good"]["tax"], json!([2]));
}

#[tokio::test(start_paused = true)]
async fn sums_that_no_register_holds_are_not_taken() {
    let balance = json!({
        "balance": i64::MAX, "cash_sales": i64::MAX, "card_sales": i64::MAX, "cash_returns": i64::MIN,
        "card_returns": 0, "service_in": 0, "service_out": i64::MIN,
    });
    for answer in [json!({ "status": "OPENED", "serial": u64::MAX, "balance": balance }), json!([[]]), json!("")] {
        for edition in EDITIONS {
            let bench = Bench::new(edition);
            let before = bench.opened().await.totals().await.expect("totals");
            let totals = driver_hearing(&bench, "/shift ", &answer).totals().await;
            // The cloud edition goes on offline with the sums that it knew.
            assert_eq!(totals.ok(), (edition == Edition::Cloud).then_some(before), "{answer}");
        }
    }
}
