//! Periodic housekeeping under supervision.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use runtime::node::Tree;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use serde_json::json;
use tokio::time::sleep;

use crate::actors::{on_one_thread, view};

const HOUR: Duration = Duration::from_secs(3_600);

#[tokio::test(start_paused = true)]
async fn a_chore_shows_its_error_and_goes_on_after_a_panic() {
    on_one_thread(async {
        let runs = Rc::new(Cell::new(0));
        let counted = runs.clone();
        let mut tree = Tree::new("node");
        tree.group("all", Strategy::OneForOne);
        tree.child(PeriodicTask::spec("sweep", HOUR, HOUR, async move || match counted.replace(counted.get() + 1) {
            0 => Err("the disk is full"),
            1 => panic!("the broom is broken"),
            _ => Ok(()),
        }));
        let node = tree.start().await;
        sleep(HOUR / 2).await;
        for (expected, error, restarts) in [(0, None, 0), (1, Some("the disk is full"), 0), (2, None, 1), (3, None, 1)]
        {
            let seen = view(&node, "sweep").await;
            assert_eq!(
                (runs.get(), seen.state, seen.restarts),
                (expected, Some(json!({ "last_error": error })), restarts)
            );
            sleep(HOUR).await;
        }
    })
    .await;
}
