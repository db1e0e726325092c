//! The kitchen and the owner hear of what happens to an order after it was taken.

use domain::ids::ItemCode;
use domain::quantity::Quantity;
use messages::v1::kitchen::{KitchenTicket, NoticeKind, OrderKind};
use messages::v1::till::{DiscountBy, ItemChoice, TillCommand};
use restaurant::command::{MoveTarget, OrderCommand};
use restaurant::menu::{ChosenModifier, DishChoice};
use restaurant::order::OrderId;
use restaurant::order_error::OrderError;
use restaurant::setup::Modifier;
use restaurant::view::KitchenStatus;
use sandbox::cafe::*;
use sandbox::in_system;
use sandbox::paper::listed;

use crate::restaurant::checks::{pay_all, totals};

fn add_in_course(order: OrderId, dish: &str, course: u8) -> OrderCommand {
    OrderCommand::Add { order, check: None, choice: DishChoice::plain(dish), count: 1, seat: 0, course: Some(course) }
}

async fn notice(cafe: &Cafe, kind: NoticeKind) -> KitchenTicket {
    let mut tickets = cafe.jobs().await.into_iter().map(|(job, _)| KitchenTicket::clone(&job.ticket));
    tickets.find(|ticket| ticket.notice.as_ref().is_some_and(|notice| notice.kind == kind)).expect("a notice")
}

async fn incidents(cafe: &Cafe) -> Vec<String> {
    let rows = cafe.report("restaurant_incidents").await;
    let columns = ["incident", "waiter", "table", "dish", "amount", "reason"];
    let mut rows =
        Vec::from_iter(rows.iter().map(|row| columns.map(|column| row[column].as_str().unwrap_or_default()).join("|")));
    rows.sort();
    rows
}

#[test]
fn the_kitchen_is_told_of_takeaways_changes_and_moved_dishes() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "").await;
        cafe.send(1, order, &[FRIES, WATER]).await;
        let open = cafe.order(1, order);
        assert_eq!(cafe.view(1).light(&open, &open.checks[0].lines[1]), KitchenStatus::NoTicket);
        cafe.run(1, OrderCommand::Takeaway { order, is_takeaway: true }).await;
        cafe.printed(2).await;
        assert_eq!(notice(&cafe, NoticeKind::Dining).await.kind, OrderKind::Takeaway);

        let order = cafe.seat(1, "5").await;
        let topping =
            |name: &str| ChosenModifier { group: "Toppings".to_owned(), name: name.to_owned(), nested: Vec::new() };
        let choice = DishChoice { modifiers: vec![topping("Cheese"), topping("Bacon")], ..DishChoice::plain(BURGER) };
        cafe.run(1, OrderCommand::Add { order, check: None, choice, count: 2, seat: 1, course: Some(1) }).await;
        cafe.send(1, order, &[]).await;
        let picks = cafe.order(1, order).checks[0].rows()[0].pick(1);
        let choice = Some(DishChoice { allergy: "Milk".to_owned(), ..DishChoice::plain(BURGER) });
        cafe.run(1, OrderCommand::Change { picks: picks.clone(), choice, seat: 2, course: 1 }).await;
        assert_eq!(cafe.order(1, order).total().to_string(), "1397.00", "680 and 590, with service");
        cafe.run(1, OrderCommand::Move { picks, to: MoveTarget::Order(cafe.seat(1, "6").await) }).await;
        assert_eq!(cafe.order(1, cafe.seat(1, "6").await).checks[0].lines[0].seat, 0);
        cafe.printed(5).await;

        let changed = notice(&cafe, NoticeKind::Changed).await.items;
        let changed = Vec::from_iter(changed.iter().map(|item| format!("{} {}", item.count, item.details.join(", "))));
        assert_eq!(changed, ["-1 Cheese, Bacon", "1 !! Milk"]);
        assert_eq!(notice(&cafe, NoticeKind::LinesMoved).await.notice.expect("a notice").items[0].name, "Burger");
        assert_eq!(listed(&cafe.all_paper()), "Burger 2, Fries 1");
        let expected = [
            "moved|Waiter 1|5|Burger (Cheese, Bacon)|680.00|5 → 6",
            "void|Waiter 1|5|Burger (Cheese, Bacon)|90.00|→ Burger",
        ];
        assert_eq!(incidents(&cafe).await, expected);
        cafe.close().await;
    });
}

#[test]
fn newcomers_keep_their_courses_held_and_a_takeaway_holds_none() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(0, "8").await;
        let newcomers = cafe.seat(0, "9").await;
        cafe.run(0, add_in_course(order, SALAD, 3)).await;
        cafe.run(0, OrderCommand::Fire { order }).await;
        cafe.run(0, add_in_course(newcomers, SALMON, 2)).await;
        cafe.run(0, add_in_course(newcomers, FRIES, 3)).await;
        cafe.run(0, OrderCommand::Merge { from: vec![newcomers], into: order }).await;
        assert_eq!(cafe.ask(0, OrderCommand::Send { order }).await, Err(OrderError::OnlyHeld));
        cafe.send(0, order, &[TEA]).await;
        assert_eq!(cafe.order(0, order).held(), Some(2));
        cafe.run(0, OrderCommand::Fire { order }).await;

        let open = OrderCommand::Open { kind: OrderKind::Takeaway, table: None, guests: 1 };
        let takeaway = cafe.ask(0, open).await.expect("it opens").expect("it is named");
        assert_eq!(cafe.view(0).menu.table(&cafe.order(0, takeaway).head.place()), None);
        cafe.run(0, add_in_course(takeaway, BURGER, 2)).await;
        cafe.send(0, takeaway, &[]).await;
        cafe.printed(4).await;
        assert_eq!(listed(&cafe.all_paper()), "Black tea 1, Burger 1, Caesar salad 1, Grilled salmon 1");
        cafe.close().await;
    });
}

