//! A rule is left out on purpose: some seed must notice. What no seed notices is not tested.

use harness::effort::some_of;

use crate::sim::plan::{Plan, Work};
use crate::sim::run::{Ended, run, run_all};
use crate::sim::spoils::Spoilt;

/// A mutant that was not noticed in this many seeds survives.
const SEEDS_MAX: u64 = 40;

/// What is left out.
#[derive(Clone, Copy, Debug)]
enum Left {
    Spoilt(Spoilt),
    /// Answers leave before their block is durable.
    Durability,
}

/// Each with the seed from which it is looked for: the first that noticed it, where that is a late one.
const ALL: [(Left, u64); 8] = [
    (Left::Spoilt(Spoilt::NoDedup), 1),
    (Left::Durability, 1),
    (Left::Spoilt(Spoilt::NoLeases), 1),
    (Left::Spoilt(Spoilt::KeepsRights), 1),
    (Left::Spoilt(Spoilt::NoWitness), 1),
    (Left::Spoilt(Spoilt::ReclaimsSilent), 1),
    (Left::Spoilt(Spoilt::GrantsEarly), 1),
    (Left::Spoilt(Spoilt::NoQuarantine), 20),
];

/// With the actors of production: each with the seed to begin with, which of the first seeds noticed it soonest.
const LIVE: [(Left, u64); 7] = [
    (Left::Spoilt(Spoilt::NoDedup), 6),
    (Left::Spoilt(Spoilt::NoLeases), 6),
    (Left::Spoilt(Spoilt::KeepsRights), 2),
    (Left::Spoilt(Spoilt::NoWitness), 3),
    (Left::Spoilt(Spoilt::ReclaimsSilent), 1),
    (Left::Spoilt(Spoilt::GrantsEarly), 21),
    (Left::Spoilt(Spoilt::NoQuarantine), 4),
];

/// Each must be noticed. `at_once`: seeds that are run before it is looked whether one noticed.
pub(crate) fn all_are_noticed(at_once: u64) {
    are_noticed(&some_of(&ALL, 1), &Plan::new(Work::Plain), run, at_once);
}

/// The same with the actors of production; from seed `from`, if it is said.
pub(crate) fn live_are_noticed(plan: &Plan, from: Option<u64>, at_once: u64) {
    let kinds = LIVE.map(|(left, soonest)| (left, from.unwrap_or(soonest)));
    are_noticed(&kinds, plan, crate::sim::live::run, at_once);
}

fn are_noticed(kinds: &[(Left, u64)], plan: &Plan, run: fn(&Plan, u64) -> Ended, at_once: u64) {
    let mut alive = Vec::new();
    for (left, first_seed) in kinds {
        let mut plan = plan.clone();
        match *left {
            // These need a restored store, and only a nearly empty card shows that a right was spent twice.
            Left::Spoilt(spoilt @ (Spoilt::NoQuarantine | Spoilt::NoWitness | Spoilt::KeepsRights)) => {
                plan.spoilt = Some(spoilt);
                plan.faults.shop_restored_per_mille = 500;
                plan.cards = 20;
                plan.spend_max = 8_000;
            }
            Left::Spoilt(spoilt) => plan.spoilt = Some(spoilt),
            Left::Durability => plan.answers_early = true,
        }
        let mut noticed = 0;
        let mut done = 0;
        let mut first = None;
        while noticed == 0 && done < SEEDS_MAX {
            let seeds: Vec<u64> = (done..(done + at_once).min(SEEDS_MAX)).map(|seed| *first_seed + seed).collect();
            done += seeds.len() as u64;
            let (failed, _) = run_all(&plan, &seeds, run);
            noticed += failed.len();
            first = first.or(failed.into_iter().next());
        }
        let first = first.map_or(String::new(), |(seed, sentence)| format!("seed {seed}: {sentence}"));
        eprintln!("{:<24} {noticed:>3} of {done:>3}  {first}", format!("{left:?}"));
        if noticed == 0 {
            alive.push(*left);
        }
    }
    assert!(alive.is_empty(), "no seed noticed that these were left out: {alive:?}");
}
