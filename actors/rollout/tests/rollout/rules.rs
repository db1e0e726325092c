//! Stages, and when a rollout goes on or stops.

use std::collections::{BTreeMap, BTreeSet};

use domain::ids::StoreId;
use messages::v1::business::{Directory, StoreRecord};
use rollout::rules::stages::{StageError, assign};
use rollout::rules::standing::{ChainFacts, HeardUpgrade, standings};
use rollout::rules::{FailedMachines, Rollout, RolloutPhase, RolloutPlan};
use rollout::wire::{UpgradeReport, UpgradeState};
use uuid::Uuid;

const MINUTE_MS: i64 = 60_000;

fn directory(stores: usize) -> Directory {
    let codes = (1..=stores).map(|number| StoreId::new(&format!("S{number}")).unwrap());
    Directory { stores: codes.map(|code| (code.clone(), StoreRecord::new(code))).collect(), ..Directory::default() }
}

fn stage_sizes(stores: usize, stages: &str) -> Result<Vec<usize>, StageError> {
    let assigned = assign(&Vec::from_iter(stages.split(';').map(str::to_owned)), &directory(stores))?;
    let sizes = (1..).map(|stage| assigned.values().filter(|number| **number == stage).count());
    Ok(sizes.take_while(|size| *size > 0).collect())
}

#[test]
fn stages_are_lists_or_shares() {
    assert_eq!(stage_sizes(200, "1%;10%;100%"), Ok(vec![2, 18, 180]));
    assert_eq!(stage_sizes(3, "1%;10%;100%"), Ok(vec![1, 2]));
    assert_eq!(stage_sizes(10, "S7, S3;100%;S1"), Ok(vec![2, 7, 1]));
    assert_eq!(stage_sizes(10, "S7;S7"), Err(StageError::Repeated("S7".to_owned())));
    assert_eq!(stage_sizes(10, "101%"), Err(StageError::Unknown("101%".to_owned())));
    assert_eq!(stage_sizes(10, "50%;S1;10%"), Err(StageError::NotRising));
    assert_eq!(stage_sizes(10, "50%;50%"), Err(StageError::NotRising));
    assert_eq!(stage_sizes(0, "100%"), Err(StageError::NoStores));
}

/// S1 to S3 are the first stage, and S4 the second. S2 is offline, and S3 is online without reporting.
struct FourStores {
    rollout: Rollout,
    reports: BTreeMap<String, HeardUpgrade>,
}

impl FourStores {
    fn new() -> FourStores {
        let stages = vec!["75%".to_owned(), "100%".to_owned()];
        let stores = assign(&stages, &directory(4)).unwrap();
        let plan = RolloutPlan { version: "2.0.0".parse().unwrap(), stages, soak_minutes: 10, patience_minutes: 20 };
        FourStores { rollout: Rollout::begin(plan, stores, Uuid::nil(), 0), reports: BTreeMap::new() }
    }

    fn hear(&mut self, node: &str, version: &str, state: UpgradeState) {
        let report = UpgradeReport {
            node: node.to_owned(),
            version: version.parse().unwrap(),
            platform: String::new(),
            attempt: Some(self.rollout.attempt),
            progress: state.into(),
        };
        self.reports.insert(node.to_owned(), HeardUpgrade { report, changed_ms: 0 });
    }

    fn advance_to(&mut self, minute: i64) -> Vec<UpgradeState> {
        let online = BTreeSet::from(["S1", "S1/1", "S3"].map(str::to_owned));
        let now_ms = minute * MINUTE_MS;
        let facts = ChainFacts { directory: &directory(4), reports: &self.reports, online: &online, now_ms };
        let machines = standings(&self.rollout, &facts);
        self.rollout.advance(&machines, now_ms);
        machines.iter().map(|machine| machine.progress.state).collect()
    }
}

#[test]
fn late_machines_hold_a_stage_only_for_its_patience_and_keep_their_offer() {
    use UpgradeState::{Downloading, Offline, TooOld, Waiting, WaitsForServer};
    let mut chain = FourStores::new();
    chain.hear("S1", "1.0.0", Downloading);
    chain.hear("S1/1", "1.0.0", Waiting);
    assert_eq!(chain.advance_to(1), [Downloading, WaitsForServer, Offline, TooOld, Offline]);
    chain.hear("S1", "2.0.0", Waiting);
    for (minute, is_open) in [(19, false), (20, false), (29, false), (30, true), (50, true)] {
        chain.advance_to(minute);
        assert_eq!(chain.rollout.is_offered_to("S4"), is_open, "minute {minute}");
    }
    assert_eq!(chain.rollout.phase, RolloutPhase::Finished);
    assert!(chain.rollout.is_offered_to("S2"));
}

#[test]
fn a_last_stage_is_not_over_until_some_machine_has_the_version() {
    let mut chain = FourStores::new();
    chain.rollout.stores.remove("S4");
    chain.advance_to(100);
    assert_eq!(chain.rollout.phase, RolloutPhase::Running);
    chain.hear("S2", "2.0.0", UpgradeState::Waiting);
    chain.advance_to(101);
    assert_eq!(chain.rollout.phase, RolloutPhase::Finished);
}

#[test]
fn a_machine_that_does_not_return_from_its_switch_stops_the_rollout() {
    let mut chain = FourStores::new();
    chain.hear("S1", "2.0.0", UpgradeState::Waiting);
    chain.hear("S2", "1.0.0", UpgradeState::Switching);
    chain.advance_to(25);
    assert_eq!(chain.rollout.stage_done_ms, None);
    assert_eq!(chain.advance_to(31)[1], UpgradeState::Lost);
    assert!(!chain.rollout.is_offered_to("S1"));

    chain.rollout.resume(FailedMachines::Retry, &[], Uuid::max(), 32 * MINUTE_MS);
    assert_eq!(chain.advance_to(33)[1], UpgradeState::Offline);
    assert_eq!(chain.rollout.phase, RolloutPhase::Running);
}
