//! The upper node's side of comparing datasets: tracks which of a peer's datasets are due, and interprets its answers.
//!
//! A dataset is compared only once both nodes have committed the same version. If the digests differ, the peer sends
//! its per-bucket sums, receives the rows of the first mismatched buckets, and answers again.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chrono::{NaiveTime, Timelike};
use rand::{Rng, RngExt};

use crate::datasets::digest::{BUCKETS, BucketSums};

/// Datasets are compared between 1:00 and 5:00 at night, at a different moment for each peer.
const NIGHT_S: std::ops::Range<u32> = 60 * 60..5 * 60 * 60;
const DAY_S: u32 = 24 * 60 * 60;

/// How long until a random moment of the coming night.
pub fn until_night(now: NaiveTime, random: &mut impl Rng) -> Duration {
    let moment = random.random_range(NIGHT_S);
    let now = now.num_seconds_from_midnight();
    let wait = if moment > now { moment - now } else { moment + DAY_S - now };
    Duration::from_secs(u64::from(wait))
}

/// Comparisons of one session.
#[derive(Clone, Debug, Default)]
pub struct Comparisons {
    states: BTreeMap<&'static str, ComparisonState>,
    /// Repair rounds per dataset since it became due. Each repairs at least one bucket.
    rounds: BTreeMap<&'static str, usize>,
    /// News came while these were being read. It will not come twice, so they must not be postponed until it does.
    changed_while_reading: BTreeSet<&'static str>,
    /// The number of the last comparison request.
    round: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ComparisonState {
    Due,
    /// Something changed meanwhile: it is due again once the change is reported.
    Postponed,
    /// Sums or rows are being read. If it has become due again meanwhile, they may be out of date.
    Reading {
        is_due_again: bool,
    },
    AwaitingAnswer {
        version: u64,
        round: u32,
        total: u128,
    },
}

/// What an answer means.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComparisonOutcome {
    /// The answer matches no open request.
    Nothing,
    /// The rows are the same.
    Same,
    /// The peer's rows differ, and it cannot or will not repair them.
    Differs,
    /// Read the rows of the mismatched buckets, then call [`Comparisons::begin_repair`] or [`Comparisons::postpone`].
    Search { version: u64, round: u32, theirs: Vec<u128> },
}

impl Comparisons {
    pub fn schedule(&mut self, dataset: &'static str) {
        let state = self.states.entry(dataset).or_insert(ComparisonState::Due);
        *state = match state {
            ComparisonState::Reading { .. } => ComparisonState::Reading { is_due_again: true },
            _ => ComparisonState::Due,
        };
        self.rounds.remove(dataset);
    }

    pub fn is_done(&self) -> bool {
        self.states.is_empty()
    }

    /// New versions or acknowledgements arrived, so postponed comparisons are due again.
    pub fn on_versions_changed(&mut self, synced_version: impl Fn(&str) -> Option<u64>) {
        for (dataset, state) in &mut self.states {
            match state {
                ComparisonState::Postponed => *state = ComparisonState::Due,
                ComparisonState::Reading { .. } => {
                    self.changed_while_reading.insert(*dataset);
                }
                ComparisonState::AwaitingAnswer { version, .. }
                    if synced_version(dataset).is_some_and(|synced| synced != *version) =>
                {
                    *state = ComparisonState::Due;
                }
                _ => {}
            }
        }
    }

