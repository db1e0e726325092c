//! Admission: one ticket at two gates, gates without a line, passes, and tickets from pretix.

use data_encoding::{BASE64, HEXLOWER};
use domain::ids::TillId;
use futures_util::future::join_all;
use harness::effort;
use ring::signature::{Ed25519KeyPair, KeyPair};
use sandbox::house::*;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use tickets::admission::GateVerdict::{self, Admitted};
use tickets::admission::{GateAction, GateLight, GateScan};
use tickets::code;
use tickets::setup::{PretixEvent, VenueSetup};
use tickets::ticket::TicketOrder;
use tickets::wire::{TicketRequest, TicketSyncRequest};

const SECOND_GATE: u32 = FIRST_GATE + 1;

fn home(house: &House, code: &str) -> u32 {
    code::read(code, &house.office(1).views.borrow().programme.keys).expect("it is signed").home.expect("it has one").0
}

/// Sells until the first two gates are home to that many tickets.
async fn homed(house: &House, session: u32, wanted: [usize; 2], party: u32) -> [Vec<String>; 2] {
    let mut codes = [Vec::new(), Vec::new()];
    for first in (0..).step_by(party as usize) {
        if codes.iter().zip(wanted).all(|(codes, wanted)| codes.len() >= wanted) {
            break;
        }
        for code in house.sell(1, seats(session, first..first + party)).await.1 {
            codes[(home(house, &code) - FIRST_GATE) as usize].push(code);
        }
    }
    house.agree().await;
    codes.iter_mut().zip(wanted).for_each(|(codes, wanted)| codes.truncate(wanted));
    codes
}

