//! Servers and tills of a shop are killed at bad moments: after a commit but before its acknowledgement, and at
//! random.

use std::cell::Cell;
use std::time::{Duration, Instant};

use domain::ids::TillId;
use futures_util::future::join_all;
use harness::effort;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use sandbox::process_shop::{Counter, ProcessShop};
use sandbox::program::Program;
use sandbox::terminal::{CASH, Terminal};
use sandbox::{PATIENCE, eventually, in_system};

use super::HEAD;
use crate::faultproxy::{Fault, FaultProxy, Spoil, Way};

/// The kind of an acknowledgement on the link.
const ACK: u8 = 6;

#[test]
#[ignore = "slow"]
fn a_store_killed_between_commit_and_acknowledgement_has_the_receipt_once() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let (hq, store) = shop.start().await;
        let counter = shop.counter(TillId(1)).await;
        let proxy = FaultProxy::to(shop.store_address()).await;
        let mut till = shop.till_through(&counter, proxy.address());
        till.open_shift().await;
        till.sell(1).await;
        till.shows("all sent").await;

        proxy.set_way(Way::Down, Fault::Spoil { how: Spoil::Lose, kind: ACK, times: u32::MAX });
        till.sell(2).await;
        // The store must have committed it, or the head office would not have it.
        shop.hq_has(2).await;
        // That document is unsent, and maybe earlier ones that were acknowledged too late.
        till.shows("unsent").await;
        assert!(proxy.counters().spoilt > 0);
        store.kill();
        till.sell(3).await;
        proxy.set(Fault::None);
        let store = shop.begin_store();
        till.shows("all sent").await;
        shop.hq_has(3).await;
        till.leave().await;
        hq.kill();
        store.kill();
        agree(&shop, &[(counter, 3)]).await;
    });
}

/// Tills that sell at the same time.
const TILLS: u32 = 3;
/// Shortest and longest pause between two deaths of servers.
const BETWEEN_MS: std::ops::Range<u64> = 1_000..8_000;
const SECONDS: &str = "OPENSTORE_CHAOS_SECONDS";

/// `OPENSTORE_CHAOS_SECONDS=600 cargo test --workspace --test all processes_killed_at_random -- --ignored --nocapture`; set
/// `OPENSTORE_CHAOS_SEED` to repeat a run.
#[test]
#[ignore = "needs OPENSTORE_CHAOS_SECONDS, for how long processes are killed"]
fn processes_killed_at_random_lose_double_and_reorder_nothing() {
    in_system(async {
        if let Some((selling_time, seed)) = asked() {
            die_at_random(&ProcessShop::prepare(), selling_time, seed).await;
        }
    });
}

#[test]
#[ignore = "needs OPENSTORE_CHAOS_SECONDS, and the address of a PostgreSQL server in OPENSTORE_TEST_POSTGRES"]
fn head_office_processes_killed_at_random_lose_nothing_on_postgres_and_nats() {
    in_system(async {
        if let Some((selling_time, seed)) = asked() {
            die_at_random(&ProcessShop::on_servers().await, selling_time, seed).await;
        }
    });
}

/// How long each till sells, and the seed.
fn asked() -> Option<(Duration, u64)> {
    let Some(seconds) = effort::setting(SECONDS) else {
        println!("{SECONDS} says nothing: processes were not killed at random");
        return None;
    };
    let seed = effort::setting("OPENSTORE_CHAOS_SEED").unwrap_or_else(effort::first_seed);
    println!("processes die at random for {seconds} s, seed {seed}");
    Some((Duration::from_secs(seconds), seed))
}

