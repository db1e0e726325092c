//! Four tills give 500 random commands at once, while lines are cut, messages are doubled and lost, printers run out of
//! paper and nodes are killed. Every line is a dish of its own, so it can be followed to the paper and to the receipt.

use std::cell::RefCell;
use std::collections::BTreeMap;

use domain::ids::{ItemCode, TillId};
use emulators::fault::InjectedFault;
use futures_util::future::join_all;
use harness::effort;
use messages::v1::kitchen::{Decision, Deliver, OrderKind};
use messages::v1::till::TillCommand;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, IteratorRandom};
use rand::{RngExt, SeedableRng};
use restaurant::command::{MoveTarget, OrderCommand};
use restaurant::order::{CheckId, Order};
use restaurant::order_error::OrderError;
use sandbox::cafe::*;
use sandbox::line::Faults;
use sandbox::paper::portions;
use sandbox::{in_system, until};

const TILLS: u32 = 4;
const ROUNDS: u32 = 25;
const COMMANDS_IN_ROUND: u32 = 5;
const COMMANDS: u32 = TILLS * ROUNDS * COMMANDS_IN_ROUND;
/// The one dish that is ordered again and again, and never voided.
const SCARCE: u32 = COMMANDS;
const SCARCE_LEFT: u32 = 12;

/// What the waiters were told about a dish, in portions.
#[derive(Clone, Copy, Debug, Default)]
struct Told {
    added: i64,
    /// "No answer": it may have been added.
    in_doubt: i64,
    /// Two tills may have voided the same portion.
    voided_at_most: i64,
    voided_at_least: i64,
}

type Ledger = RefCell<BTreeMap<u32, Told>>;

#[test]
#[ignore = "slow"]
fn invariant_r1_r2_r3_r5_r6_r7_no_portion_is_lost_cooked_twice_unmarked_or_paid_twice() {
    for seed in (effort::first_seed()..).take(effort::setting("OPENSTORE_TEST_SEEDS").unwrap_or(effort::share(1, 100)))
    {
        in_system(async {
            let mut cafe = Cafe::open(Plan::of(TILLS, numbered_dishes(SCARCE + 1, 3))).await;
            let ledger = Ledger::default();
            cafe.run(0, OrderCommand::Stop { item: ItemCode(SCARCE.to_string()), left: Some(SCARCE_LEFT) }).await;
            storm(&mut cafe, &ledger, seed).await;
            close_all(&cafe).await;
            judge(&cafe, &ledger.into_inner(), seed).await;
            cafe.close().await;
        });
    }
}

async fn storm(cafe: &mut Cafe, ledger: &Ledger, seed: u64) {
    let mut random = StdRng::seed_from_u64(seed);
    cafe.line.set(Faults { doubled_percent: 20, unanswered_percent: 3, ..Faults::default() }, seed);
    for round in 0..ROUNDS {
        let till = TillId(random.random_range(1..=TILLS));
        match random.random_range(0..12) {
            0 => cafe.chain.crash_store(&cafe.store).await,
            1 => cafe.chain.crash_till(&cafe.store, till).await,
            draw => cafe.chain.set_till_link(&cafe.store, till, draw > 5).await,
        }
        .expect("the node is there");
        let (printer, _) = cafe.printers.values().choose(&mut random).expect("a printer");
        printer.set_fault(if random.random_ratio(1, 4) { InjectedFault::PaperOut } else { InjectedFault::None });
        // A till is back online only with its next tick.
        tokio::time::sleep(std::time::Duration::from_millis(random.random_range(0..300))).await;
        let waiters = (1..=TILLS).map(|till| (till, StdRng::seed_from_u64(random.random())));
        join_all(waiters.map(async |(till, mut random)| {
            for nth in 0..COMMANDS_IN_ROUND {
                act(cafe, ledger, till, (round * TILLS + till - 1) * COMMANDS_IN_ROUND + nth, &mut random).await;
            }
        }))
        .await;
    }
    cafe.line.set(Faults::default(), seed);
    cafe.printers.values().for_each(|(printer, _)| printer.set_fault(InjectedFault::None));
    for till in 1..=TILLS {
        cafe.link(till, true).await;
    }
    cafe.agree().await;
}

