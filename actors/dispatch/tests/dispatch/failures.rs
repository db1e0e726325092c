//! A head office that cannot write, and receivers that want no calls.

use dispatch::settings::DispatchSettings;
use program::settings::ConfigSections;
use sandbox::management::{office, shows, status};
use sandbox::shop::Shop;
use sandbox::webhooks::{Receiver, SECRET};
use sandbox::{in_system, until};
use sea_orm::ConnectionTrait;
use serde_json::{Value, json};

const SALE: &str = r#"{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90"}"#;

async fn shop_calling(receiver: &Receiver, paths: &[&str], event: &str) -> Shop {
    let hook = |path| json!({ "name": path, "url": format!("http://{}/{path}", receiver.address), "secret": SECRET, "events": [event] });
    let settings: DispatchSettings =
        serde_json::from_value(json!({ "webhooks": Value::from_iter(paths.iter().map(hook)) }))
            .expect("they are right");
    Shop::open_with(async |options| {
        drop(options.sections.insert("hq".to_owned(), ConfigSections::default().with(settings)))
    })
    .await
}

/// Only root can mount a small disk, so SQLite itself is told to refuse every write.
#[test]
fn a_head_office_that_stores_nothing_is_not_ready_and_says_so_without_its_database() {
    in_system(async {
        let receiver = Receiver::start();
        let mut shop = shop_calling(&receiver, &["alarms"], "alarm.raised").await;
        let admin = shop.visitor("admin").await;
        let writer = office(&mut shop).writer;
        for (is_refusing, readiness) in [(true, 503), (false, 200)] {
            writer.execute_unprepared(&format!("PRAGMA query_only = {is_refusing}")).await.unwrap();
            until("the readiness", async || (status(&admin, "/health/ready").await == readiness).then_some(())).await;
            until("the alarm", async || {
                receiver.calls().into_iter().find(|it| it.event["data"]["kind"] == "storage_failed")
            })
            .await;
        }
        shop.close().await;
        receiver.stop().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_webhook_that_is_gone_or_asks_for_a_pause_is_left_alone() {
    in_system(async {
        let receiver = Receiver::start();
        let mut shop = shop_calling(&receiver, &["gone", "busy", "well"], "receipt.closed").await;
        let admin = shop.visitor("admin").await;
        let calls = |path: &str| receiver.calls().iter().filter(|call| call.path == path).count();
        shop.run(SALE).await;
        for answer in ["410 Gone", "429 Too Many"] {
            shows(&admin, "/deliveries?only=failed", answer).await;
        }
        shop.run(SALE).await;
        until("both receipts", async || (calls("/well") == 2).then_some(())).await;
        shows(&admin, "/deliveries?only=failed", "an earlier answer was 410").await;
        shows(&admin, "/api/v1/alarms", "delivery_failed").await;
        assert_eq!([calls("/gone"), calls("/busy")], [1, 1]);
        shop.close().await;
        receiver.stop().await;
    });
}
