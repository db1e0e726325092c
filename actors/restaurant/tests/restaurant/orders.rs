//! Taking orders: several waiters, bad lines, and a kitchen that is told each thing once.

use std::time::Duration;

use domain::ids::TillId;
use emulators::fault::InjectedFault;
use futures_util::future::join_all;
use harness::effort;
use restaurant::command::{MoveTarget, OrderCommand};
use restaurant::menu::{ChosenModifier, DishChoice};
use restaurant::order_error::OrderError;
use restaurant::view::KitchenStatus;
use restaurant_screens::{WaiterEffect, WaiterScreen};
use sandbox::cafe::*;
use sandbox::line::Faults;
use sandbox::paper::listed;
use sandbox::{PATIENCE, in_system, numbered_without_a_gap, sales, until};

#[test]
#[ignore = "slow"]
fn four_waiters_add_to_one_table_over_a_slow_line_that_doubles_messages() {
    in_system(async {
        let cafe = Cafe::open(Plan::of(4, numbered_dishes(100, 3))).await;
        let faults = Faults { delay: Duration::from_millis(300), doubled_percent: 10, ..Faults::default() };
        cafe.line.set(faults, effort::first_seed());
        let orders = join_all((1..=4).map(async |till| {
            let order = cafe.seat(till, "5").await;
            for dish in (0..25).map(|nth| (till - 1) * 25 + nth) {
                cafe.run(till, add(order, &dish.to_string(), 1)).await;
            }
            order
        }))
        .await;
        cafe.agree().await;
        assert_eq!(orders, [orders[0]; 4]);
        let order = cafe.order(0, orders[0]);
        let mut lines: Vec<(u32, u32)> =
            order.lines().map(|line| (line.portion.code.0.parse().expect("a number"), line.count)).collect();
        lines.sort_unstable();
        assert_eq!(lines, Vec::from_iter((0..100).map(|dish| (dish, 1))));
        cafe.close().await;
    });
}

#[test]
fn what_an_offline_waiter_adds_joins_the_others_lines_and_is_cooked_once() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(2)).await;
        let order = cafe.seat(1, "5").await;
        cafe.agree().await;
        cafe.link(1, false).await;
        cafe.send(1, order, &[BEER; 3]).await;
        until("the till prints by itself", async || cafe.paper("bar").pop().filter(|copy| copy.is_whole)).await;
        cafe.send(2, order, &[BORSCHT, BORSCHT, SALAD, FRIES, BURGER, BURGER, SALMON]).await;
        cafe.printed(2).await;
        cafe.pass(15);
        cafe.link(1, true).await;
        cafe.agree().await;
        cafe.run(2, OrderCommand::Send { order }).await;
        cafe.printed(3).await;
        assert_eq!(cafe.order(0, order).lines().count(), 10);
        let paper = cafe.all_paper();
        assert_eq!(
            listed(&paper),
            "Borscht 2, Burger 2, Caesar salad 1, Draught beer 0.5 l 3, Fries 1, Grilled salmon 1"
        );
        assert!(paper.iter().all(|copy| !copy.is_repeat), "{paper:?}");
        cafe.sees(2, "a green light", |view| view.order_light(&view.floor.orders[&order]) == Some(KitchenStatus::Has))
            .await;
        cafe.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_waiter_with_an_old_picture_of_the_table_overwrites_nothing() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(2)).await;
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[WATER]).await;
        cafe.agree().await;
        cafe.link(2, false).await;
        cafe.run(1, add(order, BEER, 3)).await;
        cafe.run(2, add(order, BURGER, 4)).await;
        cafe.link(2, true).await;
        cafe.agree().await;
        let receipt = cafe.pay(1, order).await;
        let lines: Vec<_> = receipt.lines.iter().map(|line| format!("{} {}", line.quantity, line.name)).collect();
        assert_eq!(lines, ["1 Still water", "3 Draught beer 0.5 l", "4 Burger", "1 Service charge 10 %"]);
        cafe.close().await;
    });
}

#[test]
fn twelve_items_for_three_stations_are_three_tickets_however_often_send_is_pressed() {
    in_system(async {
        let cafe = Cafe::open(Plan::of(2, numbered_dishes(12, 3))).await;
        let order = cafe.seat(1, "5").await;
        for dish in 0..12 {
            cafe.run(1, add(order, &dish.to_string(), 1)).await;
        }
        join_all([1, 1, 2, 0].map(|till| cafe.run(till, OrderCommand::Send { order }))).await;
        assert_eq!(cafe.order(0, order).tickets, 3);
        cafe.printed(3).await;
        assert_eq!(Vec::from_iter(cafe.all_paper().iter().map(|copy| copy.items.len())), [4, 4, 4]);
        assert_eq!(listed(&cafe.paper("s1")), "Dish 1 1, Dish 10 1, Dish 4 1, Dish 7 1");
        cafe.close().await;
    });
}

