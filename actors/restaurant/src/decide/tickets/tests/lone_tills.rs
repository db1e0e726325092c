//! What a till has printed without its server, while others changed the same lines.

use messages::v1::kitchen::{ALLERGY_PREFIX, NOTE_PREFIX};

use super::*;

#[test]
fn a_course_of_a_set_menu_that_a_lone_till_has_fired_is_not_sent_again_unmarked() {
    let mut diner = Diner::default();
    let order = diner.set_menus(2);
    let contacts = TillContacts::at_start(Some([TillId(2)].into()), &diner.floor);
    let late = diner.clone().run(OrderCommand::Fire { order });
    let meanwhile = diner.clone().try_beside(&contacts.silent(None, Instant::now()), OrderCommand::Fire { order });
    assert_eq!(dishes(&meanwhile.expect("it is fired")), "REPEAT 2 Steak");

    let picks = diner.picks(order, 1);
    diner.run(OrderCommand::Move { picks, to: MoveTarget::NewCheck });
    assert_eq!(diner.apply(&late), []);
    assert_eq!(diner.fire(order), "2 Cake");
}

#[test]
fn a_late_void_of_a_set_menu_also_cancels_the_course_that_was_fired_meanwhile() {
    let mut diner = Diner::default();
    let order = diner.set_menus(1);
    let voided = diner.clone().void(order, 1);
    diner.fire(order);
    assert!(diner.take_late(&voided).ends_with("-1 Steak"));
}

#[test]
fn a_dish_that_a_lone_till_has_sent_in_its_old_form_is_changed_in_the_kitchen() {
    let mut diner = Diner::default();
    let order = diner.set_menus(2);
    let late = Diner { alone: Some(TillId(2)), ..diner.clone() }.run(OrderCommand::Fire { order });
    assert_eq!(diner.clone().take_late(&late), "");

    let picks = diner.picks(order, 1);
    diner.run(OrderCommand::Change { picks, choice: Some(set_menu("Fish")), seat: 0, course: 1 });
    assert_eq!(diner.clone().take_late(&late), "-1 Steak, 1 Fish");
    diner.fire(order);
    assert_eq!(diner.take_late(&late), "-1 Steak, REPEAT 1 Fish", "the fish is cooked already");
    assert_eq!(diner.fire(order), "2 Cake");
}

#[test]
fn the_kitchen_learns_the_new_seat_of_a_dish_that_a_lone_till_has_fired() {
    let mut diner = Diner::default();
    let order = diner.set_menus(2);
    let late = Diner { alone: Some(TillId(2)), ..diner.clone() }.run(OrderCommand::Fire { order });
    let picks = diner.picks(order, 1);
    diner.run(OrderCommand::Change { picks, choice: None, seat: 2, course: 1 });
    assert_eq!(diner.take_late(&late), "1 Steak for seat 2");
}

#[test]
fn the_kitchen_learns_the_new_place_of_a_dish_that_a_lone_till_has_sent() {
    let mut diner = Diner::default();
    let [order, other] = [(); 2].map(|()| diner.open());
    diner.add(order, 2);
    let late = Diner { alone: Some(TillId(2)), ..diner.clone() }.run(OrderCommand::Send { order });
    let picks = diner.picks(order, 1);
    diner.run(OrderCommand::Move { picks, to: MoveTarget::Order(other) });
    assert_eq!(diner.take_late(&late), "1 Soup moved");
}

#[test]
fn the_void_of_a_dish_that_a_silent_till_may_have_sent_reaches_the_kitchen() {
    let mut diner = Diner::default();
    let order = diner.open();
    diner.add(order, 1);
    let contacts = TillContacts::at_start(Some([TillId(2)].into()), &diner.floor);
    let void = OrderCommand::Void { picks: diner.picks(order, 1), reason: String::new(), is_wasted: false };
    let voided = diner.try_beside(&contacts.silent(None, Instant::now()), void).expect("it is voided");
    assert_eq!(paper(&voided), "REPEAT 1, -1");
}

