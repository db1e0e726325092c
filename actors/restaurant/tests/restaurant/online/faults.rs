//! Cut lines, killed processes and restored databases.

use restaurant::order_error::OrderError;

use super::*;
use crate::office::deliveries::{back_up, orders_file, restore};

#[test]
fn an_order_that_cannot_reach_its_restaurant_is_rejected_and_never_cooked() {
    with_site(async |cafe, _, site| {
        let tea = takeaway(TEA, &json!({}));
        cafe.chain.set_store_link(&cafe.store, false).await.unwrap();
        let stranded = site.place("stranded", &tea).await;
        cafe.pass(21);
        assert_refused(site.post(ORDERS, "next", &tea).await, 503, "cannot be reached");
        assert_eq!(site.reaches(stranded, "rejected").await["reason_code"], "expired");

        cafe.chain.set_store_link(&cafe.store, true).await.unwrap();
        site.sees(OFFER, |offer| offer["is_taking_orders"] == true).await;
        site.reaches(site.place("next", &tea).await, "accepted").await;
        cafe.printed(1).await;
    });
}

#[test]
fn invariant_r10_no_order_is_cooked_twice_after_either_node_has_gone_back() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(1)).await;
        let mut site = OrderingSite::connect(&cafe, &owner(&cafe).await, "site").await;
        let at_office = cafe.folder.path().join("hq.sqlite");
        let tea = takeaway(TEA, &json!({}));
        back_up(&at_office);
        let paid = site.place("paid", &tea).await;
        site.reaches(paid, "accepted").await;
        hand_over(&cafe, paid).await;
        site.reaches(paid, "completed").await;

        restore(&at_office);
        cafe.chain.crash_hq().await.unwrap();
        site.at = format!("http://{}", cafe.chain.hq().unwrap().addr());
        assert_eq!(site.post(ORDERS, "paid", &tea).await.unwrap()["status"], "placed");
        site.reaches(paid, "completed").await;
        cafe.printed(1).await;

        back_up(&orders_file(&cafe));
        let lost = site.place("lost", &tea).await;
        site.reaches(lost, "accepted").await;
        cafe.printed(2).await;
        cafe.chain.kill_store(&cafe.store).await.unwrap();
        restore(&orders_file(&cafe));
        cafe.chain.crash_store(&cafe.store).await.unwrap();
        has_waiting(&cafe, 1).await;
        cafe.printed(2).await;

        cafe.chain.kill_store(&cafe.store).await.unwrap();
        cafe.sees(1, "that it is alone", |view| !view.is_online).await;
        assert_eq!(decide(&cafe, 1, OnlineCommand::Accept(lost)).await, Err(OrderError::Offline));
        cafe.chain.crash_store(&cafe.store).await.unwrap();
        cafe.agree().await;
        decide(&cafe, 1, OnlineCommand::Accept(lost)).await.unwrap();
        assert_eq!(decide(&cafe, 0, OnlineCommand::Accept(lost)).await, Err(OrderError::Changed));
        cafe.printed(3).await;
        cafe.close().await;
    });
}