/// One command, chosen from what the till sees. It may be refused.
async fn act(cafe: &Cafe, ledger: &Ledger, till: u32, dish: u32, random: &mut StdRng) {
    let view = cafe.view(till);
    let table = random.random_range(1..=8).to_string();
    let orders: Vec<&Order> = view.floor.orders.values().map(|order| &**order).collect();
    let (Some(chosen), Some(other), false) = (orders.choose(random), orders.choose(random), random.random_ratio(1, 10))
    else {
        return drop(
            cafe.ask(till, OrderCommand::Open { kind: OrderKind::Table, table: Some(table), guests: 2 }).await,
        );
    };
    let order = chosen.head.id;
    let check = chosen.checks.choose(random).expect("a check");
    let count = random.random_range(1..=3);
    let line = check.lines.choose(random).filter(|line| line.count > 0);
    let picks = Vec::from_iter(line.map(|line| (line.id, count.min(line.count))));
    let of_line = line.map_or(SCARCE, |line| line.portion.code.0.parse().expect("a number"));
    let command = match random.random_range(0..24) {
        0..9 => add(order, &dish.to_string(), count),
        9 => add(order, &SCARCE.to_string(), 1),
        10..12 if of_line != SCARCE => OrderCommand::Void { picks, reason: "Mistake".to_owned(), is_wasted: false },
        12 => OrderCommand::Move { picks, to: MoveTarget::NewCheck },
        13 => OrderCommand::Move { picks, to: MoveTarget::Order(other.head.id) },
        14 => OrderCommand::Transfer { order, table },
        15 => OrderCommand::PreBill { check: check.id, parts: count as u8, print: None },
        16 => OrderCommand::Reopen { check: check.id },
        17..20 => return pay(cafe, till, check.id).await,
        _ => OrderCommand::Send { order },
    };
    let outcome = cafe.ask(till, command.clone()).await;
    let is_done = i64::from(outcome.is_ok());
    let is_in_doubt = i64::from(outcome == Err(OrderError::NoAnswer));
    let mut ledger = ledger.borrow_mut();
    match command {
        OrderCommand::Add { choice, count, .. } => {
            let told = ledger.entry(choice.dish.0.parse().expect("a number")).or_default();
            told.added += is_done * i64::from(count);
            told.in_doubt += is_in_doubt * i64::from(count);
        }
        OrderCommand::Void { picks, .. } => {
            let told = ledger.entry(of_line).or_default();
            told.voided_at_most += (is_done + is_in_doubt) * i64::from(picks[0].1);
            told.voided_at_least = told.voided_at_least.max(is_done * i64::from(picks[0].1));
        }
        _ => {}
    }
}

async fn pay(cafe: &Cafe, till: u32, check: CheckId) {
    if let Ok(due) = cafe.claim(till, check).await
        && cafe.cash(till, due).await.is_err()
    {
        cafe.key(till, TillCommand::Cancel).await.expect("an unpaid receipt can be cancelled");
    }
}

/// With all lines up again, every check can be paid without a supervisor, and every ticket gets settled.
async fn close_all(cafe: &Cafe) {
    until("every order is paid", async || {
        let view = cafe.view(0);
        for order in view.floor.orders.values() {
            let till = order.head.home.map_or(1, |till| till.0);
            match order.checks.iter().find(|check| !check.lines.is_empty()) {
                Some(check) => pay(cafe, till, check.id).await,
                None => drop(cafe.ask(till, OrderCommand::Close { order: order.head.id }).await),
            }
        }
        view.floor.orders.is_empty().then_some(())
    })
    .await;
    until("every ticket is with the print server, and printed", async || {
        let jobs = cafe.jobs().await;
        let doubtful = jobs.iter().filter(|(job, _)| job.attempts >= print::queue::ATTEMPTS_MAX);
        let decisions = doubtful.map(|(job, _)| (job.ticket.id, Decision::Print)).collect();
        cafe.print_server().spooler.reference().ask(Deliver { decisions, ..Deliver::default() }).await.ok()?.ok()?;
        (cafe.is_handed_over().await && cafe.jobs().await.iter().all(|(_, state)| state.is_final())).then_some(())
    })
    .await;
}

