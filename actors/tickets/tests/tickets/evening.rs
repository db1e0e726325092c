//! An evening at a box office and a gate in real terminals. The tickets come out of an independent printer simulator,
//! ZBar reads them from its pictures, and OpenSSL checks their signatures.

use std::path::Path;
use std::process::{Command, Stdio};

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use domain::ids::OperatorNumber;
use link::settings::LinkSettings;
use machine::nodes;
use messages::v1::catalogue::OperatorRole;
use program::settings::ConfigSections;
use runtime::clock::Clock;
use sandbox::house::*;
use sandbox::program::{free_port, use_earlier};
use sandbox::terminal::{CASH, DOWN, F5, F6, F8, Terminal};
use sandbox::{in_system, until};
use tickets::seats::{SeatMark, SeatState};
use tickets::ticket::TicketOrder;
use tickets::venue::bookings::Booking;
use tickets::venue::planning::{NewStart, SessionEdit};
use tickets::wire::{BookingRequest, TicketRequest};
use tokio::io::{AsyncBufReadExt, BufReader};
use web::ops::OpsToken;

use crate::tickets::touch::{galleries, plan_show};

const END: &str = "\x1b[F";
const CTRL_R: &str = "\x12";

fn terminal(house: &House, address: &str, number: u32, more: &str) -> Terminal {
    let file = house.folder.path().join(format!("{number}.toml"));
    let data = house.folder.path().join("counter");
    let settings = format!(
        "roles = [\"till\"]\nproduct = \"show\"\nstore = \"S1\"\ndata = {data:?}\nlisten = \"\"\nballast_mib = 0\n\
         [till]\nnumber = {number}\nserver = \"ws://{address}/link\"\ntoken = \"chain\"\nfiscal = \"memory\"\n{more}"
    );
    std::fs::write(&file, settings).expect("a file can be written");
    Terminal::open(&file)
}

/// Hires Anna, and returns the address to which her till connects.
async fn serve_terminals(house: &mut House) -> String {
    house
        .chain
        .put_operator(OperatorNumber("1".into()), "Anna".into(), "1111".into(), OperatorRole::SeniorCashier, None)
        .await
        .expect("an operator");
    let address = format!("127.0.0.1:{}", free_port());
    let server = house.chain.store(&house.store).expect("it runs");
    nodes::serve_store(&address, &LinkSettings::default(), server, OpsToken::random(), false)
        .await
        .expect("it listens");
    address
}

/// The code on the ticket that came out as that number, from 0.
async fn read_paper(folder: &Path, number: u32) -> String {
    until("a ticket that can be read", async || {
        let read = Command::new("zbarimg")
            .args(["--quiet", "--raw"])
            .arg(folder.join(format!("{number}.png")))
            .output()
            .ok()?;
        read.status.success().then(|| String::from_utf8_lossy(&read.stdout).trim().to_owned())
    })
    .await
}

/// By the format in `docs/guides/tickets.md`, without any code of the product.
fn is_genuine(code: &str, keys: &[String], folder: &Path) -> bool {
    let bytes = BASE32_NOPAD.decode(&code.as_bytes()[3..]).expect("Base32");
    let key = keys.iter().find(|key| key.starts_with(&HEXLOWER.encode(&bytes[..4]))).expect("its key is published");
    let key = HEXLOWER.decode(format!("302a300506032b6570032100{key}").as_bytes()).expect("hex");
    for (name, content) in
        [("key", key), ("signed", [b"os-ticket1/", &bytes[..36]].concat()), ("signature", bytes[36..].to_vec())]
    {
        std::fs::write(folder.join(name), content).expect("a file can be written");
    }
    let check = "pkeyutl -verify -pubin -keyform DER -inkey key -rawin -in signed -sigfile signature";
    Command::new("openssl")
        .args(check.split(' '))
        .current_dir(folder)
        .output()
        .expect("OpenSSL is installed")
        .status
        .success()
}

/// Types a line by hand and waits for what it leads to.
async fn enter(till: &mut Terminal, line: &str, leads_to: &str) {
    till.read().await;
    till.key_in(&format!("{line}\r")).await;
    till.shows(leads_to).await;
}

async fn pay(till: &mut Terminal, receipt: u64, total: &str) {
    till.read().await;
    till.pay(CASH).await;
    till.closed(receipt).await;
    till.shows(&format!("total {total}")).await;
    till.back_to(" TICKETS ").await;
}

