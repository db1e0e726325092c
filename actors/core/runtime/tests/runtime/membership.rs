//! Children that join and leave a running node.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use runtime::node::Tree;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::{ChildSpec, StartError};
use runtime::supervisor::SupervisorOrder;
use tokio::time::sleep;

use crate::actors::{on_one_thread, view};

const MINUTE: Duration = Duration::from_secs(60);

#[tokio::test(start_paused = true)]
async fn an_added_child_is_supervised_and_a_removed_one_leaves_no_trace() {
    on_one_thread(async {
        let node = Tree::new("node").start().await;
        let broken = || ChildSpec::<PeriodicTask>::new("scale", "scale", async || Err(StartError::new("no cable")));
        node.add_child("scales".to_owned(), broken).await.unwrap();
        sleep(MINUTE * 2).await;
        assert!(node.is_degraded());
        assert!(node.add_child("other".to_owned(), broken).await.is_none());
        node.remove_child("scale".to_owned()).await;
        assert!(node.is_ready() && node.counted().is_empty() && node.inspect().await.unwrap().children.is_empty());

        let runs = Arc::new(AtomicU32::new(0));
        let counter = runs.clone();
        let count = async move || Ok::<_, String>(counter.fetch_add(1, Ordering::Relaxed));
        node.add_child("scales".to_owned(), || PeriodicTask::spec("scale", Duration::ZERO, MINUTE, count))
            .await
            .unwrap();
        // The retry of the removed child's group comes due meanwhile.
        sleep(MINUTE * 10).await;
        assert_eq!(view(&node, "scale").await.restarts, 0);
        node.order("scale", SupervisorOrder::PanicInTask).await.unwrap();
        sleep(MINUTE).await;
        assert_eq!(view(&node, "scale").await.restarts, 1);

        node.remove_child("scale".to_owned()).await;
        assert!(runs.swap(0, Ordering::Relaxed) > 10);
        sleep(MINUTE * 10).await;
        assert_eq!(runs.load(Ordering::Relaxed), 0);
        assert!(node.shutdown().await.is_empty());
    })
    .await;
}