async fn die_at_random(shop: &ProcessShop, selling_time: Duration, seed: u64) {
    let (mut parts, mut store) = shop.start_parts().await;
    let at_work = Cell::new(TILLS);
    let tills = (1..=TILLS).map(|till| works(shop, TillId(till), seed, selling_time, &at_work));
    let servers = async {
        let mut random = StdRng::seed_from_u64(seed);
        let mut deaths = [0_u32; 2];
        let mut beginning = Instant::now();
        while at_work.get() > 0 {
            let wait = Duration::from_millis(random.random_range(BETWEEN_MS));
            let waited = async || (at_work.get() == 0 || beginning.elapsed() >= wait).then_some(());
            eventually("the next death", PATIENCE + wait, waited).await;
            beginning = Instant::now();
            if random.random_ratio(1, 2) {
                let part = random.random_range(0..parts.len());
                // The old process must release its port first.
                parts.remove(part).kill();
                parts.insert(part, shop.begin_part(part));
                deaths[0] += 1;
            } else {
                store.kill();
                store = shop.begin_store();
                deaths[1] += 1;
            }
        }
        (parts, store, deaths)
    };
    let (worked, (mut parts, mut store, deaths)) = tokio::join!(join_all(tills), servers);
    let total = worked.iter().map(|(_, _, sold)| sold).sum();
    let mut counters = Vec::new();
    for (mut till, counter, sold) in worked {
        shop.has_sent_all(counter.till).await;
        till.shows("all sent").await;
        till.leave().await;
        counters.push((counter, sold));
    }
    for program in parts.iter_mut().chain([&mut store]) {
        assert!(program.is_running(), "it did not survive its start:\n{}", program.said());
    }
    shop.hq_has(total).await;
    parts.into_iter().for_each(Program::kill);
    store.kill();
    agree(shop, &counters).await;
    println!("{total} receipts; the head office died {} times, the store {} times", deaths[0], deaths[1]);
}

/// Sell until the time is up, dying now and then: between receipts, with one open, or during a payment. Returns the
/// number of sales.
async fn works(
    shop: &ProcessShop,
    number: TillId,
    seed: u64,
    selling_time: Duration,
    at_work: &Cell<u32>,
) -> (Terminal, Counter, u64) {
    let mut random = StdRng::seed_from_u64(seed ^ u64::from(number.0));
    let counter = shop.counter(number).await;
    let mut till = shop.till(&counter);
    till.open_shift().await;
    // The time counts from here, because a busy machine can spend all of it on starting the servers.
    let until = Instant::now() + selling_time;
    let mut sold = 0;
    while Instant::now() < until {
        let dies = random.random_ratio(1, 12).then(|| random.random_range(0..3));
        if dies == Some(0) {
            till = killed(till, shop, &counter);
            till.shows(&next(sold)).await;
        }
        assert!(till.scan_first().await, "the till died over a scan");
        if dies == Some(1) {
            till = killed(till, shop, &counter);
            till.shows("the open receipt is here").await;
        }
        till.pay(CASH).await;
        if dies == Some(2) {
            till = killed(till, shop, &counter);
            let done = next(sold + 1);
            let open = "the open receipt is here";
            let seen = |words: &str| words.contains(&done).then_some(true).or(words.contains(open).then_some(false));
            if till.look("what became of the receipt", seen).await == Some(false) {
                till.pay(CASH).await;
                till.closed(sold + 1).await;
            }
        } else {
            till.closed(sold + 1).await;
        }
        sold += 1;
    }
    at_work.set(at_work.get() - 1);
    (till, counter, sold)
}

/// Kill a till and start it again.
fn killed(till: Terminal, shop: &ProcessShop, counter: &Counter) -> Terminal {
    drop(till);
    shop.till(counter)
}

/// The number of the next receipt, as shown on the screen.
fn next(sold: u64) -> String {
    format!("receipt {:08}", sold + 1)
}

/// Tills, devices, store and head office agree on totals, numbers and chains. All of them have stopped.
async fn agree(shop: &ProcessShop, counters: &[(Counter, u64)]) {
    let mut rows = Vec::new();
    for (counter, sold) in counters {
        let heads = shop.chain_heads(counter.till).await;
        assert_eq!(heads[0].map(|(sequence, _)| sequence), Some(1 + sold), "the shift and its receipts");
        assert_eq!(heads, [heads[0]; 3], "till {}", counter.till);
        shop.verify_journal(counter.till).await;
        assert_eq!(counter.fiscal.documents().len() as u64, 1 + sold);
        let minor = |each: u64| format!("{}.{:02}", sold * each / 100, sold * each % 100);
        // Milk at 89.90 includes 8.17 of VAT.
        let sum = minor(8_990);
        let vat = minor(817);
        rows.push(format!("S1/{},{sold},{sum},0.00,{sum},{vat}\n", counter.till));
    }
    rows.sort();
    assert_eq!(shop.report(), HEAD.to_owned() + &rows.concat());
}