#[test]
#[ignore = "needs emupos 0.4.0: set EMUPOS_PYTHON to a Python that has it; zbarimg of zbar-tools; and openssl"]
fn a_cashier_sells_reserves_and_refunds_and_goes_on_without_the_server() {
    in_system(async {
        let mut house = House::open_with(0, 0, Clock::system(), ConfigSections::default()).await;
        let folder = house.folder.path().to_owned();
        house.set_up(setup(1)).await;
        let session = house.session(RED).await;
        let address = serve_terminals(&mut house).await;
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../devices/emulators/testdata/emupos_printer.py");
        let mut printer =
            tokio::process::Command::new(std::env::var("EMUPOS_PYTHON").expect("EMUPOS_PYTHON names a Python"));
        let mut printer = printer
            .arg(script)
            .arg(&folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .expect("it starts");
        let port = BufReader::new(printer.stdout.take().expect("it is piped"))
            .lines()
            .next_line()
            .await
            .expect("a line")
            .expect("a port");
        let mut till = terminal(&house, &address, 1, &format!("printer = \"tcp://127.0.0.1:{port}\"\n"));
        let mut gate = terminal(&house, &address, FIRST_GATE, "language = \"uk\"\n");
        house
            .venue(move |venue, now| {
                venue.mark(session, &[0].into(), &SeatMark::Allotted(domain::ids::TillId(1)), "admin", now)
            })
            .await
            .expect("free");
        till.open_shift_to("1111", " TICKETS ").await;
        till.shows("The Long Tide 12+ Red 194").await;

        enter(&mut till, "tide", "○ ○ ○").await;
        enter(&mut till, "2", "2 × Adult: 6-10, 6-11 900.00").await;
        till.press("\t").await;
        till.shows("1 × Adult, 1 × Child: 6-10, 6-11 700.00").await;
        enter(&mut till, "", "6-10 Child").await;
        enter(&mut till, "11", "Popcorn").await;
        pay(&mut till, 1, "1,050.00").await;
        let codes = [read_paper(&folder, 0).await, read_paper(&folder, 1).await];
        let keys: Vec<String> = harness::http_client()
            .get(format!("http://{address}/api/v1/tickets/keys"))
            .send()
            .await
            .expect("an answer")
            .json()
            .await
            .expect("keys");
        assert!(codes.iter().all(|code| is_genuine(code, &keys, &folder)));
        assert!(!is_genuine(&[&codes[0][..30], &codes[1][30..]].concat(), &keys, &folder));

        enter(&mut till, "", "× ×").await;
        enter(&mut till, "3", "3 × Adult").await;
        till.press(F6).await;
        enter(&mut till, "Vera", "Reservation 1001, to be paid by").await;
        enter(&mut till, "1001", "1001 Vera: 3 ×").await;
        enter(&mut till, "", "3 lines").await;
        till.press(CTRL_R).await;
        enter(&mut till, "club", "4 lines").await;
        pay(&mut till, 2, "3,350.00").await;

        till.scan(&codes[0]).await;
        till.answer("Refund: 100 %", "1").await;
        till.shows(" RETURN ").await;
        till.press("+").await;
        till.shows("250.00").await;
        till.read().await;
        till.press(CASH).await;
        till.closed(3).await;
        till.back_to(" TICKETS ").await;
        gate.shows("Скануйте квиток").await;
        gate.scan(&codes[0]).await;
        gate.shows("Квиток повернуто.").await;
        until("the refund", async || (house.count(session, SeatState::Sold).await == 4).then_some(())).await;
        assert_eq!(house.report("tickets_till").await[0]["net"], "3800.00");

        house.chain.kill_store(&house.store).await.expect("it dies");
        till.shows("No server: only this till's own seats.").await;
        enter(&mut till, "tide", "· · ·").await;
        enter(&mut till, "2", "only this till's own seats can be sold").await;
        enter(&mut till, "1", "1 × Adult: 1-1").await;
        enter(&mut till, "", "1-1 Adult").await;
        pay(&mut till, 4, "450.00").await;
        gate.shows("Немає сервера").await;
        let last = read_paper(&folder, 6).await;
        for text in ["Red, 1-1", "Уже пройшов"] {
            gate.scan(&last).await;
            gate.shows(text).await;
        }
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn the_keys_reach_every_title_seat_tariff_and_reservation() {
    in_system(async {
        let mut house = House::open_with(1, 0, Clock::system(), ConfigSections::default()).await;
        let mut bill = setup(1);
        bill.shows[1].name = "Amélie".to_owned();
        bill.shows[2].name = "1001 Nights".to_owned();
        house.set_up(bill).await;
        let amelie = plan_show(&house, "Amélie", RED).await;
        let nights = plan_show(&house, "1001 Nights", house.add_hall(galleries()).await).await;
        let spare_hall = house.add_hall(block("Spare", 2, 4)).await;
        let (_, codes) = house.sell(1, seats(nights, 0..3)).await;
        let address = serve_terminals(&mut house).await;
        let mut till = terminal(&house, &address, 2, "");
        let mut gate = terminal(&house, &address, FIRST_GATE, "");
        till.open_shift_to("1111", " TICKETS ").await;
        till.shows("Amélie 6+ Red 194").await;

        enter(&mut till, "amelie", "○ ○ ○").await;
        enter(&mut till, "7-12", "1 × Adult: 7-12").await;
        enter(&mut till, "z9", "This hall has no seat z9.").await;
        enter(&mut till, "25", "The seats are split").await;
        let edit = SessionEdit { hall: Some(spare_hall), ..SessionEdit::default() };
        let moved =
            house.venue(move |venue, now| venue.edit_sessions(&[amelie].into(), &edit, now, &Clock::by_hand(now)));
        moved.await.expect("the session moves");
        till.shows("The hall of this session has changed.").await;
        assert!(till.has("Spare") && !till.has("25 × Adult"), "{}", till.screen());
        let cancelled = house.venue(move |venue, now| venue.cancel_sessions(&[amelie].into(), "admin", now));
        cancelled.await.expect("the session is cancelled");
        till.hides("Amélie").await;

        enter(&mut till, "1001", "0 × Group").await;
        enter(&mut till, "2", "2 × Adult").await;
        till.press(DOWN).await;
        till.press(DOWN).await;
        enter(&mut till, "10", "2 × Adult, 10 × Group").await;
        till.press(F6).await;
        enter(&mut till, "Vera", "Reservation 1001").await;
        enter(&mut till, "1001", "1001 Vera: 12 ×").await;
        till.press("2").await;
        till.shows("0 × Group").await;
        till.back_to("Sessions").await;

        for number in 1..=11 {
            let id = uuid::Uuid::now_v7();
            let name = format!("Guest {number}");
            let request = BookingRequest { id, session: nights, count: number, name, ..BookingRequest::default() };
            house.office(1).ask::<Booking>(&TicketRequest::Book(request)).await.expect("it is booked");
        }
        till.press(F6).await;
        till.shows("The 12 soonest").await;
        till.press(END).await;
        enter(&mut till, "", "11 lines").await;

        gate.shows("Scan a ticket").await;
        gate.scan(&codes[0]).await;
        gate.shows("1001 Nights 16+").await;
        gate.press(F5).await;
        gate.shows("More guests who may enter: 2.").await;
        gate.press(F8).await;
        gate.shows("no longer counts").await;

        house.sell(1, TicketOrder::Pass("Studio club".to_owned())).await;
        house.agree().await;
        let named = house.venue(|venue, _| {
            let pass = venue.tickets().find(|sold| sold.ticket.place().is_none()).expect("the pass").ticket.grant.id;
            venue.name_holder(pass, "Zoë Whitfield")
        });
        named.await.expect("it is named");
        gate.key_in("nobody").await;
        gate.press(F6).await;
        gate.shows("No online order or pass for today").await;
        gate.key_in("zoe").await;
        gate.press(F6).await;
        gate.shows("Zoë Whitfield: 1 × Studio club").await;
        enter(&mut gate, "", "Ticket 1-4").await;
        gate.press("1").await;
        gate.shows("The number is valid").await;
        gate.shows("Zoë Whitfield: Studio club").await;
        house.close().await;
    });
}

/// `tests/releases` runs it with the programs of each release that sold tickets.
#[test]
#[ignore = "slow"]
fn older_tills_sell_and_their_gates_admit_to_a_session_that_was_brought_forward() {
    in_system(async {
        let mut house = House::open_with(0, 0, Clock::system(), ConfigSections::default()).await;
        house.set_up(setup(1)).await;
        let session = house.plan(RED, "", [300]).await[0];
        let address = serve_terminals(&mut house).await;
        use_earlier(true);
        let mut till = terminal(&house, &address, 1, "");
        let mut gate = terminal(&house, &address, FIRST_GATE, "");
        till.open_shift_to("1111", " TICKETS ").await;
        till.shows("The Long Tide 12+ Red 194").await;
        enter(&mut till, "tide", "○ ○ ○").await;
        enter(&mut till, "1", "1 × Adult").await;
        enter(&mut till, "", "Quantity").await;
        pay(&mut till, 1, "450.00").await;
        let sold = until("the sale", async || house.venue(|venue, now| venue.find("1-1", now)).await.ok()).await.sold;

        let start = Some(NewStart::Later(chrono::TimeDelta::minutes(-280)));
        let edit = SessionEdit { start, ..SessionEdit::default() };
        house
            .venue(move |venue, now| venue.edit_sessions(&[session].into(), &edit, now, &Clock::system()))
            .await
            .unwrap();
        enter(&mut till, "1-1", "Refund: 100 %").await;
        gate.shows("Scan a ticket").await;
        // The gate may not have heard of the change at the first scan.
        for _ in 0..30 {
            gate.scan(&sold.issue.code).await;
            gate.read().await;
            if !house.venue(|venue, now| venue.find("1-1", now)).await.unwrap().scans.is_empty() {
                break;
            }
        }
        until("the admission", async || (house.report("tickets_session").await[0]["admissions"] == 1).then_some(()))
            .await;
        assert_eq!(house.report("tickets_session").await[0]["net"], "450.00");
        house.close().await;
    });
}
