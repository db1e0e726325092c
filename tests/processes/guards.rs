//! A head office refuses floods of passwords, oversized bodies and absurd requests, within little memory.

use futures_util::future::join_all;
use reqwest::StatusCode;
use sandbox::in_system;
use sandbox::process_shop::{ADMIN_PASSWORD, ProcessShop};
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

#[test]
#[ignore = "slow"]
fn a_hundred_passwords_at_once_stay_within_the_lockout() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let (hq, _store) = shop.start().await;
        let before_mib = hq.peak_memory_mib();
        let client = harness::http_client();
        let guess = async |number: u32| {
            let request = client.post(format!("{}/sign-in", shop.site())).header("origin", shop.site());
            // No proxy is trusted, so this must not make them a hundred visitors.
            let request = request.header("x-forwarded-for", format!("192.0.2.{number}"));
            let request = request.header("content-type", web::body::FORM_TYPE);
            request.body(format!("name=admin&password=guess{number}")).send().await.unwrap().status()
        };
        let answers = join_all((0..100).map(guess)).await;
        let count = |status| answers.iter().filter(|answer| **answer == status).count();
        let checked = count(StatusCode::UNAUTHORIZED);
        // On a slow machine the first waits, of one and two seconds, may end meanwhile.
        assert!((3..=5).contains(&checked), "{answers:?}");
        assert_eq!(count(StatusCode::TOO_MANY_REQUESTS), 100 - checked);
        assert!(hq.peak_memory_mib() < before_mib + 100);
    });
}

#[test]
fn what_cannot_be_done_is_refused() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let (hq, _store) = shop.start().await;
        let before_mib = hq.peak_memory_mib();
        let count = format!(r#"{{"kind":"count","store":"S1","lines":[{}{{}}]}}"#, "{},".repeat(1_500_000));
        assert_eq!(shop.post("stock/documents", count).await.status(), StatusCode::PAYLOAD_TOO_LARGE);
        assert!(hq.peak_memory_mib() < before_mib + 50);

        let offer = json!({ "off": { "percent": "1" } });
        let endless =
            json!({ "name": "Far", "offer": offer, "goods": { "items": ["MILK"] }, "until": "+262142-12-31T23:59:59" });
        assert_eq!(shop.post("promotions", endless.to_string()).await.status(), StatusCode::UNPROCESSABLE_ENTITY);

        let refusal = shop.command("hq", &["node", "revoke", "S1/1"]).unwrap_err().message;
        assert!(refusal.contains("S1/1"), "{refusal}");
    });
}

#[test]
#[ignore = "long"]
fn the_longest_delivery_is_posted_within_five_times_its_size() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let (hq, _store) = shop.start().await;
        let admin = Visitor::sign_in(&shop.site(), "admin", ADMIN_PASSWORD).await.unwrap();
        admin
            .submit(
                "/stock/suppliers",
                &[("do", "supplier"), ("name", "Dairy"), ("lead_days", "2"), ("interval_days", "7")],
            )
            .await;
        let items =
            (0..2_500).map(|nth| json!({ "code": format!("{nth:04}"), "name": "Milk", "price": "15.00", "vat": "10" }));
        let published: Value = shop
            .post("items", Value::from_iter(items.clone().chain(items.take(1))).to_string())
            .await
            .json()
            .await
            .unwrap();
        assert_eq!([&published["changed"], &published["unchanged"]], [2_500, 1]);
        let rest = r#""quantity":"12.000","expected":"12.000","price":"10.50","invoiced":"126.00","vat":"10","expires":"2099-06-01""#;
        let line = |nth| format!(r#"{{"item":"{:04}","article":"DAIRY-WHOLE-MILK-1000-ML",{rest}}}"#, nth % 2_500);
        let lines = Vec::from_iter((0..100_000).map(line)).join(",");
        let delivery = format!(r#"{{"kind":"delivery","store":"S1","party":"1","state":"posted","lines":[{lines}]}}"#);
        let allowed_mib = hq.peak_memory_mib() + ((5 * delivery.len() as u64) >> 20);
        assert_eq!(shop.post("stock/documents", delivery).await.status(), StatusCode::OK);
        assert!(hq.peak_memory_mib() <= allowed_mib, "{} MiB of {allowed_mib}", hq.peak_memory_mib());
        let stock = admin.json("/stock?store=S1&format=json").await;
        assert_eq!(stock.as_array().unwrap().iter().filter(|row| row["quantity"] == "480").count(), 2_500);
        let digits: String = admin.page("/stock?store=S1").await.chars().filter(char::is_ascii_digit).collect();
        assert!(digits.contains("1260000000"), "the store's stock is worth 12,600,000.00");
        assert!(admin.page("/stock/document?id=1").await.contains("Milk"));
    });
}
