//! The processing centre under everything that nodes, lines and disks can do, by seed: the real machines, each with its
//! journal on a disk that fails, in simulated time. One seed is one run.
//!
//! `OPENSTORE_SIM_SEEDS=1000`: this many seeds, from `OPENSTORE_SIM_FROM`; `OPENSTORE_SIM_SEED=17`: this one;
//! `OPENSTORE_SIM_HOURS`: their length; `OPENSTORE_SIM_LOG=file`: all events of the first of them.
//!
//! `live_actors_*` run the actors of production instead of the machines alone, on one paused clock;
//! `OPENSTORE_L1_SEEDS`, `OPENSTORE_L1_FROM` and `OPENSTORE_L1_HOURS` are theirs. The rules are the same: I8 is checked
//! every few seconds, I14 (what was answered) at every start, I13 in the actors as they run. They have no people at the
//! root except for fences, and no clocks that jump.
//!
//! | rule | how it is checked |
//! |---|---|
//! | I1, I2, I9, I10 | `Ledger::check` of every book, each half hour and in quiet |
//! | I3 | in quiet, per card and asset: the root has what was received, less what was handed over and taken back |
//! | I4 | each half hour: a store's right is its escrow at the root and what is on its way |
//! | I5 | at every receipt, by what tills really did: never more is handed over than was received |
//! | I6 | in quiet: what a till settled and what a second copy says is at the root, once and whole |
//! | I7 | in quiet: both logs of each store are equal on both sides, with their chains |
//! | I8 | after every commit: incarnations, epochs and positions only grow, except after a restore |
//! | I11, I12 | `block_a_card`, `merge_in_a_partition`; I3 with merges in every run |
//! | I13 | in quiet, within a minute and what a cashier has open: all acknowledged, nobody recovers, nothing waits |
//! | I14 | in quiet: a book made anew from its blocks is the same; after a crash: what was answered is known |
//! | I15 | in quiet: a store's tenders and redemptions are equal in both books and are what its tills did |

mod checks;
mod cores;
mod customers;
mod desk;
mod faults;
mod ghost;
mod life;
mod live;
mod mutants;
mod node;
mod plan;
mod random;
mod regressions;
mod run;
mod scenarios;
mod shop;
mod shown;
mod spoils;
mod till;
mod versions;
mod wire;
mod world;

use harness::effort::{first_seed, setting, share};
use plan::{Plan, Work};

/// The requested seeds, or else `short` many in the short run and `long` many in the long one.
fn seeds(short: u64, long: u64) -> Vec<u64> {
    match setting("OPENSTORE_SIM_SEED") {
        Some(seed) => vec![seed],
        None => {
            let first = setting("OPENSTORE_SIM_FROM").unwrap_or_else(first_seed);
            (first..first + setting("OPENSTORE_SIM_SEEDS").unwrap_or(share(short, long))).collect()
        }
    }
}

/// Seeds and hours of the runs with the actors of production.
fn live_seeds(long: u64) -> Vec<u64> {
    let first = setting("OPENSTORE_L1_FROM").unwrap_or_else(first_seed);
    (first..first + setting("OPENSTORE_L1_SEEDS").unwrap_or(share(1, long))).collect()
}

fn live_plan(work: Work, hours: u64) -> Plan {
    let mut plan = Plan::new(work);
    plan.hours = setting("OPENSTORE_L1_HOURS").unwrap_or(hours);
    plan.till_every_ms = 30_000;
    plan.faults.fenced_per_mille = 50;
    plan
}

/// Half of all crashes bring an old copy back, and stores are given up too early: the mutants are run with this plan.
fn harsh_plan(hours: u64) -> Plan {
    let mut plan = live_plan(Work::Plain, hours);
    (plan.faults.shop_restored_per_mille, plan.faults.root_restored_per_mille) = (500, 500);
    plan.faults.fenced_per_mille = 300;
    (plan.cards, plan.spend_max) = (20, 8_000);
    plan
}

fn hold_live(plan: &Plan, seeds: &[u64], test: &str) {
    let began = std::time::Instant::now();
    let (failed, stats) = run::run_all(plan, seeds, live::run);
    eprintln!("{test}: {} seeds of {} h in {:?}: {stats:?}", seeds.len(), plan.hours, began.elapsed());
    if std::env::var("OPENSTORE_SIM_LOG").is_ok() && failed.is_empty() {
        live::tell(plan, seeds[0]);
    }
    if let Some(first) = failed.first() {
        for (seed, sentence) in &failed {
            eprintln!("seed {seed}: {sentence}");
        }
        panic!("{} of {} seeds failed\n{}", failed.len(), seeds.len(), live::tell(plan, first.0));
    }
}

