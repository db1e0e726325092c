//! Printers that are off: backups, alarms, and tickets that have become too old.

use emulators::fault::InjectedFault;
use harness::effort;
use messages::v1::kitchen::{Deliver, KitchenTicket, OutletFault, TicketState};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use restaurant::view::KitchenStatus;
use sandbox::cafe::*;
use sandbox::paper::{listed, portions};
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};

#[test]
#[ignore = "slow"]
fn invariant_r8_a_silent_printer_holds_up_nobody_and_its_backup_takes_over() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        cafe.printer("grill").set_fault(InjectedFault::Offline);
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[BURGER, BORSCHT, TEA]).await;
        let others = || [cafe.paper("bar"), cafe.paper("kitchen")].concat();
        until("the others print", async || (listed(&others()) == "Black tea 1, Borscht 1").then_some(())).await;
        assert!(cafe.paper("pass").is_empty(), "they did not wait for the grill to be given up");
        cafe.sees(1, "the red light", |view| view.kitchen.board.troubles.get("grill") == Some(&OutletFault::NoAnswer))
            .await;
        cafe.printed(3).await;
        let backup = cafe.paper("pass");
        assert!(listed(&backup) == "Burger 1" && backup[0].is_rerouted && !backup[0].is_repeat, "{backup:?}");

        cafe.printer("grill").set_fault(InjectedFault::None);
        cafe.sees(1, "the green light", |view| view.kitchen.board.troubles.is_empty()).await;
        cafe.send(1, order, &[SALMON]).await;
        cafe.printed(4).await;
        assert_eq!(listed(&cafe.paper("grill")), "Grilled salmon 1");
        cafe.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn without_printer_and_backup_the_order_stays_and_the_manager_is_alarmed() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(1)).await;
        cafe.printer("grill").set_fault(InjectedFault::Offline);
        cafe.printer("pass").set_fault(InjectedFault::PaperOut);
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[BURGER, SALMON]).await;
        cafe.chain.crash_store(&cafe.store).await.expect("it starts again");
        cafe.sees(1, "the red light", |view| {
            view.order_light(&view.floor.orders[&order]) == Some(KitchenStatus::Lacks)
        })
        .await;
        let mut manager = Visitor::admin(&cafe).await;
        manager.language = "ru";
        let alarm = "Марки, которых может не быть на кухне: 1.";
        until("the alarm is on the first page", async || manager.page("/").await.contains(alarm).then_some(())).await;
        let list = manager.page("/kitchen/tickets").await;
        assert!(list.contains(">не напечатано<") && list.contains("1 Burger, 1 Grilled salmon"), "{list}");

        cafe.printer("pass").set_fault(InjectedFault::None);
        cafe.printed(1).await;
        assert_eq!(listed(&cafe.all_paper()), "Burger 1, Grilled salmon 1");
        cafe.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn forty_tickets_of_eight_hours_ago_wait_for_a_person() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        cafe.printer("kitchen").set_fault(InjectedFault::PaperOut);
        let order = cafe.seat(1, "5").await;
        for _ in 0..40 {
            cafe.send(1, order, &[BORSCHT]).await;
        }
        cafe.pass(8 * 60);
        cafe.printer("kitchen").set_fault(InjectedFault::None);
        // Tickets come out in their order, so once this one has, the old ones were passed over.
        cafe.send(1, order, &[FRIES]).await;
        until("a new ticket is printed", async || cafe.paper("kitchen").pop().filter(|copy| copy.is_whole)).await;
        assert_eq!(listed(&cafe.all_paper()), "Fries 1");
        let stale: Vec<_> = cafe.jobs().await.into_iter().filter(|(_, state)| *state == TicketState::Stale).collect();
        assert_eq!(stale.len(), 40);

        let manager = Visitor::admin(&cafe).await;
        let list = manager.page("/kitchen/tickets").await;
        assert!(
            list.matches(">too old to print<").count() == 40 && list.contains(">Print<") && list.contains(">Discard<")
        );
        let [first, last] = [0, 39].map(|index| &stale[index].0);
        manager
            .post("/kitchen/tickets", &[("do", "print"), ("ticket", &first.ticket.id.to_string())])
            .await
            .expect("done");
        manager
            .post("/kitchen/tickets", &[("do", "discard_all"), ("up_to", &last.position.to_string())])
            .await
            .expect("done");
        until("all is settled", async || cafe.jobs().await.iter().all(|(_, state)| state.is_final()).then_some(()))
            .await;
        assert_eq!(listed(&cafe.all_paper()), "Borscht 1, Fries 1");
        cafe.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn invariant_r9_after_any_outage_exactly_the_fresh_tickets_come_out() {
    let seed = effort::first_seed();
    in_system(async {
        let mut items = numbered_dishes(60, 2);
        items.iter_mut().step_by(2).for_each(|item| item.group = Some("bar".to_owned()));
        let mut cafe = Cafe::open(Plan::of(1, items)).await;
        let mut random = StdRng::seed_from_u64(seed);
        cafe.printers.values().for_each(|(printer, _)| printer.set_fault(InjectedFault::PaperOut));
        let order = cafe.seat(1, "5").await;
        let mut ages = Vec::new();
        for dish in 0..60 {
            if random.random_ratio(1, 20) {
                cafe.chain.crash_store(&cafe.store).await.expect("it starts again");
            }
            cafe.send(1, order, &[&dish.to_string()]).await;
            let minutes = random.random_range(0..=2);
            cafe.pass(minutes);
            ages.push(0);
            ages.iter_mut().for_each(|age| *age += minutes);
        }
        until("the server has all", async || (cafe.jobs().await.len() == 60).then_some(())).await;
        cafe.printers.values().for_each(|(printer, _)| printer.set_fault(InjectedFault::None));
        let is_at_rest = |(_, state): &(_, TicketState)| matches!(state, TicketState::Confirmed | TicketState::Stale);
        until("all is printed or stale", async || cafe.jobs().await.iter().all(is_at_rest).then_some(())).await;
        let fresh = ages.iter().enumerate().filter(|(dish, age)| **age <= [5, 20][dish % 2]);
        assert_eq!(
            portions(&cafe.all_paper()),
            fresh.map(|(dish, _)| (format!("Dish {dish}"), 1)).collect(),
            "seed {seed}"
        );
        cafe.close().await;
    });
}

