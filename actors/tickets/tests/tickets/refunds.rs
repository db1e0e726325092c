//! Refunds by rules, exchanges, and seasons.

use domain::ids::TillId;
use domain::quantity::Quantity;
use domain::tender::TenderKind::{Card, Cash};
use domain::vat::VatRate;
use messages::v1::till::{DiscountBy, ReturnLine, TillCommand};
use sandbox::house::*;
use sandbox::in_system;
use tickets::admission::GateVerdict;
use tickets::seats::SeatState::Sold;
use tickets::setup::{Season, VenueSetup};
use tickets::ticket::{TicketOrder, read_key};
use tickets::wire::TicketRequest;

const DAY: i64 = 24 * 60;

#[test]
#[ignore = "slow"]
fn refunds_follow_the_calendar_and_illness_gets_all() {
    in_system(async {
        let house = House::open(2, 0).await;
        // It is noon. A session at half past midnight is a calendar day later, in the venue's zone and not in UTC.
        let expected = [(12, "2500"), (10, "2500"), (9, "1250"), (5, "1250"), (4, "750"), (3, "750"), (2, "0")];
        let sessions = house.plan(THEATRE, "", expected.map(|(days, _)| days * DAY - 690)).await;
        let mut last = None;
        for (session, (days, refund)) in sessions.into_iter().zip(expected) {
            let (sale, _) = house.sell(1, seats(session, [0])).await;
            house.agree().await;
            house.chain.settle(sandbox::PATIENCE).await.expect("the receipt reaches the store");
            let wanted =
                Some(money(refund)).filter(|it| it.is_positive()).ok_or("tickets_too_late_to_refund".to_owned());
            assert_eq!((sale.total, house.refund(2, &sale, 1).await), (money("2500"), wanted), "{days} days before");
            house.agree().await;
            assert_eq!(house.count(session, Sold).await, usize::from(refund == "0"));
            last = Some(sale);
        }
        let sale = last.expect("a sale");
        let ticket = sale.lines[0].ticket.as_deref().and_then(read_key).expect("a ticket");
        house.office(2).ask::<()>(&TicketRequest::Excuse { ticket, by: "Olga".into() }).await.expect("excused");
        assert_eq!(house.refund(2, &sale, 1).await, Ok(money("2500")));
        assert!(house.refund(1, &sale, 1).await.is_err(), "once only");
        house.agree().await;
        let tariff = &house.report("tickets_tariff").await[0];
        assert_eq!(
            (&tariff["sales"], &tariff["refunds"], &tariff["net"]),
            (&"17500.00".into(), &"11500.00".into(), &"6000.00".into())
        );
        let export = house.report("tickets_box_office").await;
        assert_eq!(Vec::from_iter(export.iter().map(|row| row["what"] == "sale")), [[true; 7], [false; 7]].concat());
        house.chain.settle(sandbox::PATIENCE).await.expect("all arrives");
        let by = [("by".to_owned(), "store".into())].into();
        let at_hq = house.chain.report("sales", &by, None, None).await.expect("an answer").expect("a report");
        assert_eq!(at_hq[0]["net"], "6000.00");
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn the_money_leaves_only_after_the_gate_has_given_the_ticket_up() {
    in_system(async {
        let mut house = House::open(1, 1).await;
        let session = house.session(RED).await;
        let (sale, codes) = house.sell(1, seats(session, 0..3)).await;
        house.agree().await;
        assert_eq!(house.refund(1, &sale, 1).await, Ok(money("450")));
        house.link(FIRST_GATE, false).await;
        assert_eq!(house.office(FIRST_GATE).scan(&codes[0], false).await, GateVerdict::Refunded);

        assert_eq!(house.office(FIRST_GATE).scan(&codes[1], false).await, GateVerdict::Admitted(None));
        assert_eq!(house.refund(1, &sale, 2).await, Err("tickets_gate_away".into()));
        house.key(1, TillCommand::Cancel).await.expect("no money has moved");
        house.link(FIRST_GATE, true).await;
        house.agree().await;
        assert_eq!(house.refund(1, &sale, 2).await, Err("tickets_used".into()));
        assert_eq!((house.count(session, Sold).await, house.incidents().await.len()), (2, 0));
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn an_exchange_frees_the_old_seat_and_takes_the_difference() {
    in_system(async {
        let house = House::open(1, 1).await;
        let session = house.session(RED).await;
        let (sale, old) = house.sell(1, seats(session, [0])).await;
        house.agree().await;
        let exchange = |quantity| TillCommand::Exchange {
            of: sale.uid,
            lines: vec![ReturnLine { line: 1, quantity, reason: None }],
        };
        assert!(house.key(1, exchange(Quantity::from_thousandths(500))).await.is_err());
        house.key(1, exchange(Quantity::ONE)).await.expect("it comes back");
        assert_eq!(house.add(1, seats(session, [150])).await, Ok(money("250")));
        house.pay(1, Cash, money("250")).await.expect("the difference");
        let new = house.printed(1, 1).await;
        house.agree().await;
        let map = house.map(session).await;
        assert_eq!((map.count(Sold), map.state(150)), (1, Some(Sold)));
        let gate = house.office(FIRST_GATE);
        assert_eq!(
            [gate.scan(&old[0], false).await, gate.scan(&new[0], false).await],
            [GateVerdict::Refunded, GateVerdict::Admitted(None)]
        );
        assert_eq!(house.report("tickets_session").await[0]["net"], "700.00");
        assert_eq!(house.chain.next_sequence(&house.store, TillId(1)).await.expect("a number"), 4);
        house.close().await;
    });
}

#[test]
fn a_season_takes_its_seat_in_all_sessions_and_a_cancelled_one_refunds_its_share() {
    in_system(async {
        let house = House::open(1, 0).await;
        let season = |name: &str, sessions: &[&str]| Season {
            name: name.to_owned(),
            price: money("10000.05"),
            sessions: sessions.iter().map(|it| (*it).to_owned()).collect(),
            zone: String::new(),
        };
        house
            .set_up(VenueSetup {
                seasons: vec![season("Ten", &["10 A"]), season("Mixed", &["3 A", "2 B"])],
                ..setup(0)
            })
            .await;
        let a = house.plan(THEATRE, "A", (1..=10).map(|day| day * DAY)).await;
        let b = house.plan(THEATRE, "B", (11..=13).map(|day| day * DAY)).await;
        let order = |name: &str, sessions: &[&[u32]], seat| TicketOrder::Season {
            name: name.to_owned(),
            sessions: sessions.concat(),
            seats: vec![seat],
        };
        let (sale, _) = house.sell(1, order("Ten", &[&a], 4)).await;
        house.agree().await;
        assert_eq!((sale.total, sale.lines[0].name.starts_with("1-5 Ten")), (money("10000.05"), true));
        for session in &a {
            assert_eq!(house.map(*session).await.state(4), Some(Sold));
        }
        assert_eq!(house.refund(1, &sale, 1).await, Err("tickets_too_late_to_refund".into()));
        let first = a[0];
        house.venue(move |venue, now| venue.cancel_sessions(&[first].into(), "admin", now)).await.expect("cancelled");
        assert_eq!(house.refund(1, &sale, 1).await, Ok(money("1000.01")));
        house.agree().await;

        for (sessions, seat, refusal) in [
            ([&a[1..5], &b[..1]], 5, "tickets_season_needs"),
            ([&a[1..4], &b[..]], 5, "tickets_season_needs"),
            ([&a[1..4], &[b[0], b[0]]], 5, "tickets_seat_taken"),
            ([&a[1..4], &b[..2]], 4, "tickets_seat_taken"),
            ([&a[..3], &b[..2]], 5, "tickets_not_on_sale"),
        ] {
            assert_eq!(house.add(1, order("Mixed", &sessions, seat)).await, Err(refusal.into()), "{sessions:?}");
        }
        house.add(1, order("Mixed", &[&a[1..4], &b[1..]], 5)).await.expect("three of A and two of B");
        house.key(1, TillCommand::VoidLine { line: 1, quantity: None }).await.expect("voided");
        assert_eq!(house.pay(1, Cash, money("9000")).await, Err("tickets_too_few".into()));
        house.close().await;
    });
}

#[test]
fn a_part_goes_back_to_the_card_with_its_share_of_vat_and_the_popcorn_is_still_refunded_in_full() {
    in_system(async {
        let house = House::open(1, 0).await;
        let mut taxed = setup(0);
        taxed.shows.iter_mut().for_each(|show| show.vat = VatRate::percent(22));
        house.set_up(taxed).await;
        let session = house.plan(THEATRE, "", [4 * DAY]).await[0];
        house.add(1, seats(session, [0])).await.expect("free");
        let discount =
            TillCommand::Discount { line: Some(1), by: DiscountBy::Amount(money("99.99")), reason: "Friend".into() };
        house.key(1, discount).await.expect("a discount");
        house.key(1, TillCommand::Scan { data: "11".into(), quantity: None }).await.expect("popcorn");
        let sale = house.pay(1, Card, money("2750.01")).await.expect("paid");
        house.agree().await;
        for (line, amount, vat) in [(1, "720.00", "129.84"), (2, "350.00", "63.11")] {
            let lines = vec![ReturnLine { line, quantity: Quantity::ONE, reason: None }];
            let back = house.key(1, TillCommand::Return { of: Some(sale.uid), lines, tender: Card }).await;
            let back = back.expect("refunded").receipt.expect("closed");
            let paid = Vec::from_iter(back.tenders.iter().map(|it| (it.tender, it.amount)));
            assert_eq!(
                (paid, back.vat[0].amount, back.fiscal.is_some()),
                (vec![(Card, money(amount))], money(vat), true)
            );
        }
        house.close().await;
    });
}