fn hold(plan: &Plan, seeds: &[u64], test: &str) {
    let began = std::time::Instant::now();
    let (failed, stats) = run::run_all(plan, seeds, run::run);
    eprintln!("{test}: {} seeds of {} h in {:?}: {stats:?}", seeds.len(), plan.hours, began.elapsed());
    if std::env::var("OPENSTORE_SIM_LOG").is_ok() && failed.is_empty() {
        run::tell(plan, seeds[0], test);
    }
    if let Some(first) = failed.first() {
        for (seed, sentence) in &failed {
            eprintln!("seed {seed}: {sentence}");
        }
        panic!("{} of {} seeds failed\n{}", failed.len(), seeds.len(), run::tell(plan, first.0, test));
    }
}

#[test]
#[ignore = "slow"]
fn plain_payments_add_up_without_faults() {
    let mut plan = Plan::calm(Work::Plain);
    plan.hours = setting("OPENSTORE_SIM_HOURS").unwrap_or(share(2, 6));
    hold(&plan, &seeds(1, 4), "plain_payments_add_up_without_faults");
}

#[test]
#[ignore = "slow"]
fn plain_payments_add_up_under_faults() {
    let mut plan = Plan::new(Work::Plain);
    plan.hours = setting("OPENSTORE_SIM_HOURS").unwrap_or(share(6, 24));
    hold(&plan, &seeds(1, 20), "plain_payments_add_up_under_faults");
}

#[test]
#[ignore = "slow"]
fn no_account_is_ever_overdrawn() {
    let mut plan = Plan::new(Work::All);
    // The gate too runs a whole day, so that the date changes.
    plan.hours = setting("OPENSTORE_SIM_HOURS").unwrap_or(24);
    hold(&plan, &seeds(1, 100), "no_account_is_ever_overdrawn");
}

#[test]
#[ignore = "slow"]
fn planted_defects_are_noticed() {
    mutants::all_are_noticed(setting("OPENSTORE_SIM_SEEDS").unwrap_or(share(1, 4)));
}

#[test]
fn same_card_two_parted_stores() {
    scenarios::spend_one_card_at_two_offline_stores();
}

#[test]
#[ignore = "slow"]
fn a_repeated_operation_is_posted_once() {
    scenarios::repeat_every_message();
}

#[test]
#[ignore = "slow"]
fn store_restored_from_a_backup() {
    scenarios::restore_a_store_from_a_backup();
}

#[test]
fn silent_rollback_without_a_line() {
    scenarios::roll_back_an_offline_store_silently();
}

#[test]
#[ignore = "slow"]
fn accounts_survive_the_loss_of_the_root() {
    scenarios::lose_the_root();
}

#[test]
fn accounts_survive_a_store_that_never_comes_back() {
    scenarios::write_off_a_dead_store();
}

#[test]
fn a_block_reaches_the_stores() {
    scenarios::block_a_card();
}

#[test]
fn a_blocked_customer_gets_no_rights() {
    scenarios::ask_rights_for_a_blocked_customer();
}

#[test]
#[ignore = "slow"]
fn accounts_agree_after_a_day_offline() {
    scenarios::trade_a_day_offline();
}

#[test]
fn rights_are_recalled_for_a_store_that_needs_them() {
    scenarios::recall_rights();
}

#[test]
fn merge_in_a_partition() {
    scenarios::merge_in_a_partition();
}

#[test]
#[ignore = "slow"]
fn the_same_seed_is_the_same_run() {
    let mut plan = Plan::new(Work::All);
    plan.hours = share(1, 4);
    let hashes = || [7, 8].map(|seed| run::run(&plan, seed).hash);
    let once = hashes();
    assert_eq!(once, hashes());
    assert_ne!(once[0], once[1]);
}

#[test]
#[ignore = "slow"]
fn accounts_hold_after_a_backup_from_before_the_last_fence() {
    regressions::a_backup_from_before_the_last_fence();
}

#[test]
#[ignore = "slow"]
fn accounts_hold_after_a_fence_and_documents_on_their_way() {
    regressions::a_fence_and_documents_on_their_way();
}

#[test]
#[ignore = "slow"]
fn accounts_hold_after_a_backup_with_what_a_fence_cut() {
    regressions::a_backup_with_what_a_fence_cut();
}

#[test]
fn accounts_hold_after_a_crash_between_fence_and_recovery() {
    regressions::a_crash_between_fence_and_recovery();
}

#[test]
#[ignore = "slow"]
fn accounts_hold_when_messages_of_the_root_are_lost() {
    regressions::words_of_the_root_are_lost();
}

#[test]
fn accounts_hold_after_a_late_second_comparison() {
    regressions::a_late_second_comparison();
}

#[test]
fn accounts_hold_after_a_restored_root_whose_welcome_is_lost() {
    regressions::a_restored_root_whose_welcome_is_lost();
}

#[test]
fn accounts_hold_after_a_root_restored_twice_from_one_backup() {
    regressions::a_root_restored_twice_from_one_backup();
}