#[test]
fn a_dish_from_the_cashiers_screen_keeps_to_the_stop_list_and_is_cooked() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let fries = ItemCode(FRIES.to_owned());
        cafe.run(1, OrderCommand::Stop { item: fries.clone(), left: Some(1) }).await;
        let sell = TillCommand::Sell {
            item: ItemChoice::Code(fries.clone()),
            quantity: Quantity::ONE,
            price: None,
            vat: None,
        };
        let due = cafe.key(1, sell.clone()).await.expect("one is left").due.expect("a sum");
        assert_eq!(cafe.key(1, sell).await.expect_err("two are not").code(), "stopped");
        cafe.cash(1, due).await.expect("it closes");
        cafe.printed(1).await;
        assert_eq!(listed(&cafe.all_paper()), "Fries 1");
        assert_eq!(cafe.view(0).floor.counts.stop_list[&fries].left, 0);
        assert!(cafe.view(0).floor.orders.is_empty());
        cafe.close().await;
    });
}

#[test]
fn the_cashiers_screen_refuses_a_combo_whose_parts_it_cannot_ask_for() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let combo = ItemChoice::Code(ItemCode("61".to_owned()));
        let sell = TillCommand::Sell { item: combo, quantity: Quantity::ONE, price: None, vat: None };
        assert_eq!(cafe.key(1, sell).await.expect_err("nothing would be cooked").code(), "needs_choices");
        cafe.close().await;
    });
}

#[test]
fn a_comp_a_cashiers_discount_and_a_walk_out_after_one_part_are_recorded() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[TEA, BORSCHT]).await;
        let open = cafe.order(1, order).checks.remove(0);
        let check = open.id;
        cafe.run(1, OrderCommand::Comp { picks: open.rows()[0].pick(1), reason: "Cold".to_owned() }).await;
        cafe.run(1, OrderCommand::PreBill { check, parts: 3, print: None }).await;
        cafe.claim(1, check).await.expect("the first part");
        let discount = TillCommand::Discount {
            line: None,
            by: DiscountBy::Percent { hundredths: 5_000 },
            reason: "Friend".to_owned(),
        };
        let due = cafe.key(1, discount).await.expect("it is given").due.expect("a sum");
        cafe.cash(1, due).await.expect("it closes");
        cafe.sees(1, "the payment", |view| view.floor.orders[&order].checks[0].claims().next().is_none()).await;
        cafe.run(1, OrderCommand::WalkOut { check, reason: "Gone".to_owned() }).await;
        assert!(cafe.view(0).floor.orders.is_empty());
        let expected = [
            "comp|Waiter 1|5|Black tea|180.00|Cold",
            "discount|Waiter 1|5||71.50|Friend (#1)",
            "walk_out|Waiter 1|5||286.00|Gone",
        ];
        assert_eq!(incidents(&cafe).await, expected);
        cafe.close().await;
    });
}

#[test]
fn a_portion_that_others_share_while_its_till_is_cut_off_is_paid_once() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[BEER]).await;
        cafe.link(1, false).await;
        let check = cafe.order(0, order).checks.remove(0);
        cafe.run(0, OrderCommand::Share { line: check.lines[0].id, seats: vec![1, 2, 3] }).await;
        cafe.run(0, OrderCommand::SplitBySeat { check: check.id }).await;
        assert_eq!(totals(&pay_all(&cafe, order).await), "374.00");
        cafe.link(1, true).await;
        cafe.agree().await;
        assert!(cafe.view(0).floor.orders.is_empty());
        assert_eq!(incidents(&cafe).await, [""; 0]);
        cafe.close().await;
    });
}

#[test]
fn an_item_that_a_portion_has_twice_counts_twice_against_the_stop_list() {
    in_system(async {
        let fries = ItemCode(FRIES.to_owned());
        let mut plan = Plan::cafe(1);
        let toppings = plan.setup.groups.iter_mut().find(|group| group.name == "Toppings").expect("a group");
        toppings.modifiers.push(Modifier {
            name: "Fries".to_owned(),
            item: Some(fries.clone()),
            ..Modifier::default()
        });
        let cafe = Cafe::open(plan).await;
        let order = cafe.seat(1, "5").await;
        let burgers = |count: u32, helpings: usize| {
            let helping = ChosenModifier { group: "Toppings".to_owned(), name: "Fries".to_owned(), nested: Vec::new() };
            let choice = DishChoice { modifiers: vec![helping; helpings], ..DishChoice::plain(BURGER) };
            OrderCommand::Add { order, check: None, choice, count, seat: 0, course: Some(1) }
        };

        cafe.run(1, OrderCommand::Stop { item: fries, left: Some(3) }).await;
        assert_eq!(cafe.ask(1, burgers(2, 2)).await, Err(OrderError::Stopped("Fries".to_owned(), 3)));
        cafe.run(1, burgers(1, 2)).await;
        assert_eq!(cafe.ask(1, burgers(1, 2)).await, Err(OrderError::Stopped("Fries".to_owned(), 1)));
        cafe.run(1, burgers(1, 1)).await;
        cafe.close().await;
    });
}
