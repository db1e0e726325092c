//! The simulated shoppers of the demo.

use std::time::Duration;

use domain::ids::{StoreId, TillId};
use store_node::demo::shopper::{self, Pace};

use crate::sandbox::{check_and, eventually};

#[test]
fn a_demo_that_is_started_again_days_later_opens_a_new_shift() {
    check_and(r#"{"do":"settle","at":"2026-06-03T09:00:00+03:00"}"#, async |chain| {
        let (chain, store) = (&*chain, StoreId::new("S1").unwrap());
        let shopper = actix::spawn(shopper::work(chain.commands(&store, TillId(1)).unwrap(), 1, Pace(100)));
        eventually("the second shift", Duration::from_secs(60), async || {
            chain.view(&store, TillId(1)).await.ok()?.shift.filter(|number| *number == 2)
        })
        .await;
        shopper.abort();
    });
}
