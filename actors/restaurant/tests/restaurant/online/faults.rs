//! Cut lines, killed processes and restored databases.

use restaurant::order_error::OrderError;
use runtime::supervisor::SupervisorOrder;
use rusqlite::Connection;

use super::*;
use crate::restaurant::office::deliveries::{back_up, orders_file, restore};

#[test]
#[ignore = "slow"]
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
#[ignore = "slow"]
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

/// It makes 5,000 copies of the one ticket that waits.
const FILL_QUEUE: &str = "WITH RECURSIVE copies (number) AS (SELECT 1 UNION SELECT number + 1 FROM copies LIMIT 5000)
    INSERT INTO record (kind, id, body) SELECT kind, number, body FROM record, copies WHERE kind = 'ticket'";

#[test]
fn an_online_order_waits_while_the_queue_of_tickets_is_full() {
    with_site(async |cafe, _, site| {
        let node = &cafe.chain.store(&cafe.store).unwrap().node;
        let waiting_tickets = async |count: u32| {
            let tree = serde_json::to_string(&node.inspect().await?.children).unwrap();
            tree.contains(&format!("\"tickets_undelivered\":{count}")).then_some(())
        };
        node.order("print/spooler", SupervisorOrder::Stop).await.unwrap();
        cafe.sees(0, "that nothing prints", |view| view.kitchen.is_silent).await;
        let table = cafe.seat(0, "1").await;
        cafe.send(0, table, &[TEA]).await;
        Connection::open(orders_file(cafe)).unwrap().execute_batch(FILL_QUEUE).unwrap();
        node.order("restaurant/server", SupervisorOrder::Restart).await.unwrap();
        until("the full queue", async || waiting_tickets(5_001).await).await;

        let order = site.place("tea", &takeaway(TEA, &json!({}))).await;
        has_waiting(cafe, 1).await;
        assert_eq!(decide(cafe, 0, OnlineCommand::Accept(order)).await, Err(OrderError::Backlog));
        assert_eq!(cafe.ask(0, add(table, TEA, 1)).await, Err(OrderError::Backlog));
    });
}
