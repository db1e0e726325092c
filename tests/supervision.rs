//! Supervision in the real trees: every actor of every node of a running chain is made to panic twice, and recovers.

use std::time::Duration;

use domain::ids::{StoreId, TillId};
use runtime::node::{ChildCounters, Node};
use runtime::stats::ActorStatus;
use runtime::supervisor::SupervisorOrder;
use sandbox::{FIXTURE, eventually, in_system, run};

/// After two panics of one actor the back-off is 0.3 seconds; a busy machine may take much longer.
const BACK_TIMEOUT: Duration = Duration::from_secs(20);

#[test]
#[ignore = "slow"]
fn every_actor_of_every_tree_survives_panics() {
    in_system(async {
        let data = tempfile::tempdir().expect("a temporary folder");
        let (summary, _, runner) = run(data.path(), FIXTURE).await;
        assert!(summary.all_met());
        let chain = runner.into_chain();
        let store = StoreId::new("S1").expect("a code");
        let till = TillId(1);
        let nodes = [
            chain.hq().expect("hq runs").node().clone(),
            chain.store(&store).expect("the store runs").node.clone(),
            chain.till(&store, till).expect("the till runs").node.clone(),
        ];
        for node in &nodes {
            for child in &node.counted() {
                for order in [SupervisorOrder::PanicInHandler, SupervisorOrder::PanicInTask] {
                    survives(node, child, order).await;
                }
            }
            assert_eq!((node.unready(), node.is_degraded()), (Vec::new(), false), "{}", node.name());
        }
        let view = chain.view(&store, till).await.expect("the till still shows itself");
        assert!(view.shift.is_some(), "the open shift was read back from the journal");
        chain.stop().await;
    });
}

async fn survives(node: &Node, child: &ChildCounters, order: SupervisorOrder) {
    let stats = &child.stats;
    let generation = stats.generation();
    let panics = stats.panics();
    node.order(&child.path, order).await.expect("it is in the tree");
    let what = format!("{} back after {order:?}", child.path);
    let back = || stats.generation() > generation && stats.status() == ActorStatus::Running && node.is_ready();
    eventually(&what, BACK_TIMEOUT, || std::future::ready(back().then_some(()))).await;
    assert_eq!(stats.panics(), panics + 1, "{}", child.path);
}