#[test]
fn a_dish_after_a_drink_prints_nothing_at_the_bar() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[ESPRESSO]).await;
        cafe.send(1, order, &[BORSCHT]).await;
        cafe.printed(2).await;
        assert_eq!([listed(&cafe.paper("bar")), listed(&cafe.paper("kitchen"))], ["Espresso 1", "Borscht 1"]);
        cafe.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn tills_serve_and_print_through_half_an_hour_without_their_store() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(3)).await;
        let early = cafe.seat(1, "1").await;
        cafe.send(1, early, &[BORSCHT]).await;
        cafe.printed(1).await;
        cafe.agree().await;
        cafe.chain.kill_store(&cafe.store).await.expect("it dies");
        for till in 1..=3 {
            cafe.sees(till, "no server", |view| !view.is_online).await;
        }
        cafe.pay(1, early).await;
        for round in 1..=6 {
            join_all((1..=3).map(async |till| {
                let order = cafe.seat(till, &(till + 1).to_string()).await;
                cafe.send(till, order, &[BURGER, TEA]).await;
                assert!(cafe.pay(till, order).await.fiscal.is_some());
                cafe.sees(till, "a free table", |view| !view.floor.orders.contains_key(&order)).await;
            }))
            .await;
            let whole = || cafe.all_paper().iter().filter(|copy| copy.is_whole).count();
            until("the tills print", async || (whole() == 1 + 6 * round).then_some(())).await;
            cafe.pass(5);
        }
        // What a till could not print survives its restart, and is the server's to print.
        cafe.printer("kitchen").set_fault(InjectedFault::PaperOut);
        let late = cafe.seat(2, "9").await;
        cafe.send(2, late, &[FRIES]).await;
        cafe.chain.crash_till(&cafe.store, TillId(2)).await.expect("it starts again");
        cafe.sees(2, "the alarm", |view| view.kitchen.board.flagged_count == 1).await;

        cafe.chain.crash_store(&cafe.store).await.expect("it starts again");
        cafe.agree().await;
        cafe.sees(0, "the alarm", |view| view.kitchen.board.flagged_count == 1).await;
        cafe.printer("kitchen").set_fault(InjectedFault::None);
        cafe.printed(38).await;
        let paper = cafe.all_paper();
        assert_eq!((paper.len(), listed(&paper).as_str()), (38, "Black tea 18, Borscht 1, Burger 18, Fries 1"));
        assert!(paper.iter().all(|copy| !copy.is_repeat), "{paper:?}");

        cafe.chain.settle(PATIENCE).await.expect("all receipts arrive");
        assert_eq!(numbered_without_a_gap(&cafe.chain).await, 19);
        assert_eq!(sales(&mut cafe.chain, "store").await["S1"].sales.to_string(), "15675.00");
        let day = &cafe.report("restaurant_day").await[0];
        assert_eq!([&day["sales"], &day["service"]], ["14250.00", "1425.00"]);
        assert!(cafe.report("restaurant_incidents").await.is_empty());
        cafe.close().await;
    });
}

fn chosen(group: &str, name: &str, nested: Vec<ChosenModifier>) -> ChosenModifier {
    ChosenModifier { group: group.to_owned(), name: name.to_owned(), nested }
}