    /// The dataset whose sums to read next. [`Comparisons::begin_round`] or [`Comparisons::postpone`] follows.
    pub fn next(&mut self, synced_version: impl Fn(&str) -> Option<u64>) -> Option<&'static str> {
        for (&dataset, state) in &mut self.states {
            if *state == ComparisonState::Due && synced_version(dataset).is_some() {
                *state = ComparisonState::Reading { is_due_again: false };
                return Some(dataset);
            }
        }
        None
    }

    /// Postpone the comparison: the data that was read is not at the peer's version.
    pub fn postpone(&mut self, dataset: &'static str) {
        let next = if self.changed_while_reading.contains(dataset) {
            ComparisonState::Due
        } else {
            ComparisonState::Postponed
        };
        self.after_reading(dataset, next);
    }

    /// Moves on to `next` and returns true, unless the dataset has to be read again.
    fn after_reading(&mut self, dataset: &'static str, next: ComparisonState) -> bool {
        self.changed_while_reading.remove(dataset);
        let is_due_again = self.states.get(dataset) == Some(&ComparisonState::Reading { is_due_again: true });
        self.states.insert(dataset, if is_due_again { ComparisonState::Due } else { next });
        !is_due_again
    }

    /// The round number for a new Digest; `None` if the sums may be stale and must be read again.
    pub fn begin_round(&mut self, dataset: &'static str, version: u64, sums: &BucketSums) -> Option<u32> {
        self.round = self.round.wrapping_add(1);
        let round = self.round;
        self.after_reading(dataset, ComparisonState::AwaitingAnswer { version, round, total: sums.total() })
            .then_some(round)
    }

    /// Whether to send the rows of the mismatched buckets. If so, the peer answers again.
    pub fn begin_repair(&mut self, dataset: &'static str, version: u64, round: u32, sums: &BucketSums) -> bool {
        self.after_reading(dataset, ComparisonState::AwaitingAnswer { version, round, total: sums.total() })
    }

    /// Skip the dataset until the next comparison, because part of it cannot be sent.
    pub fn give_up(&mut self, dataset: &'static str) {
        self.states.remove(dataset);
    }

    pub fn on_answer(&mut self, dataset: &'static str, version: u64, round: u32, sums: Vec<u128>) -> ComparisonOutcome {
        let Some(&ComparisonState::AwaitingAnswer { version: sent_version, round: sent_round, total }) =
            self.states.get(dataset)
        else {
            return ComparisonOutcome::Nothing;
        };
        if version != sent_version || round != sent_round {
            return ComparisonOutcome::Nothing;
        }

        // A single sum is the peer's final answer.
        if let [sum] = sums[..] {
            self.states.remove(dataset);
            return if sum == total { ComparisonOutcome::Same } else { ComparisonOutcome::Differs };
        }

        let rounds = self.rounds.entry(dataset).or_default();
        *rounds += 1;
        if *rounds > BUCKETS {
            self.states.remove(dataset);
            return ComparisonOutcome::Differs;
        }
        self.states.insert(dataset, ComparisonState::Reading { is_due_again: false });
        ComparisonOutcome::Search { version, round, theirs: sums }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_moment_of_the_night_is_ahead() {
        let mut random = rand::rng();
        for hour in 0..24 {
            let now = NaiveTime::from_hms_opt(hour, 30, 0).unwrap();
            let at = (u64::from(now.num_seconds_from_midnight()) + until_night(now, &mut random).as_secs()) % 86_400;
            assert!((3_600..18_000).contains(&at), "{hour}:30 and then at second {at}");
        }
    }

    #[test]
    fn a_version_that_arrives_during_the_reading_does_not_end_the_comparison() {
        let mut comparisons = Comparisons::default();
        comparisons.schedule("promotions");
        assert_eq!(comparisons.next(|_| Some(7)), Some("promotions"));
        comparisons.on_versions_changed(|_| Some(8));
        comparisons.postpone("promotions");
        assert_eq!(comparisons.next(|_| Some(8)), Some("promotions"));
        comparisons.postpone("promotions");
        assert_eq!(comparisons.next(|_| Some(8)), None, "without news it waits");
    }

    #[test]
    fn only_what_is_level_is_compared_and_a_move_starts_again() {
        let mut comparisons = Comparisons::default();
        let sums = BucketSums::default();
        let at = |version: Option<u64>| move |_: &str| version;
        comparisons.schedule("items");
        assert_eq!(comparisons.next(at(None)), None, "the peer has not all of it yet");
        assert_eq!(comparisons.next(at(Some(7))), Some("items"));
        assert_eq!(comparisons.next(at(Some(7))), None, "one reading at a time");
        assert_eq!(comparisons.begin_round("items", 7, &sums), Some(1));
        comparisons.on_versions_changed(at(Some(7)));
        assert_eq!(comparisons.next(at(Some(7))), None, "an answer is waited for");
        comparisons.on_versions_changed(at(Some(8)));
        assert_eq!(
            comparisons.on_answer("items", 7, 1, vec![0]),
            ComparisonOutcome::Nothing,
            "it was at another version"
        );
        assert_eq!(comparisons.next(at(Some(8))), Some("items"));
        comparisons.postpone("items");
        assert_eq!(comparisons.next(at(Some(8))), None, "not before something is told");
        comparisons.on_versions_changed(at(Some(8)));
        assert_eq!(comparisons.next(at(Some(8))), Some("items"));
        comparisons.schedule("items");
        assert_eq!(comparisons.begin_round("items", 8, &sums), None, "what was read may be of before it was due again");
        assert_eq!(comparisons.next(at(Some(8))), Some("items"));
        assert_eq!(comparisons.begin_round("items", 8, &sums), Some(3));
        let search = ComparisonOutcome::Search { version: 8, round: 3, theirs: vec![1; 1_024] };
        assert_eq!(comparisons.on_answer("items", 8, 3, vec![1; 1_024]), search);
        assert!(comparisons.begin_repair("items", 8, 3, &sums));
        assert_eq!(comparisons.on_answer("items", 8, 2, vec![0]), ComparisonOutcome::Nothing, "of an earlier question");
        assert_eq!(comparisons.on_answer("items", 8, 3, vec![0]), ComparisonOutcome::Same);
        assert!(comparisons.is_done());
        assert_eq!(comparisons.on_answer("items", 8, 3, vec![0]), ComparisonOutcome::Nothing);
    }
}