async fn judge(cafe: &Cafe, ledger: &BTreeMap<u32, Told>, seed: u64) {
    let mut thousandths = BTreeMap::<String, i64>::new();
    for line in cafe.receipts().await.into_iter().flat_map(|receipt| receipt.lines) {
        *thousandths.entry(line.name).or_default() += line.quantity.thousandths();
    }
    let paper = cafe.all_paper();
    let jobs = cafe.jobs().await;
    let incidents = cafe.report("restaurant_incidents").await;
    let noted = |kind: &'static str| incidents.iter().filter(move |row| row["incident"] == kind);
    let ordered = |is_counted: fn(&sandbox::paper::Copy) -> bool, name: &str| -> i64 {
        let items = paper.iter().filter(|copy| is_counted(copy)).flat_map(|copy| &copy.items);
        items.filter(|(count, dish)| *count > 0 && dish == name).map(|(count, _)| i64::from(*count)).sum()
    };
    let net = portions(&paper);
    for (dish, told) in ledger {
        let name = format!("Dish {dish}");
        let paid = thousandths.get(&name).copied().unwrap_or(0);
        let most = told.added + told.in_doubt;
        let its_jobs =
            Vec::from_iter(jobs.iter().filter(|(job, _)| job.ticket.items.iter().any(|item| item.name == name)));
        let its_paper = Vec::from_iter(paper.iter().filter(|copy| copy.items.iter().any(|(_, dish)| *dish == name)));
        let about = format!("seed {seed}: {name}, {told:?}, paid {paid}\n{its_jobs:?}\n{its_paper:?}");
        assert!(paid >= 1_000 * (told.added - told.voided_at_most), "I-R1, a portion is lost: {about}");
        assert!(paid <= 1_000 * most, "I-R5, a portion is paid twice: {about}");
        let is_overpaid = paid > 1_000 * (most - told.voided_at_least);
        let is_noted = noted("overpaid").count() > 0 || noted("void_missed").any(|row| row["dish"] == name);
        assert!(!is_overpaid || is_noted, "a voided portion is paid without a word: {about}");
        assert!(ordered(|copy| !copy.is_repeat, &name) <= most, "I-R3, an unmarked double: {about}");
        assert!(
            is_overpaid || 1_000 * ordered(|copy| copy.is_whole, &name) >= paid,
            "I-R3, paid and never cooked: {about}"
        );
        let has_repeat = its_paper.iter().any(|copy| copy.is_repeat);
        if !has_repeat && told.voided_at_most == told.voided_at_least && !is_overpaid {
            assert_eq!(
                1_000 * i64::from(net.get(&name).copied().unwrap_or(0)),
                paid,
                "I-R2, the kitchen's sum: {about}"
            );
        }
    }
    let oversold: i64 = noted("oversold").filter_map(|row| row["portions"].as_i64()).sum();
    let scarce = thousandths.get(&format!("Dish {SCARCE}")).copied().unwrap_or(0) / 1_000;
    assert_eq!((scarce - i64::from(SCARCE_LEFT)).max(0), oversold, "seed {seed}: I-R6");
    let repeats = paper.iter().filter(|copy| copy.is_repeat).count();
    println!(
        "seed {seed}: {} lines, {} tickets, {repeats} marked, {} overpaid",
        ledger.len(),
        jobs.len(),
        noted("overpaid").count()
    );
    assert!(ledger.len() > 100 && jobs.len() > 50, "seed {seed}: too little happened");
}
