//! An answer that cannot be believed is neither an approval nor a refusal.

use devices::terminal::adyen::crypto::{NexoKey, RESPONSE};
use devices::terminal::{TerminalError, adyen};
use serde_json::{Value, json};

use crate::web_terminals::bench::{Bench, MAKERS, Maker, money, sale};

/// Sets one field in each response of the terminal that has it, and seals the response again.
fn change_adyen_field(bench: &Bench, pointer: &'static str, value: Value) {
    let key = NexoKey::new("emulator", 1, bench.options.get(adyen::PASSPHRASE).unwrap());
    bench.line.lock().unwrap().rewrite = Some(Box::new(move |body| {
        let mut message = key.open(RESPONSE, body.as_bytes()).unwrap();
        if let Some(field) = message.pointer_mut(pointer) {
            *field = value.clone();
        }
        key.seal(RESPONSE, &message).unwrap().to_string()
    }));
}

#[tokio::test(start_paused = true)]
async fn adyen_approves_only_a_sound_amount_in_our_currency() {
    const AMOUNT: &str = "/PaymentResponse/PaymentResult/AmountsResp/AuthorizedAmount";
    let changes = [
        (AMOUNT, json!("0")),
        (AMOUNT, json!("-1")),
        (AMOUNT, json!("1.001")),
        (AMOUNT, json!(u64::MAX)),
        (AMOUNT, json!("92233720368547758.07")),
        (AMOUNT, Value::Null),
        ("/PaymentResponse/PaymentResult/AmountsResp/Currency", json!("EUR")),
        ("/PaymentResponse/Response/Result", json!("Perhaps")),
        ("/PaymentResponse", json!([])),
    ];
    for (pointer, value) in changes {
        let bench = Bench::new(Maker::Adyen);
        change_adyen_field(&bench, pointer, value.clone());
        assert_eq!(bench.perform(&sale("1.00")).await, Err(TerminalError::NoAnswer), "{pointer} {value}");
    }
}

#[tokio::test(start_paused = true)]
async fn adyen_takes_no_answer_that_is_old_or_altered() {
    let bench = Bench::new(Maker::Adyen);
    bench.perform(&sale("1.00")).await.unwrap();
    let old = bench.line.lock().unwrap().exchanges.last().unwrap().response.clone();
    bench.line.lock().unwrap().rewrite = Some(Box::new(move |_| old.clone()));
    let repeated = bench.driver().perform(&sale("1.00"), &Default::default()).await;
    assert_eq!(repeated, Err(TerminalError::NoAnswer));

    bench.line.lock().unwrap().rewrite = Some(Box::new(|body| {
        let mut body: Value = serde_json::from_str(body).unwrap();
        body[RESPONSE]["SecurityTrailer"]["Hmac"] = json!(data_encoding::BASE64.encode(&[0; 32]));
        body.to_string()
    }));
    let altered = bench.driver().perform(&sale("1.00"), &Default::default()).await;
    assert_eq!(altered, Err(TerminalError::NoAnswer));
}

#[test]
fn adyen_amounts_keep_digits_that_a_float_would_lose() {
    let key = NexoKey::new("emulator", 1, Bench::new(Maker::Adyen).options.get(adyen::PASSPHRASE).unwrap());
    let message = json!({ "TipAmount": money("92233720368547758.07"), "TransactionCount": 3 });
    let sealed = key.seal(RESPONSE, &message).unwrap().to_string();
    assert_eq!(key.open(RESPONSE, sealed.as_bytes()), Some(message));
}

#[tokio::test(start_paused = true)]
async fn stripe_believes_no_huge_amount() {
    let bench = Bench::new(Maker::Stripe);
    let huge = format!("\"amount_received\":{}", i64::MAX);
    bench.line.lock().unwrap().rewrite = Some(Box::new(move |body| body.replace("\"amount_received\":100", &huge)));
    assert_eq!(bench.perform(&sale("1.00")).await, Err(TerminalError::NoAnswer));
    assert!(bench.driver().totals().await.is_err());
}

#[tokio::test(start_paused = true)]
async fn garbage_decides_nothing() {
    for maker in MAKERS {
        for garbage in ["", "null", "{}", "[1e999]", "<html>", "{\"SaleToPOIResponse\":7,\"data\":7}"] {
            let bench = Bench::new(maker);
            let request = sale("1.00");
            let mark = bench.driver().mark().await.unwrap();
            bench.perform(&request).await.unwrap();
            bench.line.lock().unwrap().rewrite = Some(Box::new(move |_| garbage.to_owned()));
            assert!(bench.driver().outcome(&mark, &request).await.is_err(), "{maker:?} {garbage}");
            assert!(bench.driver().totals().await.is_err(), "{maker:?} {garbage}");
        }
    }
}
