//! How the processor time for a receipt grows with the processes of a head office, and with its stores.
//!
//! A shared machine's speed drifts, so two head offices run at once, and their stores sell in turns. A third would have
//! its vacuum counted for them, since they share a PostgreSQL.
//! `OPENSTORE_BENCH_SECONDS` is the length of a turn, and `_STORES` the size of the smaller chain.

use std::time::Duration;

use db::scratch;

use crate::chain_load::{ChainLoad, LoadPlan, LoadResult, ReceiptFollowers, bench_setting};
use crate::table::{Table, median};

const ROUNDS: usize = 7;

pub(crate) async fn measure(table: &mut Table, followers: ReceiptFollowers) {
    let stores = bench_setting("STORES", 1_000);
    let small =
        LoadPlan { processes: 1, stores, followers, duration: Duration::from_secs(bench_setting("SECONDS", 8)) };
    if std::env::var_os(scratch::SERVER).is_some() {
        compare(table, [small, LoadPlan { processes: 3, ..small }]).await;
    } else {
        table.note(format!("three processes are not measured: {} names no server", scratch::SERVER));
    }
    compare(table, [small, LoadPlan { stores: stores * 10, ..small }]).await;
}

async fn compare(table: &mut Table, plans: [LoadPlan; 2]) {
    let mut loads = Vec::new();
    for plan in plans {
        loads.push(ChainLoad::start(plan).await);
    }
    let mut results = Vec::from_iter(loads.iter().map(|_| Vec::new()));
    for _ in 0..ROUNDS {
        for (load, turns) in loads.iter().zip(&mut results) {
            turns.push(load.measure().await);
        }
    }
    for (load, turns) in loads.into_iter().zip(&results) {
        add_row(table, load.plan, turns, &results[0]);
        load.finish().await;
    }
}

fn add_row(table: &mut Table, plan: LoadPlan, turns: &[LoadResult], smallest: &[LoadResult]) {
    let worked_ms = |turn: &LoadResult| turn.ms_per_receipt(turn.used.of_servers());
    let median_ms = |turns: &[LoadResult]| median(turns.iter().map(worked_ms).collect());
    let ratios = Vec::from_iter(turns.iter().zip(smallest).map(|(own, other)| worked_ms(own) / worked_ms(other)));
    table.row(
        &format!("{} stores, processes: {}", plan.stores, plan.processes),
        format!("{:.3} ms a receipt", median_ms(turns)),
        format!("the smaller chain on one process: {:.3} ms", median_ms(smallest)),
        median(ratios.clone()),
    );
    let last = &turns[ROUNDS - 1];
    table.note(format!("the ratio in each round: {ratios:.2?}; {}", last.database));
    for line in last.costs() {
        table.note(format!("in the last: {line}"));
    }
}