#[test]
fn a_loop_or_a_chain_of_backups_is_refused_and_a_test_print_comes_out() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(0)).await;
        let admin = Visitor::admin(&cafe).await;
        let [a, b, c] = ["grill", "bar", "pass"].map(|name| cafe.printers[name].1.address().to_string());
        let before = cafe.print_server().status.borrow().routing.clone();
        for backups in [["B", "A", ""], ["B", "C", ""], ["A", "", ""]] {
            let printers = [["A", &a, backups[0]], ["B", &b, backups[1]], ["C", &c, backups[2]]];
            let refusal = admin.save_printers(&printers).await.expect_err("it is refused");
            assert!(
                refusal.contains("cannot be the backup of A: a backup must have no backup of its own"),
                "{refusal}"
            );
        }
        assert_eq!(cafe.print_server().status.borrow().routing, before);
        admin.save_printers(&[["A", &a, "C"], ["B", &b, "C"], ["C", &c, ""]]).await.expect("it is saved");
        admin.post("/kitchen/printers", &[("do", "test"), ("outlet", "B")]).await.expect("it is queued");
        cafe.printed(1).await;
        assert!(cafe.printer("bar").paper().concat().contains("ABC xyz АБВ эюя 0123"));
        cafe.close().await;
    });
}

/// Queues a burger and a salmon while the printers have no paper. A till then hands over its own version of that ticket,
/// twice. Returns what the grill's printers print once they have paper again.
async fn printed_beside(tills_version: fn(&mut KitchenTicket), job_count: usize) -> String {
    let cafe = Cafe::open(Plan::cafe(1)).await;
    let printers = ["grill", "pass"];
    for name in printers {
        cafe.printer(name).set_fault(InjectedFault::PaperOut);
    }
    let order = cafe.seat(1, "5").await;
    cafe.send(1, order, &[BURGER, SALMON]).await;
    let (job, _) = until("the ticket is queued", async || cafe.jobs().await.pop()).await;

    let mut ticket = KitchenTicket { is_repeat: true, ..job.ticket };
    tills_version(&mut ticket);
    for _ in 0..2 {
        let deliver = Deliver { tickets: vec![ticket.clone()], ..Deliver::default() };
        cafe.print_server().spooler.reference().ask(deliver).await.expect("an answer").expect("it is queued");
    }
    for name in printers {
        cafe.printer(name).set_fault(InjectedFault::None);
    }
    cafe.printed(job_count).await;
    let printed = listed(&cafe.all_paper());
    cafe.close().await;
    printed
}

#[test]
fn a_ticket_that_a_till_has_printed_is_not_printed_again() {
    let printed = in_system(printed_beside(|ticket| ticket.settled = Some(TicketState::Confirmed), 1));
    assert_eq!(printed, "");
}

#[test]
fn a_dish_is_cooked_although_a_till_has_printed_its_ticket_without_it() {
    let without_salmon = |ticket: &mut KitchenTicket| {
        ticket.items.pop();
        ticket.settled = Some(TicketState::Confirmed);
    };
    assert_eq!(in_system(printed_beside(without_salmon, 2)), "Burger 1, Grilled salmon 1");
}

#[test]
fn a_dish_is_cooked_although_only_the_tills_version_of_its_ticket_has_it() {
    let only_steak = |ticket: &mut KitchenTicket| {
        ticket.items.truncate(1);
        ticket.items[0].name = "Steak".to_owned();
    };
    assert_eq!(in_system(printed_beside(only_steak, 2)), "Burger 1, Grilled salmon 1, Steak 1");
}
