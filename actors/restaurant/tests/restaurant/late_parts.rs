//! A check is paid in equal parts while a till is cut off, and the server learns of that after other changes.

use restaurant::command::{MoveTarget, OrderCommand};
use restaurant::order::{LinePick, OrderId};
use sandbox::cafe::*;
use sandbox::{in_system, until};

/// An order of till 1 with fries and some burgers. Then that till loses its server.
async fn cut_off_order(burgers: u32) -> (Cafe, OrderId) {
    let mut cafe = Cafe::open(Plan::cafe(2)).await;
    let order = cafe.seat(1, "5").await;
    cafe.run(1, add(order, BURGER, burgers)).await;
    cafe.send(1, order, &[FRIES]).await;
    cafe.agree().await;
    cafe.link(1, false).await;
    (cafe, order)
}

/// So many of the burgers on the order's first check, as `till` sees it.
fn burgers(cafe: &Cafe, till: u32, order: OrderId, count: u32) -> Vec<LinePick> {
    let order = cafe.order(till, order);
    let line = order.checks[0].lines.iter().find(|line| line.portion.code.0 == BURGER).expect("a burger");
    vec![(line.id, count)]
}

fn void(picks: Vec<LinePick>) -> OrderCommand {
    OrderCommand::Void { picks, reason: "Mistake".to_owned(), is_wasted: false }
}

async fn pay_a_third(cafe: &Cafe, till: u32, order: OrderId) {
    let check = cafe.order(till, order).checks[0].id;
    cafe.run(till, OrderCommand::PreBill { check, parts: 3, print: None }).await;
    cafe.pay(till, order).await;
}

/// Brings till 1 back and pays all that is left. Returns the thousandths of burgers on all receipts.
async fn settle(cafe: &mut Cafe, till: u32) -> i64 {
    cafe.link(1, true).await;
    cafe.agree().await;
    while !cafe.view(0).floor.orders.is_empty() {
        // What till 1 sends late may change the order under the waiter's eyes, who then looks again.
        let claim = async || {
            let view = cafe.view(0);
            let check = view.floor.orders.values().flat_map(|order| &order.checks).find(|it| !it.lines.is_empty())?;
            cafe.claim(till, check.id).await.ok()
        };
        let due = until("a check is claimed", claim).await;
        let receipt = cafe.cash(till, due).await.expect("the receipt closes");
        // The till answers its cashier before it tells the server, so a paid order stays open for a moment.
        cafe.sees(0, "the payment", |view| view.floor.claim(receipt.uid).is_none()).await;
        cafe.agree().await;
    }
    let lines = cafe.receipts().await.into_iter().flat_map(|receipt| receipt.lines);
    lines.filter(|line| line.code.0 == BURGER).map(|line| line.quantity.thousandths()).sum()
}

async fn overpayments(cafe: &Cafe) -> usize {
    cafe.report("restaurant_incidents").await.iter().filter(|row| row["incident"] == "overpaid").count()
}

#[test]
#[ignore = "slow"]
fn a_part_that_paid_for_a_dish_voided_elsewhere_is_an_incident() {
    in_system(async {
        let (mut cafe, order) = cut_off_order(1).await;
        cafe.run(2, void(burgers(&cafe, 2, order, 1))).await;
        pay_a_third(&cafe, 1, order).await;
        let paid = settle(&mut cafe, 1).await;
        assert!((333..=334).contains(&paid), "only the first third has the burger: {paid}");
        assert_eq!(overpayments(&cafe).await, 1);
        cafe.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn the_parts_are_of_as_many_portions_as_the_till_billed() {
    in_system(async {
        let (mut cafe, order) = cut_off_order(3).await;
        // Till 1 bills one burger. By the time the server hears of it, that one is voided and a line of two stands in.
        cafe.run(1, OrderCommand::Move { picks: burgers(&cafe, 1, order, 2), to: MoveTarget::NewCheck }).await;
        pay_a_third(&cafe, 1, order).await;
        cafe.run(2, OrderCommand::Move { picks: burgers(&cafe, 2, order, 2), to: MoveTarget::NewCheck }).await;
        cafe.run(2, void(burgers(&cafe, 2, order, 1))).await;
        assert_eq!(settle(&mut cafe, 1).await, 2_000, "three burgers were ordered, and one was voided");
        assert_eq!(overpayments(&cafe).await, 0);
        cafe.close().await;
    });
}

#[test]
fn a_late_move_does_not_take_a_dish_off_a_partly_paid_check() {
    in_system(async {
        let (mut cafe, order) = cut_off_order(1).await;
        cafe.run(1, OrderCommand::Move { picks: burgers(&cafe, 1, order, 1), to: MoveTarget::NewCheck }).await;
        cafe.run(2, OrderCommand::TakeOver { order }).await;
        pay_a_third(&cafe, 2, order).await;
        assert_eq!(settle(&mut cafe, 2).await, 1_000, "the burger is paid once");
        assert_eq!(overpayments(&cafe).await, 0);
        cafe.close().await;
    });
}
