//! A venue of fifty tills and two gates in one process: claims, a sell-out, admissions, and importing a plan.

use std::cell::RefCell;
use std::time::{Duration, Instant};

use db::database::Database;
use futures_util::future::join_all;
use migrations::TicketsMigrator;
use sandbox::house::{FIRST_GATE, House, block, plan_file, seats};
use sandbox::line::Faults;
use sandbox::rush::{BAD_LINE, TILLS, sell_out};
use sea_orm::{ConnectionTrait, DbBackend, Statement};
use tickets::admission::GateVerdict;
use tickets::plan::{HallDesign, pretix};
use tickets::wire::{ReceiptNeeds, TicketRequest};
use uuid::Uuid;

use crate::bare::Bare;
use crate::table::{Table, Times, ms, rate};
use crate::turns::Turn;

const SEATS: u32 = 10_000;
const IMPORTS: usize = 21;
const BARE_COMMITS: u64 = 2_000;
/// The upper end of what pretix's manual gives for one event: 400 tickets a minute.
const PRETIX_A_SECOND: f64 = 6.7;

/// Transactions of the three rows that a claim of one seat stores, a second.
async fn bare_claims(house: &House) -> f64 {
    let database =
        Database::open_sqlite::<TicketsMigrator>(&house.folder.path().join("claims.sqlite")).await.expect("a database");
    let began = Instant::now();
    for seat in 0..BARE_COMMITS {
        let transaction = database.begin().await.expect("a transaction");
        for insert in [
            "INSERT INTO record VALUES ('claim', randomblob(18), zeroblob(130 + 0 * ?1)), ('seat', ?1, zeroblob(40))",
            "INSERT INTO history VALUES ('2026-06-01 12:00:00', 1, ?1, 'held', '#1')",
        ] {
            let insert = Statement::from_sql_and_values(DbBackend::Sqlite, insert, [(seat as i64).into()]);
            transaction.execute_raw(insert).await.expect("inserted");
        }
        transaction.commit().await.expect("committed");
    }
    let bare = rate(BARE_COMMITS, began.elapsed());
    database.close().await.expect("it closes");
    bare
}

/// A shared machine changes its speed within seconds, so two builds take short turns.
const CLAIMS_A_TURN: u32 = 2_000;

async fn claims(house: &House, table: &mut Table, count: u32) {
    let turn = Turn::take();
    let session = house.session(house.add_hall(block(&format!("Claims {count}"), count / 100, 100)).await).await;
    drop(turn);
    let times = RefCell::new(Times::default());
    let mut took = Duration::ZERO;
    for first in (0..count).step_by(CLAIMS_A_TURN as usize) {
        let _turn = Turn::take();
        let began = Instant::now();
        join_all((1..=TILLS).map(async |till| {
            for seat in (first + till - 1..first + CLAIMS_A_TURN).step_by(TILLS as usize) {
                let declared = ReceiptNeeds {
                    claim: Uuid::now_v7(),
                    epoch: 1,
                    seats: [(session, seat)].into(),
                    ..ReceiptNeeds::default()
                };
                let asked = Instant::now();
                assert_eq!(house.office(till).ask(&TicketRequest::Claim(declared)).await, Ok(true));
                times.borrow_mut().add(asked.elapsed());
            }
        }))
        .await;
        took += began.elapsed();
    }
    let _turn = Turn::take();
    let ours = rate(count.into(), took);
    let mut times = times.into_inner();
    let bare = bare_claims(house).await;
    table.row(
        &format!("{count} claims by {TILLS} tills"),
        format!("{ours:.0} a second"),
        format!("bare commits, {bare:.0}"),
        ours / bare,
    );
    table.note(format!("{}; {:.0} times pretix's published rate", times.spread(), ours / PRETIX_A_SECOND));
    house.pass(11).await;
}

async fn admissions(house: &House, table: &mut Table) {
    let session = house.session(house.add_hall(block("Gates", 4, 100)).await).await;
    let codes = house.sell(1, seats(session, 0..400)).await.1;
    let mut times = [Times::default(), Times::default()];
    let bare = Bare::open(&house.folder.path().join("bare.sqlite")).await;
    let keys = house.office(1).views.borrow().programme.keys.clone();
    let mut commits = Times::default();
    // A wait between scans would shift them against the gates' polling.
    let _turn = Turn::take();
    for (at, code) in codes.iter().enumerate() {
        let home = tickets::code::read(code, &keys).expect("signed").home.expect("it has one").0 - FIRST_GATE;
        let scanned = Instant::now();
        assert_eq!(
            house.office(FIRST_GATE + (home + at as u32) % 2).scan(code, false).await,
            GateVerdict::Admitted(None)
        );
        times[at % 2].add(scanned.elapsed());
        commits.add(bare.commits(1, 300).await);
        tokio::time::sleep(Duration::from_millis(at as u64 % 23)).await;
    }
    let commit = ms(commits.per_mille(990));
    for (what, times) in ["scan at the home gate", "scan at another gate"].into_iter().zip(&mut times) {
        let scan = ms(times.per_mille(990));
        table.row(what, format!("p99 {scan:.1} ms"), format!("bare commit, p99 {commit:.1} ms"), scan / commit);
    }
    bare.close().await;
}

pub(crate) async fn measure(table: &mut Table) {
    let mut house = House::open(TILLS, 2).await;
    for (faults, kills) in [(Faults::default(), 0), (BAD_LINE, 3)] {
        let _turn = Turn::take();
        let (took, refused) = sell_out(&mut house, SEATS, faults, kills, 1).await;
        let ours = rate(SEATS.into(), took);
        table.row(
            &format!("sell-out, {kills} kills"),
            format!("{ours:.0} tickets a second"),
            "pretix, 6.7".to_owned(),
            ours / PRETIX_A_SECOND,
        );
        table.note(format!(
            "{SEATS} seats in {took:.1?}, with fiscal receipts and printing; {refused} orders were refused"
        ));
    }
    admissions(&house, table).await;
    for count in [SEATS, 5 * SEATS] {
        claims(&house, table, count).await;
        std::fs::remove_file(house.folder.path().join("claims.sqlite")).expect("it is closed");
    }
    house.close().await;
}

pub(crate) async fn measure_plans(table: &mut Table) {
    let house = House::open(1, 1).await;
    for rows in [40, 400] {
        let mut readings = Times::default();
        let mut imports = Times::default();
        for number in 0..IMPORTS {
            let _turn = Turn::take();
            let file = plan_file(&format!("Import {rows}, {number}"), rows).to_string();
            let began = Instant::now();
            serde_json::from_str::<serde_json::Value>(&file).expect("JSON");
            readings.add(began.elapsed());

            let began = Instant::now();
            let (name, draft) = pretix::read(file.as_bytes()).expect("a plan");
            house.add_hall(HallDesign { name, draft, ..HallDesign::default() }).await;
            imports.add(began.elapsed());
        }
        let ours = ms(imports.median());
        let bare = ms(readings.median());
        let what = format!("import of {} seats", rows * 50);
        table.row(&what, format!("{ours:.1} ms"), format!("reading the JSON, {bare:.1} ms"), ours / bare);
    }
    house.close().await;
}