#[test]
fn a_lone_till_marks_only_the_lines_that_others_know() {
    let mut diner = Diner { alone: Some(TillId(2)), ..Diner::default() };
    let order = diner.open();
    diner.add(order, 1);
    let added = diner.add(order, 2);
    let picks = vec![(LineId { origin: added.id, piece: 0 }, 1)];
    diner.run(OrderCommand::Move { picks, to: MoveTarget::NewCheck });

    let menu = menu();
    let unreported = [added.id].into();
    let context = DecisionContext { unreported: Some(&unreported), ..diner.context(&menu) };
    let sent = decide(&diner.floor, context, &Request::new("Anna", OrderCommand::Send { order })).expect("it is sent");
    assert_eq!(paper(&sent.fact), "2, REPEAT 1");
}

/// A server and a till that is cut off, which both have an order of soups.
struct CutLine {
    server: Diner,
    till: Diner,
    order: OrderId,
}

impl CutLine {
    fn with_soups(count: u32) -> CutLine {
        let mut till = Diner { alone: Some(TillId(2)), ..Diner::default() };
        let order = till.open();
        till.add(order, count);
        CutLine { server: Diner { alone: None, ..till.clone() }, till, order }
    }

    /// Lists the rows that the server prints for this command of the till, with their tables and details.
    fn late(&mut self, late: &OrderFact) -> Vec<String> {
        self.report(std::slice::from_ref(late))
    }

    fn report(&mut self, facts: &[OrderFact]) -> Vec<String> {
        let mut rows = Vec::new();
        for ticket in self.server.corrections_of(facts).iter().flat_map(OrderFact::tickets) {
            let moved = ticket.notice.iter().flat_map(|notice| &notice.items);
            let from = ticket.moved_from.as_ref().map(|from| format!("{from} to ")).unwrap_or_default();
            let mark = if ticket.is_repeat { "REPEAT " } else { "" };
            for TicketItem { count, details, .. } in ticket.items.iter().chain(moved) {
                rows.push(format!("{from}{}: {mark}{count} {}", ticket.place, details.join(" ")).trim().to_owned());
            }
        }
        rows
    }
}

impl Diner {
    fn remark(&mut self, order: OrderId, allergy: &str, note: &str) -> OrderFact {
        let choice = DishChoice { allergy: allergy.to_owned(), note: note.to_owned(), ..DishChoice::plain("1") };
        self.run(OrderCommand::Change { picks: self.picks(order, 1), choice: Some(choice), seat: 0, course: 1 })
    }

    fn move_to(&mut self, order: OrderId, other: OrderId) -> OrderFact {
        self.run(OrderCommand::Move { picks: self.picks(order, 1), to: MoveTarget::Order(other) })
    }
}

#[test]
fn a_dish_that_both_have_changed_ends_as_on_the_check_and_keeps_every_allergy() {
    let mut cut = CutLine::with_soups(1);
    let order = cut.order;
    let sent = cut.till.run(OrderCommand::Send { order });
    let changed = cut.till.remark(order, "celery", "");
    cut.server.remark(order, "", "cold");
    cut.server.send(order);
    cut.late(&sent);
    assert_eq!(
        cut.late(&changed),
        [format!("201: -1 {NOTE_PREFIX}cold"), format!("201: REPEAT 1 {ALLERGY_PREFIX}celery")]
    );

    let mut cut = CutLine::with_soups(1);
    let order = cut.order;
    let changed = cut.till.remark(order, "", "cold");
    cut.server.remark(order, "nuts", "");
    cut.server.send(order);
    let with_both = format!("201: 1 {ALLERGY_PREFIX}nuts {NOTE_PREFIX}cold");
    assert_eq!(cut.late(&changed), [format!("201: -1 {ALLERGY_PREFIX}nuts"), with_both]);
    assert_eq!(cut.server.floor.orders[&order].checks[0].lines[0].portion.allergy(), "nuts");
}