#[test]
fn accounts_hold_after_a_fence_that_nobody_heard_and_a_restored_root() {
    regressions::a_fence_that_nobody_heard_and_a_restored_root();
}

#[test]
fn accounts_hold_after_money_of_a_fenced_store_with_an_approval_on_it() {
    regressions::money_of_a_fenced_store_with_an_approval_on_it();
}

#[test]
fn accounts_hold_after_a_returned_right_that_both_books_forgot() {
    regressions::a_returned_right_that_both_books_forgot();
}

#[test]
fn accounts_hold_after_a_given_right_that_both_books_forgot() {
    regressions::a_given_right_that_both_books_forgot();
}

#[test]
fn accounts_hold_after_two_lives_that_heard_of_the_same_epoch() {
    regressions::two_lives_that_heard_of_the_same_epoch();
}

#[test]
fn accounts_hold_after_a_restore_that_nobody_declared() {
    customers::a_restore_that_nobody_declared();
}

#[test]
fn accounts_hold_after_a_merge_that_the_root_forgot() {
    customers::a_merge_that_the_root_forgot();
}

#[test]
fn accounts_hold_after_a_parting_that_the_root_forgot() {
    customers::a_parting_that_the_root_forgot();
}

#[test]
fn accounts_hold_after_a_debt_paid_before_the_parting_was_heard() {
    customers::a_debt_paid_before_the_parting_was_heard();
}

#[test]
fn accounts_hold_after_a_newcomer_whom_the_root_knew() {
    customers::a_newcomer_whom_the_root_knew();
}

#[test]
fn accounts_hold_after_points_taken_back_before_they_were_given() {
    customers::points_taken_back_before_they_were_given();
}

#[test]
fn what_was_given_lately_is_known_everywhere() {
    customers::what_was_given_lately_is_known_everywhere();
}

#[test]
#[ignore = "long"]
fn accounts_hold_for_the_regression_seeds() {
    hold(&Plan::new(Work::Plain), &regressions::PLAIN_SEEDS, "plain_payments_add_up_under_faults");
    hold(&Plan::new(Work::All), &regressions::ALL_SEEDS, "no_account_is_ever_overdrawn");
}

#[test]
#[ignore = "slow"]
fn live_actors_never_overdraw_an_account() {
    hold_live(&live_plan(Work::All, share(1, 2)), &live_seeds(3), "live_actors_never_overdraw_an_account");
}

#[test]
#[ignore = "slow"]
fn accounts_hold_between_nodes_of_mixed_versions() {
    let mut plan = live_plan(Work::All, share(1, 2));
    plan.mixed = true;
    hold_live(&plan, &live_seeds(2), "accounts_hold_between_nodes_of_mixed_versions");
}

#[test]
fn logs_of_other_versions() {
    versions::logs_can_be_read();
}

#[test]
#[ignore = "slow"]
fn accounts_hold_through_a_rolling_update() {
    scenarios::update_stores_in_turn();
}

#[test]
#[ignore = "slow"]
fn live_actors_keep_accounts_under_harsh_faults() {
    hold_live(&harsh_plan(share(1, 3)), &live_seeds(2), "live_actors_keep_accounts_under_harsh_faults");
}

#[test]
#[ignore = "long"]
fn live_actors_repeat_the_run_of_a_seed() {
    let plan = live_plan(Work::All, 1);
    for seed in live_seeds(2) {
        let once = live::run(&plan, seed);
        let again = live::run(&plan, seed);
        eprintln!("seed {seed}: {:x} and {:x}", once.hash, again.hash);
        assert_eq!(once.hash, again.hash, "seed {seed}");
    }
}

#[test]
#[ignore = "long"]
fn live_actors_with_planted_defects_are_noticed() {
    mutants::live_are_noticed(&harsh_plan(1), setting("OPENSTORE_L1_FROM"), setting("OPENSTORE_L1_SEEDS").unwrap_or(1));
}

#[test]
#[ignore = "slow"]
fn live_actors_ask_little_in_an_idle_hour() {
    let mut plan = Plan::calm(Work::Script);
    plan.cards = 4;
    // A talk that asks its own door in circles never lets the simulated time go on.
    let (tell, told) = std::sync::mpsc::channel();
    std::thread::spawn(move || tell.send(live::idle_hour(&plan)));
    let cost = told.recv_timeout(std::time::Duration::from_secs(120)).expect("an idle hour passes");
    eprintln!("questions and blocks of an idle hour, root first: {cost:?}");
    for (at, (questions, blocks)) in cost.into_iter().enumerate() {
        // About four questions a second: the tick, the check for news, and one question of each store that waits for
        // some.
        let most = if at == 0 { 24_000 } else { 15_000 };
        assert!(questions < most, "node {at} was asked {questions} questions");
        assert!(blocks < 60, "node {at} wrote {blocks} blocks");
    }
}
