//! What a till has printed without its server, while others changed the same lines.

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
