//! A webhook that takes several events in one call.

use sandbox::management::{TWO_MONDAYS, shows};
use sandbox::shop::Shop;
use sandbox::webhooks::Receiver;
use sandbox::{in_system, until};
use serde_json::Value;

const NEW_HOOK: &str = "/deliveries/channel?kind=webhook";

#[test]
#[ignore = "slow"]
fn batches_have_the_same_events_as_single_calls() {
    in_system(async {
        let receiver = Receiver::start();
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let add = async |name: &str, size: &str| {
            let url = format!("http://{}/{name}", receiver.address);
            let fields =
                [("name", name), ("url", url.as_str()), ("events", "receipt.closed"), ("events_per_call", size)];
            owner.post(NEW_HOOK, &fields).await
        };
        for size in ["0", "501"] {
            assert!(add("batches", size).await.unwrap_err().contains("is not between"));
        }
        add("batches", "2").await.unwrap();
        add("single", "").await.unwrap();
        shop.run(TWO_MONDAYS).await;

        let bodies = |path: &'static str| {
            receiver.calls().into_iter().filter(move |call| call.path == path).map(|call| call.event)
        };
        let unbatched = || bodies("/batches").flat_map(|body| body["data"].as_array().unwrap().clone());
        until("all receipts", async || (bodies("/single").count() == 5 && unbatched().count() == 5).then_some(()))
            .await;
        assert!(bodies("/batches").all(|body| body["type"] == "batch" && body["data"].get(2).is_none()));
        for single in bodies("/single") {
            let is_same = |event: Value| event["type"] == single["type"] && event["data"] == single["data"];
            assert!(single.get("id").is_none() && unbatched().any(is_same), "{single}");
        }
        shows(&shop.visitor("admin").await, "/deliveries", "delivered").await;
        shop.close().await;
        receiver.stop().await;
    });
}
