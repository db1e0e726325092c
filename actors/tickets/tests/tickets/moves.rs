//! A move asks first and keeps every admission, and only a manager lets guests in again.

use sandbox::house::*;
use sandbox::in_system;
use sandbox::visitor::Visitor;
use tickets::admission::GateVerdict::{Admitted, Left, Used};
use tickets::plan::HallId;
use tickets::seats::SeatState::Sold;
use tickets::setup::{RefundRule, VenueSetup};

use crate::tickets::schedule::{june, post, sessions};

const BLUE: HallId = 2;
const CALENDAR: &str = "/tickets/calendar";
const ASKS_FIRST: &str = "name=\"ask_first\" value=\"true\"";

pub(crate) fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    text.split_once(start).expect(start).1.split_once(end).expect(end).0
}

/// Sends the form of the question as a browser would.
async fn agree_to(admin: &Visitor, path: &str, question: &str) {
    let form = between(question, &format!("action=\"{path}\" id=\"move\""), "</form>");
    let inputs = form.split("<input").skip(1);
    let fields = inputs.map(|input| (between(input, "name=\"", "\""), between(input, "value=\"", "\"")));
    admin.submit(path, &Vec::from_iter(fields)).await;
}

#[test]
fn a_week_is_copied_by_one_button_and_a_move_of_guests_or_of_several_sessions_asks_first() {
    in_system(async {
        let house = House::open(1, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        house.plan(RED, "", [60, 240, 420]).await;
        house.sell(1, seats(1, 0..3)).await;
        house.agree().await;
        let starts = async || Vec::from_iter(sessions(&house).await.iter().map(|session| session.starts));

        let week = admin.page("/sessions").await;
        let form = between(&week, &format!("action=\"{CALENDAR}\""), "</form>");
        assert!(form.contains("value=\"1,2,3\"") && between(form, "<button", ">").contains("value=\"copy\""), "{form}");
        assert!(between(&week, "id=\"calendar-move\"", "</form>").contains(ASKS_FIRST));
        assert!(admin.page("/sessions/1").await.contains(ASKS_FIRST));

        for (change, count, guests) in [("1&hall=2", 1, 3), ("1&show=Paper Foxes", 1, 3), ("2,3&days=1", 2, 0)] {
            let page = post(&admin, CALENDAR, &format!("ask_first=true&do=change&sessions={change}")).await.unwrap();
            let summary = format!("Sessions to change: {count}. Seats sold or reserved: {guests}.");
            assert!(page.contains(&summary), "{change}");
        }
        let question = post(&admin, CALENDAR, "ask_first=true&do=change&sessions=1,2&days=7").await.unwrap();
        post(&admin, CALENDAR, "ask_first=true&do=change&sessions=3&minutes=15").await.unwrap();
        assert_eq!(starts().await, ["01 13:00", "01 16:00", "01 19:15"].map(june));
        agree_to(&admin, CALENDAR, &question).await;

        let edit = "ask_first=true&do=edit&show=The Long Tide&hall=1&scale=Cinema&starts=2026-06-09T10:00";
        let question = post(&admin, "/sessions/1", edit).await.unwrap();
        assert_eq!(starts().await, ["08 13:00", "08 16:00", "01 19:15"].map(june));
        agree_to(&admin, "/sessions/1", &question).await;
        assert_eq!(starts().await[0], june("09 10:00"));
        house.close().await;
    });
}

#[test]
fn a_double_click_moves_a_session_once() {
    in_system(async {
        let house = House::open(1, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        house.plan(RED, "", [60, 240]).await;
        let week = admin.page("/sessions").await;
        let shown = between(&week, "name=\"shown\" value=\"", "\"");
        let delay = [("do", "change"), ("sessions", "1"), ("minutes", "15"), ("shown", shown)];

        let (first, second) = tokio::join!(admin.post(CALENDAR, &delay), admin.post(CALENDAR, &delay));
        let refusals = Vec::from_iter([first, second].into_iter().filter_map(Result::err));
        assert!(matches!(&refusals[..], [only] if only.contains("was not moved again")), "{refusals:?}");
        admin.submit(CALENDAR, &[("do", "change"), ("sessions", "2"), ("minutes", "5"), ("shown", shown)]).await;
        let starts = Vec::from_iter(sessions(&house).await.iter().map(|session| session.starts));
        assert_eq!(starts, ["01 13:15", "01 16:05"].map(june));
        house.close().await;
    });
}

#[test]
fn a_guest_who_was_scanned_out_returns_after_a_delay_but_not_on_another_day() {
    in_system(async {
        let house = House::open(1, 1).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        house.plan(RED, "", [40]).await;
        let (_, codes) = house.sell(1, seats(1, 0..2)).await;
        for code in &codes {
            assert_eq!(house.scan(FIRST_GATE, code, false).await, Admitted(None));
            assert_eq!(house.scan(FIRST_GATE, code, true).await, Left);
        }

        post(&admin, CALENDAR, "do=change&sessions=1&minutes=30").await.unwrap();
        house.pass(30).await;
        house.agree().await;
        assert_eq!(house.scan(FIRST_GATE, &codes[0], false).await, Admitted(None));

        post(&admin, CALENDAR, "do=change&sessions=1&days=1").await.unwrap();
        house.pass(24 * 60).await;
        house.agree().await;
        assert!(matches!(house.scan(FIRST_GATE, &codes[1], false).await, Used(..)));
        post(&admin, "/sessions/1", "do=readmit").await.unwrap();
        let admission = async || (house.scan(FIRST_GATE, &codes[1], false).await == Admitted(None)).then_some(());
        sandbox::until("the gate has heard, and admits the guest", admission).await;
        house.close().await;
    });
}

#[test]
fn a_used_ticket_stays_used_through_moves_until_a_manager_admits_its_guest_again() {
    in_system(async {
        let house = House::open(1, 1).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        house.plan(RED, "", [40]).await;
        let (sale, codes) = house.sell(1, seats(1, 0..2)).await;
        assert_eq!(house.scan(FIRST_GATE, &codes[0], false).await, Admitted(None));
        house.agree().await;

        post(&admin, CALENDAR, "do=change&sessions=1&days=7").await.unwrap();
        assert_eq!(house.refund(1, &sale, 1).await, Err("tickets_used".into()));
        post(&admin, CALENDAR, "do=change&sessions=1&days=-7").await.unwrap();
        post(&admin, "/sessions/1", "do=readmit").await.expect_err("the guest came in for this time");
        house.agree().await;
        assert!(matches!(house.scan(FIRST_GATE, &codes[0], false).await, Used(..)));
        assert_eq!(house.report("tickets_session").await[0]["admissions"], 1);

        post(&admin, CALENDAR, "do=change&sessions=1&minutes=60").await.unwrap();
        house.pass(60).await;
        house.agree().await;
        assert_eq!(house.scan(FIRST_GATE, &codes[1], false).await, Admitted(None));
        house.agree().await;
        assert!(admin.page("/sessions/1").await.contains("before the session was put off: 1."));
        post(&admin, "/sessions/1", "do=readmit").await.unwrap();
        let admission = async || (house.scan(FIRST_GATE, &codes[0], false).await == Admitted(None)).then_some(());
        sandbox::until("the gate has heard, and admits the guest", admission).await;
        assert!(matches!(house.scan(FIRST_GATE, &codes[1], false).await, Used(..)));
        assert_eq!(house.incidents().await, ["scan_undone"]);
        house.close().await;
    });
}

#[test]
fn two_sessions_swap_halls_and_a_party_whose_seats_are_missing_gets_others_side_by_side() {
    in_system(async {
        let house = House::open(1, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        house.plan(RED, "", [30]).await;
        house.plan(BLUE, "", [30]).await;
        // These are 1-13 to 1-15, and 2-1. The rows of Blue have 14 seats.
        let (_, codes) = house.sell(1, seats(1, 12..15)).await;
        house.sell(1, seats(1, [20])).await;
        house.sell(1, seats(2, [0])).await;
        house.agree().await;
        assert!(post(&admin, CALENDAR, "do=swap&sessions=1").await.unwrap_err().contains("just two halls"));
        assert!(post(&admin, CALENDAR, "do=swap&sessions=1,2").await.unwrap_err().contains("lacks seats"));

        let question = post(&admin, CALENDAR, "ask_first=true&do=swap&sessions=1,2").await.unwrap();
        for text in ["as listed below: 3.", "are not told: 3.", "1,800.00"] {
            assert!(question.contains(text), "{text}");
        }
        agree_to(&admin, CALENDAR, &question).await;
        assert_eq!(Vec::from_iter(sessions(&house).await.iter().map(|session| session.hall)), [BLUE, RED]);

        let seat = async |number: u32| {
            let found = house.venue(move |venue, now| venue.find(&format!("1-{number}"), now)).await.unwrap();
            (found.sold.ticket.row, found.sold.ticket.seat.parse::<u32>().unwrap())
        };
        let (row, first) = seat(1).await;
        assert!(question.contains(&format!("{row}-{first}<")), "the question has named the seat");
        assert_eq!([seat(2).await, seat(3).await], [(row.clone(), first + 1), (row, first + 2)]);
        assert_eq!([seat(4).await, seat(5).await], [("2".to_owned(), 1), ("1".to_owned(), 1)]);
        house.agree().await;
        assert_eq!(house.scan(1, &codes[2], false).await, Admitted(None));
        assert_eq!([house.count(1, Sold).await, house.count(2, Sold).await], [4, 1]);
        assert_eq!(house.incidents().await, [""; 0]);
        house.close().await;
    });
}

#[test]
fn a_guest_whom_another_hall_puts_into_a_cheaper_zone_may_have_all_their_money_until_they_are_moved_back() {
    in_system(async {
        let house = House::open(1, 0).await;
        let strict = |setup: &mut VenueSetup| {
            setup.refunds = vec![RefundRule { rules: "Theatre".to_owned(), days: 0, percent: 10 }];
            setup.shows.iter_mut().for_each(|show| show.rules = "Theatre".to_owned());
        };
        house.change_setup(strict).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        house.plan(RED, "", [60]).await;
        // These are 1-1 in Standard, and 8-1 in Comfort. The Studio has only Standard.
        house.sell(1, seats(1, [0])).await;
        house.sell(1, seats(1, [140])).await;
        house.agree().await;
        let percent = async |number: u32| {
            let quote = move |venue: &mut tickets::venue::Venue, now| {
                let id = venue.find(&format!("1-{number}"), now).unwrap().sold.ticket.grant.id;
                venue.refund_rules().quote(id, now).unwrap()
            };
            house.venue(quote).await
        };

        let change = "ask_first=true&can_undo=true&do=change&sessions=1&hall=3";
        let question = post(&admin, CALENDAR, change).await.unwrap();
        assert!(question.contains("a move into a cheaper zone"));
        agree_to(&admin, CALENDAR, &question).await;
        assert_eq!([percent(1).await, percent(2).await], [10, 100]);

        let undo = |venue: &mut tickets::venue::Venue, now| {
            venue.undo_change(&[1].into(), "admin", now, &runtime::clock::Clock::by_hand(now))
        };
        house.venue(undo).await.unwrap();
        assert_eq!([percent(1).await, percent(2).await], [10, 10]);
        house.close().await;
    });
}

#[test]
fn a_cancellation_first_names_the_money_and_the_guests_who_have_seen_the_show() {
    in_system(async {
        let house = House::open(1, 0).await;
        house.plan(RED, "", [30]).await;
        let (_, codes) = house.sell(1, seats(1, 0..2)).await;
        house.agree().await;
        assert_eq!(house.scan(1, &codes[0], false).await, Admitted(None));
        house.pass(240).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        let question = post(&admin, "/sessions/1", "ask_first=true&do=cancel").await.unwrap();
        assert!(question.contains("owe the guests 900.00.") && question.contains("get their money too: 1."));
        assert!(!sessions(&house).await[0].is_cancelled);
        agree_to(&admin, "/sessions/1", &question).await;
        assert!(sessions(&house).await[0].is_cancelled);
        house.close().await;
    });
}
