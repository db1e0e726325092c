//! A till's backlog reaches the server only in part.

use domain::ids::TillId;
use restaurant::command::OrderCommand;
use sandbox::cafe::*;
use sandbox::line::Faults;
use sandbox::paper::listed;
use sandbox::{in_system, until};

#[test]
fn a_dish_from_half_a_backlog_is_a_repeat_even_after_the_server_was_killed() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "5").await;
        cafe.agree().await;
        cafe.link(1, false).await;
        cafe.run(1, add(order, BORSCHT, 1)).await;
        // These commands put the send one request behind its dish.
        for _ in 0..50 {
            cafe.run(1, OrderCommand::Guests { order, guests: 2 }).await;
        }
        cafe.run(1, OrderCommand::Send { order }).await;
        until("the till prints", async || cafe.paper("kitchen").pop().filter(|copy| copy.is_whole)).await;

        cafe.line.set(Faults { lost_with: Some("Told"), ..Faults::default() }, 0);
        let till = TillId(1);
        cafe.chain.set_till_link(&cafe.store, till, true).await.expect("the till answers");
        cafe.sees(0, "the soup", |view| view.floor.orders[&order].lines().count() == 1).await;
        cafe.link(1, false).await;
        cafe.chain.crash_store(&cafe.store).await.expect("it starts again");
        cafe.send(0, order, &[SALAD]).await;

        cafe.line.set(Faults::default(), 0);
        cafe.link(1, true).await;
        cafe.agree().await;
        cafe.printed(3).await;
        let paper = cafe.all_paper();
        assert_eq!(listed(paper.iter().filter(|copy| !copy.is_repeat)), "Borscht 1, Caesar salad 1");
        assert_eq!(listed(paper.iter().filter(|copy| copy.is_repeat)), "Borscht 1");
        cafe.close().await;
    });
}
