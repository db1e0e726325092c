//! The pure rules of a rollout: its stages, where each machine stands, and when it goes on or stops.

pub mod stages;
pub mod standing;

use std::collections::{BTreeMap, BTreeSet};

use runtime::clock::MINUTE_MS;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::release::ReleaseVersion;
use crate::wire::{UpgradeProgress, UpgradeReport, UpgradeState};

pub const DEFAULT_STAGES: [&str; 3] = ["1%", "10%", "100%"];
pub const DEFAULT_SOAK_MINUTES: u32 = 12 * 60;
pub const DEFAULT_PATIENCE_MINUTES: u32 = 24 * 60;

/// An operator starts a rollout with these.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RolloutPlan {
    pub version: ReleaseVersion,
    /// Each is a list of stores, such as "S1, S7", or the share of the chain that is reached with it, such as "10%".
    pub stages: Vec<String>,
    /// A stage that is done runs for this long before the next one opens.
    pub soak_minutes: u32,
    /// A stage waits this long for machines that are offline or in a shift. They still upgrade later.
    pub patience_minutes: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[schemars(inline)]
pub enum RolloutPhase {
    Running,
    /// An operator has stopped it.
    Stopped,
    /// A machine has failed.
    Failed,
    /// No machine of a stage has taken the release, so the stage proves nothing.
    Unproven,
    /// All stages are done. Machines that were late still get the release.
    Finished,
}

impl RolloutPhase {
    /// Tells whether the rollout has stopped by itself, and waits for an operator.
    pub fn has_halted(self) -> bool {
        matches!(self, RolloutPhase::Failed | RolloutPhase::Unproven)
    }

    pub fn offers_release(self) -> bool {
        matches!(self, RolloutPhase::Running | RolloutPhase::Finished)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Rollout {
    pub plan: RolloutPlan,
    pub phase: RolloutPhase,
    /// It changes when failed machines are told to try again.
    pub attempt: Uuid,
    /// The stage of each store, counted from 1.
    pub stores: BTreeMap<String, usize>,
    /// This stage and those before it are open.
    pub stage: usize,
    /// It counts milliseconds since 1970, as does the next.
    pub stage_opened_ms: i64,
    pub stage_done_ms: Option<i64>,
    /// The failures of these machines no longer stop the rollout.
    pub skipped: BTreeSet<String>,
}

/// A store server or a till in a rollout.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct MachineStanding {
    pub node: String,
    pub stage: usize,
    pub version: Option<ReleaseVersion>,
    #[serde(flatten)]
    pub progress: UpgradeProgress,
}

/// Says what happens to failed machines when a rollout is resumed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum FailedMachines {
    Retry,
    Skip,
}

impl Rollout {
    pub fn begin(plan: RolloutPlan, stores: BTreeMap<String, usize>, attempt: Uuid, now_ms: i64) -> Rollout {
        Rollout {
            plan,
            phase: RolloutPhase::Running,
            attempt,
            stores,
            stage: 1,
            stage_opened_ms: now_ms,
            stage_done_ms: None,
            skipped: BTreeSet::new(),
        }
    }

    pub fn stage_count(&self) -> usize {
        self.stores.values().copied().max().unwrap_or_default()
    }

    pub fn is_offered_to(&self, store: &str) -> bool {
        self.phase.offers_release() && self.stores.get(store).is_some_and(|stage| *stage <= self.stage)
    }

    pub fn is_stopped_by(&self, report: &UpgradeReport) -> bool {
        report.attempt == Some(self.attempt)
            && report.progress.state.is_failure()
            && !self.skipped.contains(&report.node)
    }

    /// Tells whether the first stage would pass without trying the release, because its machines are already past it.
    pub fn is_downgrade(&self, machines: &[MachineStanding]) -> bool {
        let taking_part = machines.iter().filter(|machine| machine.stage == 1 && !machine.progress.state.is_left_out());
        taking_part.filter_map(|machine| machine.version).min() > Some(self.plan.version)
    }

    /// The current stage waits for late machines until this moment.
    pub fn patience_end_ms(&self) -> i64 {
        self.stage_opened_ms + i64::from(self.plan.patience_minutes) * MINUTE_MS
    }

    /// When the next stage opens, once the current one is done.
    pub fn next_stage_ms(&self) -> Option<i64> {
        Some(self.stage_done_ms? + i64::from(self.plan.soak_minutes) * MINUTE_MS)
    }

    /// Goes on by at most one stage, or stops.
    pub fn advance(&mut self, machines: &[MachineStanding], now_ms: i64) {
        if self.phase != RolloutPhase::Running {
            return;
        }
        if machines.iter().any(|machine| machine.progress.state.is_failure() && !self.skipped.contains(&machine.node)) {
            self.phase = RolloutPhase::Failed;
            return;
        }

        let of_stage = machines.iter().filter(|machine| machine.stage == self.stage);
        let states = BTreeSet::from_iter(of_stage.map(|machine| machine.progress.state));
        if states.contains(&UpgradeState::Switching) {
            return;
        }
        if self.stage_done_ms.is_none() {
            let has_patience = now_ms < self.patience_end_ms();
            if has_patience && states.iter().any(|state| state.is_pending()) {
                return;
            }
            if !states.contains(&UpgradeState::Upgraded) && self.stage < self.stage_count() {
                self.phase = RolloutPhase::Unproven;
                return;
            }
            // A release that runs nowhere has passed nothing, so even the last stage goes on waiting.
            if machines.iter().all(|machine| machine.progress.state != UpgradeState::Upgraded) {
                return;
            }
            self.stage_done_ms = Some(now_ms);
        }

        if self.stage == self.stage_count() {
            self.phase = RolloutPhase::Finished;
        } else if self.next_stage_ms().is_some_and(|due_ms| due_ms <= now_ms) {
            self.open_stage(self.stage + 1, now_ms);
        }
    }

    /// Does nothing unless the rollout has stopped. After an unproven stage it opens the next one.
    pub fn resume(&mut self, failed: FailedMachines, machines: &[MachineStanding], new_attempt: Uuid, now_ms: i64) {
        if self.phase.offers_release() {
            return;
        }
        match failed {
            FailedMachines::Retry => {
                self.attempt = new_attempt;
                self.skipped.clear();
            }
            FailedMachines::Skip => {
                let failures = machines.iter().filter(|machine| machine.progress.state.is_failure());
                self.skipped.extend(failures.map(|machine| machine.node.clone()));
            }
        }
        self.open_stage(self.stage + usize::from(self.phase == RolloutPhase::Unproven), now_ms);
        self.phase = RolloutPhase::Running;
    }

    fn open_stage(&mut self, stage: usize, now_ms: i64) {
        self.stage = stage;
        self.stage_opened_ms = now_ms;
        self.stage_done_ms = None;
    }
}