#[test]
#[ignore = "slow"]
fn a_pass_of_eight_visits_at_twenty_gates_admits_eight() {
    in_system(async {
        let house = House::open(1, 20).await;
        let code = house.sell(1, TicketOrder::Pass("Studio club".into())).await.1.remove(0);
        let verdicts = join_all((FIRST_GATE..FIRST_GATE + 20).map(|gate| house.scan(gate, &code, false))).await;
        let mut left: Vec<_> =
            verdicts.iter().filter_map(|it| if let Admitted(left) = it { *left } else { None }).collect();
        left.sort_unstable();
        assert_eq!(left, [0, 1, 2, 3, 4, 5, 6, 7]);
        assert_eq!(verdicts.iter().filter(|it| matches!(it, GateVerdict::Used(..))).count(), 12);
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn two_gates_scan_one_ticket_at_once_and_one_says_where_it_passed() {
    in_system(async {
        let house = House::open(1, 2).await;
        let session = house.session(RED).await;
        let now = house.chain.clock().now().naive_local();
        for (at, code) in house.sell(1, seats(session, 0..20)).await.1.iter().enumerate() {
            let (own, other) =
                if home(&house, code) == FIRST_GATE { (FIRST_GATE, SECOND_GATE) } else { (SECOND_GATE, FIRST_GATE) };
            // The home gate is up to 190 ms later, so that either wins.
            let later = async {
                tokio::time::sleep(std::time::Duration::from_millis(10 * at as u64)).await;
                house.scan(own, code, false).await
            };
            let (at_own, at_other) = tokio::join!(later, house.scan(other, code, false));
            let (winner, loser) = if at_own == Admitted(None) { (own, at_other) } else { (other, at_own) };
            assert_eq!(loser, GateVerdict::Used(now, format!("G{}", winner - FIRST_GATE + 1)));
        }
        assert_eq!(house.incidents().await, [""; 0]);
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_gate_that_is_cut_off_admits_its_own_and_shows_others_in_amber() {
    in_system(async {
        let mut house = House::open(1, 2).await;
        let hall = house.add_hall(block("Arena", 50, 100)).await;
        let [own, foreign] = homed(&house, house.session(hall).await, [effort::share(60, 500) + 1, 20], 20).await;
        let (spare, own) = own.split_last().expect("tickets");
        house.link(FIRST_GATE, false).await;
        for (at, code) in own.iter().enumerate() {
            assert_eq!(house.office(FIRST_GATE).scan(code, false).await, Admitted(None));
            if at == 50 {
                house.crash_alone(FIRST_GATE).await;
                house.link(SECOND_GATE, true).await;
            }
        }
        let cut_off = house.office(FIRST_GATE);
        let online = house.office(SECOND_GATE);
        assert!(matches!(cut_off.scan(&own[0], false).await, GateVerdict::Used(..)));
        for code in &foreign {
            assert_eq!(cut_off.scan(code, false).await, GateVerdict::HomeAway("G2".into()));
            assert_eq!(online.scan(code, false).await, Admitted(None));
        }
        for code in [&own[1], spare] {
            assert_eq!(online.scan(code, false).await, GateVerdict::HomeAway("G1".into()));
        }
        assert_eq!(cut_off.scan(spare, false).await, Admitted(None), "the guest was sent to the right gate");

        house.link(FIRST_GATE, true).await;
        house.agree().await;
        assert_eq!(house.incidents().await, [""; 0]);
        for code in [own, &foreign].concat() {
            assert_eq!(house.venue(move |venue, now| venue.find(&code, now)).await.expect("sold").scans.len(), 1);
        }
        house.link(FIRST_GATE, false).await;
        assert_eq!(house.office(FIRST_GATE).wave_through(&foreign[0], false).await, Admitted(None));
        house.link(FIRST_GATE, true).await;
        house.agree().await;
        assert_eq!(house.incidents().await, ["admitted_twice"]);
        house.close().await;
    });
}

#[test]
fn a_gate_that_is_switched_off_in_order_leaves_its_tickets_to_the_others() {
    in_system(async {
        let house = House::open(1, 2).await;
        let [own, _] = homed(&house, house.session(RED).await, [2, 0], 2).await;
        assert_eq!(house.office(FIRST_GATE).scan(&own[0], false).await, Admitted(None));
        house.chain.till(&house.store, TillId(FIRST_GATE)).expect("it runs").node.shutdown().await;
        assert!(matches!(house.office(SECOND_GATE).scan(&own[0], false).await, GateVerdict::Used(..)));
        assert_eq!(house.office(SECOND_GATE).scan(&own[1], false).await, Admitted(None));
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn invariant_it8_validity_comes_before_use_and_a_guest_who_left_comes_back() {
    in_system(async {
        let house = House::open(1, 2).await;
        let mut narrow = setup(2);
        narrow.gates[1].admits = vec!["Comfort".into(), "Blue".into()];
        house.set_up(narrow).await;
        let session = house.plan(RED, "", [60]).await[0];
        let (sale, codes) = house.sell(1, seats(session, [0])).await;
        house.agree().await;
        let code = &codes[0];
        let start = house.chain.clock().now().naive_local();
        let right = FIRST_GATE;
        let wrong = SECOND_GATE;
        let at = |minutes| start + chrono::TimeDelta::minutes(minutes);
        assert_eq!(house.scan(wrong, code, false).await, GateVerdict::Early(at(15)));
        house.pass(15).await;
        assert_eq!(house.scan(right, code, true).await, GateVerdict::NotInside);
        assert_eq!(house.scan(right, &code.to_lowercase(), false).await, Admitted(None));
        assert_eq!(house.scan(wrong, code, false).await, GateVerdict::WrongGate("Red".into()));
        assert_eq!(house.scan(wrong, code, true).await, GateVerdict::Left);
        assert_eq!(house.scan(right, code, false).await, Admitted(None));
        assert_eq!(house.scan(right, code, false).await, GateVerdict::Used(at(15), "G1".into()));
        house.pass(150).await;
        assert_eq!(house.scan(wrong, code, false).await, GateVerdict::Late(at(165)));
        let id = sale.lines[0].ticket.as_deref().and_then(tickets::ticket::read_key).expect("a ticket");
        house.venue(move |venue, _| venue.block_ticket(id, true)).await.expect("blocked");
        assert_eq!(house.scan(wrong, code, false).await, GateVerdict::Blocked);
        house.venue(move |venue, now| venue.cancel_sessions(&[session].into(), "admin", now)).await.expect("cancelled");
        assert_eq!(house.scan(wrong, code, false).await, GateVerdict::Cancelled);
        for place in [3, 20, 40, 100, 160] {
            let mut changed = code.clone();
            changed.replace_range(place..=place, if &code[place..=place] == "A" { "B" } else { "A" });
            assert_eq!(house.scan(right, &changed, false).await, GateVerdict::Forged, "{place}");
        }
        assert_eq!(house.scan(right, "4600000000015", false).await, GateVerdict::NoTicket);
        house.close().await;
    });
}

/// Payloads as pretix writes them: a seed, the product, and perhaps a date or times.
#[test]
fn tickets_that_pretix_has_signed_pass_once() {
    in_system(async {
        let house = House::open(0, 1).await;
        let pair = Ed25519KeyPair::from_seed_unchecked(&[7; 32]).expect("a seed");
        let info =
            [&HEXLOWER.decode(b"302a300506032b6570032100").expect("hex")[..], pair.public_key().as_ref()].concat();
        let pem = format!("-----BEGIN PUBLIC KEY-----\n{}\n-----END PUBLIC KEY-----\n", BASE64.encode(&info));
        let event = PretixEvent {
            key: BASE64.encode(pem.as_bytes()),
            products: vec!["1".into(), "42".into()],
            hall: "Red".into(),
        };
        house.set_up(VenueSetup { pretix: vec![event], ..setup(1) }).await;
        until("the gate has the key", async || {
            house.office(FIRST_GATE).views.borrow().programme.setup.pretix.first().map(drop)
        })
        .await;
        let secret = |seed: &[u8], rest: &[u8], is_genuine: bool| {
            let length = if seed.len() < 128 {
                vec![seed.len() as u8]
            } else {
                vec![seed.len() as u8 | 0x80, (seed.len() >> 7) as u8]
            };
            let payload = [&[0x0a], &length[..], seed, rest].concat();
            let signature = pair.sign(if is_genuine { &payload } else { b"another" });
            let bytes =
                [&[1], &(payload.len() as u16).to_be_bytes()[..], &[0, 64], &payload, signature.as_ref()].concat();
            BASE64.encode(&bytes).chars().rev().collect::<String>()
        };
        let until_2023 = "2023-02-03T14:00:00".parse().expect("a time");
        for (code, verdict) in [
            (secret(b"seed00001", b"\x10\x01", true), Admitted(None)),
            (secret(b"seed00002", b"\x10\x2a", true), Admitted(None)),
            (secret(b"seed00003", b"\x10\x01\x28\xf0\xa3\xf6\x9e\x06\x30\x00", true), Admitted(None)),
            (secret(b"seed00004", b"\x10\x01\x28\x00\x30\xb0\xd2\xf3\x9e\x06", true), GateVerdict::Late(until_2023)),
            (secret(b"seed00005", b"\x10\x64\x20\x0e", true), GateVerdict::WrongProduct),
            (secret(b"seed00006", b"\x10\x01\x20\x0e", false), GateVerdict::Forged),
            (secret(&[b'x'; 295], b"\x10\x01", true), Admitted(None)),
        ] {
            assert_eq!(house.office(FIRST_GATE).scan(&code, false).await, verdict, "{code}");
            assert_eq!(house.office(FIRST_GATE).scan(&code, false).await.light(), GateLight::Red);
        }

        let gate = house.office(FIRST_GATE);
        let of_date = |date: u8| secret(b"seed00007", &[0x10, 1, 0x20, date], true);
        assert_eq!(gate.scan(&of_date(41), false).await, GateVerdict::UnknownDate);
        house.plan(RED, "", [30, 300]).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        for (path, starts, date) in
            [("/sessions/1", "2026-06-01T12:30", "41"), ("/sessions/2", "2026-06-01T17:00", "42")]
        {
            let session = [("do", "edit"), ("show", "The Long Tide"), ("hall", "1"), ("scale", "Cinema")];
            admin.submit(path, &[&session[..], &[("starts", starts), ("pretix_date", date)]].concat()).await;
        }
        let doors = "2026-06-01T16:15:00".parse().expect("a time");
        for (date, verdict) in [(41, Admitted(None)), (42, GateVerdict::Early(doors)), (43, GateVerdict::WrongDate)] {
            assert_eq!(gate.scan(&of_date(date), false).await, verdict);
        }
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn an_usher_keys_a_number_undoes_a_scan_and_admits_a_class_at_once() {
    in_system(async {
        let house = House::open(1, 1).await;
        let session = house.session(RED).await;
        let (sale, class) = house.sell(1, seats(session, 0..6)).await;
        let (_, stranger) = house.sell(1, seats(session, [9])).await;
        house.agree().await;
        let gate = house.office(FIRST_GATE);
        let act = async |code: &str, action| {
            let decided =
                async || Some(gate.act_at_gate(code, action).await).filter(|it| it.light() != GateLight::Amber);
            until("green or red", decided).await
        };

        until("amber for a number", async || (gate.scan("1-1", false).await == GateVerdict::Keyed).then_some(())).await;
        assert_eq!(gate.wave_through("1-1", false).await, Admitted(None));
        assert!(matches!(house.scan(FIRST_GATE, &class[0], false).await, GateVerdict::Used(..)));
        assert_eq!(gate.scan("1-99", false).await, GateVerdict::NoTicket);

        assert_eq!(gate.scan(&class[1], false).await, Admitted(None));
        assert_eq!(act(&class[1], GateAction::Undo).await, GateVerdict::Undone);
        assert_eq!(act(&class[1], GateAction::Undo).await, GateVerdict::NothingToUndo);
        house.refund(1, &sale, 6).await.expect("one pupil is absent");
        assert_eq!(act(&class[0], GateAction::AdmitParty).await, GateVerdict::Party(4));
        assert_eq!(act(&class[0], GateAction::AdmitParty).await, GateVerdict::NoParty);
        assert!(matches!(house.scan(FIRST_GATE, &class[1], false).await, GateVerdict::Used(..)));
        assert_eq!(gate.scan(&stranger[0], false).await, Admitted(None));

        house.pass(11).await;
        assert_eq!(act(&class[2], GateAction::Undo).await, GateVerdict::NothingToUndo);
        house.agree().await;
        assert_eq!(house.report("tickets_session").await[0]["admissions"], 6);
        assert_eq!(house.incidents().await, ["scan_undone"]);
        house.close().await;
    });
}

#[test]
fn a_gate_of_an_earlier_release_must_ask_about_a_moved_session_and_gets_answers_that_it_can_read() {
    in_system(async {
        let mut house = House::open(1, 1).await;
        let session = house.session(RED).await;
        house.sell(1, seats(session, [0])).await;
        house.agree().await;
        house.link(FIRST_GATE, false).await;
        let current = house.office(FIRST_GATE).step(|replica| replica.report()).await.expect("a report");
        let report = TicketSyncRequest { has_named_taxes: false, ..current };
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        admin.submit("/tickets/calendar", &[("do", "change"), ("sessions", "1"), ("minutes", "-10")]).await;

        let asked = house.venue(move |venue, now| {
            let gate = TillId(FIRST_GATE);
            let programme = venue.sync(gate, report.clone(), now).unwrap().programme.unwrap().version;
            let news = venue.sync(gate, TicketSyncRequest { programme, ..report.clone() }, now).unwrap();
            venue.sync(gate, TicketSyncRequest { programme, usages: news.usages_to, ..report }, now).unwrap();
            let scan = GateScan { nonce: uuid::Uuid::nil(), at: now.naive_local(), gate: "G1".into(), is_exit: false };
            (news.usages, venue.handle_request(gate, TicketRequest::Scan { code: "1-1".into(), scan }, now))
        });
        let (usages, answer) = asked.await;
        assert_eq!(Vec::from_iter(usages.iter().map(|usage| usage.recalled.is_some())), [true]);
        assert_eq!(answer, messages::codec::to_body(&Ok::<_, ()>(GateVerdict::NoTicket)));
        house.close().await;
    });
}
