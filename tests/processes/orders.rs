//! Alarms and orders in a head office whose pages and links are in different processes.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use fleet::wire::{NodeAction, NodeOrderResult, NodeReport};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use reqwest::Method;
use runtime::node::Tree;
use sandbox::cluster::HqCluster;
use sandbox::in_system;
use sandbox::linked_store::Store;
use sandbox::office::until_ok;

/// Counts the orders to try parked documents again; until the first it has one.
#[derive(Default)]
struct Parked(AtomicU64);

impl fleet::LocalNode for Parked {
    fn report<'a>(&'a self, report: &'a mut NodeReport) -> BoxFuture<'a, ()> {
        async { report.parked = u64::from(self.0.load(Ordering::Relaxed) == 0) }.boxed()
    }

    fn act<'a>(&'a self, act: &'a NodeAction, _: &'a str) -> BoxFuture<'a, Option<NodeOrderResult>> {
        let retried = matches!(act, NodeAction::RetryParked).then(|| self.0.fetch_add(1, Ordering::Relaxed));
        std::future::ready(retried.map(|_| Ok(Vec::new()))).boxed()
    }
}

#[test]
#[ignore = "needs the address of a PostgreSQL server in OPENSTORE_TEST_POSTGRES"]
fn an_alarm_is_raised_once_and_an_order_crosses_from_the_pages_to_the_gateway() {
    in_system(async {
        let mut office = HqCluster::open().await;
        for (name, roles) in [("gate", "gateway"), ("one", "ingest"), ("web", "root,web")] {
            office.start(name, roles).await;
        }
        let store = Store::several(&office, "gate", 1).await.remove(0);
        let parked = Arc::<Parked>::default();
        let mut tree = Tree::new(store.name.clone());
        fleet::register_at_till(&mut tree, store.name.clone(), parked.clone(), store.uplink.reference());
        let _node = tree.start().await;
        let count = async |path: &str, word: &str| {
            office.ask("web", Method::GET, path).send().await.unwrap().text().await.unwrap().matches(word).count()
        };
        let alarms_are = async |expected| {
            let look = async || Some(count("/api/v1/alarms", "documents_parked").await).filter(|it| *it == expected);
            until_ok("the alarms", async || look().await.ok_or_else(|| format!("not {expected}"))).await
        };
        alarms_are(1).await;
        until_ok("the store on the pages", async || match count("/api/v1/nodes", "documents_parked").await {
            0 => Err("its report is not there".to_owned()),
            _ => Ok(()),
        })
        .await;

        let order = office
            .ask("web", Method::POST, "/nodes/actors")
            .header("content-type", "application/x-www-form-urlencoded");
        let answer = order.body(format!("node={}&do=retry", store.name)).send().await.unwrap();
        assert_eq!((answer.status().as_u16(), parked.0.load(Ordering::Relaxed)), (200, 1));
        alarms_are(0).await;
        // A process that still had the old report would raise it again by now.
        tokio::time::sleep(std::time::Duration::from_secs(5)).await;
        assert_eq!(
            [count("/api/v1/events", "alarm_raised").await, count("/api/v1/events", "alarm_cleared").await],
            [1, 1]
        );
    });
}
