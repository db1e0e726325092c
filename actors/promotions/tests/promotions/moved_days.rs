//! A receipt that is moved to another business day takes its share of a promotion's results along.

use reqwest::Method;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::{Value, json};

const SALES: &str = r#"
{"do":"promotion","name":"10 % off","goods":{"items":["COFFEE"]},"offer":{"off":{"percent":"10"}}}
{"do":"scan","data":"4600000000039"}
{"do":"pay","tender":"cash","amount":"314.10"}
{"do":"scan","data":"4600000000039"}
{"do":"pay","tender":"cash","amount":"314.10"}
"#;

async fn by_day(visitor: &Visitor, report: &str, figure: &str) -> Value {
    let rows = visitor.json(&format!("/api/v1/reports/{report}?by=day&from=2026-05-01&to=2026-06-30")).await;
    let rows = rows.as_array().expect("rows").iter();
    Value::Object(rows.map(|row| (row["day"].as_str().expect("a day").to_owned(), row[figure].clone())).collect())
}

#[test]
#[ignore = "slow"]
fn results_and_the_store_follow_a_moved_receipt_until_its_period_is_closed() {
    in_system(async {
        let mut shop = Shop::open().await;
        shop.run(SALES).await;
        let admin = shop.visitor("admin").await;
        let move_to = async |day: &str, last: u32| {
            let correction = json!({ "store": "S1", "till": 1, "first": 1, "last": last, "day": day });
            admin.try_send_json(Method::POST, "/api/v1/misdated-receipts", &correction).await
        };

        move_to("2026-05-31", 1).await.unwrap();
        assert_eq!(
            by_day(&admin, "promotion_results", "given").await,
            json!({ "2026-05-31": "34.90", "2026-06-01": "34.90" })
        );
        move_to("2026-05-30", 2).await.unwrap();
        assert_eq!(by_day(&admin, "promotion_results", "given").await, json!({ "2026-05-30": "69.80" }));
        assert_eq!(by_day(&admin, "promotion_results", "receipts").await, json!({ "2026-05-30": 2 }));

        let store = shop.store.clone();
        let at_store = Visitor::admin_of(shop.chain(), &store).await;
        let has_followed = async || by_day(&at_store, "sales", "receipts").await == json!({ "2026-05-30": 2 });
        until("the store follows", async || has_followed().await.then_some(())).await;

        admin.post("/stock/periods", &[("do", "close"), ("until", "2026-05-30")]).await.unwrap();
        let refusal = move_to("2026-06-01", 2).await.unwrap_err();
        assert!(refusal.to_string().contains("The books are closed"), "{refusal}");
        shop.close().await;
    });
}
