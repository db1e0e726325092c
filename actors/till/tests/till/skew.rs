//! A till and a store of different releases, and a till that changes its release.

use std::sync::atomic::Ordering;

use messages::v1::till::{TillCommand, TillError};
use till::IsBetweenShifts;

use crate::shop::{Above, TillRig, money, number};

fn open() -> TillCommand {
    TillCommand::OpenShift { operator: number("8"), pin: "4321".to_owned(), float: money("0.00") }
}

#[test]
fn a_till_that_is_ahead_of_its_store_does_not_start_selling() {
    let mut shop = TillRig::staffed();
    let upstream = Above::default();
    shop.upstream = Some(upstream.clone());
    shop.settings.software = "openstore 0.3.1".to_owned();
    shop.run(async |counter| {
        upstream.knows().software = Some("openstore 0.2.9".to_owned());
        let Ok(Err(TillError::Refused { code, text, .. })) = counter.ask(open()).await else { panic!("it sells") };
        assert_eq!(code, "store_is_older");
        assert_eq!(
            text,
            "this till has release openstore 0.3.1, its store openstore 0.2.9: bring the store up to date first"
        );
        assert_eq!(counter.refused(crate::shop::sell("1", "MILK")).await, "not_signed_on");
        // The store is brought up to date, and a newer one is as good.
        upstream.knows().software = Some("openstore 0.4.0".to_owned());
        counter.give(open()).await;
        assert_eq!(counter.sale(&[("1", "MILK")], "89.90").await.sequence, 1);
        counter.give(crate::shop::close_shift("89.90")).await;
        // Selling never waits for a store that does not say.
        upstream.knows().software = None;
        counter.give(open()).await;
        counter.give(crate::shop::close_shift("89.90")).await;
        upstream.knows().no_line = true;
        counter.give(open()).await;
        counter.verify().await;
    });
}

#[test]
fn a_held_till_opens_no_shift_and_owns_up_to_one_that_came_first() {
    let shop = TillRig::staffed();
    let is_held = shop.settings.is_held.clone();
    shop.run(async |counter| {
        is_held.store(true, Ordering::SeqCst);
        assert_eq!(counter.refused(open()).await, "upgrading");
        for head_start in [0, 1, 3, 10, 100] {
            is_held.store(false, Ordering::SeqCst);
            let hold = async {
                for _ in 0..head_start {
                    tokio::task::yield_now().await;
                }
                is_held.store(true, Ordering::SeqCst);
                counter.between_shifts.ask(IsBetweenShifts).await.expect("the till answers")
            };
            let (opened, may_switch) = tokio::join!(counter.ask(open()), hold);
            assert_eq!(opened.expect("the till answers").is_err(), may_switch, "{head_start}");
            if !may_switch {
                counter.give(crate::shop::close_shift("0.00")).await;
            }
        }
    });
}