#[test]
fn modifiers_combos_and_halves_are_priced_and_each_part_goes_to_its_station() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "").await;
        let wish = async |dish, is_half, modifiers| {
            let choice = DishChoice { is_half, modifiers, ..DishChoice::plain(dish) };
            cafe.ask(1, OrderCommand::Add { order, check: None, choice, count: 1, seat: 0, course: Some(1) }).await
        };
        let toppings = |names: &[&str]| names.iter().map(|name| chosen("Toppings", name, vec![])).collect::<Vec<_>>();
        assert_eq!(wish("21", false, vec![]).await, Err(OrderError::TooFewChosen("Doneness".to_owned(), 1)));
        assert_eq!(
            wish(BURGER, false, toppings(&["Bacon"; 4])).await,
            Err(OrderError::TooManyChosen("Toppings".to_owned(), 3))
        );
        assert_eq!(wish(FRIES, false, toppings(&["Bacon"])).await, Err(OrderError::NotOnMenu("Bacon".to_owned())));
        assert_eq!(wish(BURGER, true, vec![]).await, Err(OrderError::NoHalves("Burger".to_owned())));
        let combo = vec![
            chosen("Combo burger", "Burger", toppings(&["Bacon", "Cheese"])),
            chosen("Combo drink", "Cappuccino", vec![chosen("Milk", "Oat milk", vec![])]),
        ];
        assert_eq!([wish("61", false, combo).await, wish(BORSCHT, true, vec![]).await], [Ok(None), Ok(None)]);

        // At a counter the payment sends the order. The cheaper topping is the free one: 850 + 90 + 50.
        // The parts share that as 740 to 290, their prices with modifiers.
        let receipt = cafe.pay(1, order).await;
        let lines: Vec<_> =
            receipt.lines.iter().map(|it| format!("{} {} {}", it.quantity, it.name, it.amount)).collect();
        assert_eq!(
            lines,
            [
                "1 Burger combo 0.00",
                "1 Burger (Bacon, Cheese) 711.26",
                "1 Cappuccino (Oat milk) 278.74",
                "0.5 Borscht 1/2 234.00"
            ]
        );
        cafe.printed(3).await;
        assert_eq!(listed(&cafe.all_paper()), "Borscht 1/2 1, Burger 1, Cappuccino 1");
        assert!(cafe.printer("grill").paper().concat().contains("1 Burger    Bacon    Cheese    курс 2--"));
        cafe.close().await;
    });
}

#[test]
fn a_course_is_held_until_it_is_fired_and_a_void_is_cancelled_in_the_kitchen() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "5").await;
        for dish in [BORSCHT, BURGER] {
            let choice = DishChoice::plain(dish);
            cafe.run(1, OrderCommand::Add { order, check: None, choice, count: 2, seat: 1, course: None }).await;
        }
        cafe.run(1, OrderCommand::Send { order }).await;
        cafe.printed(1).await;
        let burgers = cafe.order(1, order).checks[0].lines[1].clone();
        assert_eq!(cafe.view(1).light(&cafe.order(1, order), &burgers), KitchenStatus::Held);
        cafe.run(1, OrderCommand::Fire { order }).await;
        assert_eq!(cafe.ask(1, OrderCommand::Fire { order }).await, Err(OrderError::NothingHeld));
        let void = |reason: &str| OrderCommand::Void {
            picks: vec![(burgers.id, 1)],
            reason: reason.to_owned(),
            is_wasted: true,
        };
        assert_eq!(cafe.ask(1, void(" ")).await, Err(OrderError::NeedsReason));
        cafe.run(1, void("Burnt")).await;
        cafe.printed(3).await;
        let grill: Vec<_> = cafe.paper("grill").iter().map(|copy| listed([copy])).collect();
        assert_eq!(grill, ["Burger 2", "Burger -1"]);
        let noted = &cafe.report("restaurant_incidents").await[0];
        assert_eq!(
            [&noted["incident"], &noted["dish"], &noted["amount"], &noted["reason"]],
            ["waste", "Burger", "590.00", "Burnt"]
        );
        cafe.close().await;
    });
}

#[test]
fn after_one_check_is_paid_the_keys_mean_the_next_even_before_the_server_knows() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[BURGER, FRIES]).await;
        let picks = vec![(cafe.order(1, order).checks[0].lines[0].id, 1)];
        cafe.run(1, OrderCommand::Move { picks, to: MoveTarget::NewCheck }).await;
        let checks = cafe.order(1, order).checks;
        cafe.run(1, OrderCommand::PreBill { check: checks[1].id, parts: 1, print: None }).await;

        let view = cafe.view(1);
        let press = |waiter: &mut WaiterScreen, key| waiter.press(&view, tui::key_names::named(key).expect("a key"));
        let mut waiter = WaiterScreen::new(web::texts::Language::En, false, machine::catering::KITCHEN_TEXTS);
        press(&mut waiter, "Enter");
        assert_eq!(press(&mut waiter, "+"), Some(WaiterEffect::Pay(checks[1].id)));
        waiter.paid(&view, checks[1].id);
        assert_eq!(press(&mut waiter, "+"), Some(WaiterEffect::Pay(checks[0].id)));
        cafe.close().await;
    });
}