#[test]
fn what_only_the_lone_till_has_done_needs_no_correction() {
    let mut cut = CutLine::with_soups(2);
    let order = cut.order;
    let other = cut.till.run(OrderCommand::Open { kind: OrderKind::Counter, table: None, guests: 1 });
    let till = &mut cut.till;
    let facts = [
        till.run(OrderCommand::Send { order }),
        till.remark(order, "nuts", ""),
        till.move_to(order, OrderId(other.id)),
        till.remark(OrderId(other.id), "", "cold"),
        till.void(order, 1),
    ];
    cut.late(&other);
    assert_eq!(cut.report(&facts), [""; 0]);
    assert_eq!(cut.server.floor.orders[&OrderId(other.id)].checks[0].lines[0].portion.allergy(), "");
}

#[test]
fn a_late_ticket_is_cancelled_if_its_dishes_were_voided_but_not_if_they_were_paid() {
    let mut cut = CutLine::with_soups(3);
    let order = cut.order;
    let sent = cut.till.run(OrderCommand::Send { order });
    let mut paid = cut.server.clone();
    paid.pay(order);
    assert_eq!(paid.take_late(&sent), "");

    for _ in 0..3 {
        cut.server.void(order, 1);
    }
    assert_eq!(cut.late(&sent), ["201: -3"]);

    let mut diner = Diner::default();
    let order = diner.set_menus(1);
    let fired = Diner { alone: Some(TillId(2)), ..diner.clone() }.run(OrderCommand::Fire { order });
    diner.void(order, 1);
    assert_eq!(diner.take_late(&fired), "-1 Steak");
}

#[test]
fn a_late_move_or_void_is_repeated_for_what_the_kitchen_knows() {
    let mut server = Diner::default();
    let [order, here, there] = [(); 3].map(|()| server.open());
    server.add(order, 1);
    server.send(order);
    let cut = || CutLine { server: server.clone(), till: server.clone(), order };

    let mut both_move = cut();
    both_move.server.move_to(order, here);
    let moved = both_move.till.move_to(order, there);
    assert_eq!(both_move.late(&moved), ["2 to 3: 1"]);

    let mut one_voids = cut();
    one_voids.server.move_to(order, here);
    let voided = one_voids.till.void(order, 1);
    assert_eq!(one_voids.server.clone().take_late(&voided), "", "one ticket needs one cancellation");
    one_voids.server.remark(here, "", "cold");
    assert_eq!(one_voids.late(&voided), [format!("2: -1 {NOTE_PREFIX}cold")]);
}

#[test]
fn a_ticket_that_the_till_has_overruled_itself_is_not_corrected() {
    let rows = |is_sent_by_server: bool, at_till: fn(&mut Diner, OrderId) -> OrderFact| {
        let mut cut = CutLine::with_soups(1);
        let order = cut.order;
        let facts = [cut.till.run(OrderCommand::Send { order }), at_till(&mut cut.till, order)];
        cut.server.remark(order, "", "cold");
        if is_sent_by_server {
            cut.server.send(order);
        }
        cut.report(&facts)
    };
    let add_allergy = |till: &mut Diner, order| till.remark(order, "celery", "");
    let void = |till: &mut Diner, order| till.void(order, 1);
    assert_eq!(rows(false, add_allergy), [""; 0]);
    assert_eq!(rows(false, void), [""; 0]);
    assert_eq!(rows(true, add_allergy), ["201: -1 ! cold", "201: REPEAT 1 !! celery"]);
    assert_eq!(rows(true, void), ["201: -1 ! cold"]);
}

#[test]
fn a_late_void_also_cancels_the_ticket_that_the_server_has_made_for_another_table() {
    let mut cut = CutLine::with_soups(1);
    let order = cut.order;
    let facts = [cut.till.run(OrderCommand::Send { order }), cut.till.void(order, 1)];
    let other = cut.server.open();
    cut.server.move_to(order, other);
    cut.server.send(other);
    assert_eq!(cut.report(&facts), ["1: -1"]);
}
