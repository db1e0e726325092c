//! How a step went, and what follows from it.

use std::time::Duration;

use devices::label_scale::{LabelScaleError, LabelScaleStatus, PartialFailure, ScaleItem};

use super::{
    ContentsChange, DIFFERENCES_MAX, MISMATCHES_MAX, PROBES, REFUSALS_MAX, RETRY, Reconciler, SET_ASIDE_FOR, SetAside,
    SyncStep,
};
use crate::plan::{ArticleDigest, digest};

/// One lost answer is no reason to load a scale again.
const AWAY_AFTER_MISSES: u32 = 2;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepOutcome {
    Greeted {
        status: LabelScaleStatus,
        /// Its clock differs from the shop's, and can be set.
        clock_is_off: bool,
    },
    Done,
    /// Part of a list was done; the scale takes `batch_items` articles at once.
    Halted {
        halted: PartialFailure,
        batch_items: usize,
    },
    /// The results are in request order; `kept` is the expected value.
    Read(Vec<ReadBackResult>),
    Failed(LabelScaleError),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadBackResult {
    pub kept: ScaleItem,
    pub found: Option<ScaleItem>,
}

/// A step that fails may still have changed a part of the scale's contents.
#[derive(Default)]
struct StepEffect {
    changes: Vec<ContentsChange>,
    failure: Option<LabelScaleError>,
}

impl StepEffect {
    fn success(changes: Vec<ContentsChange>) -> StepEffect {
        StepEffect { changes, failure: None }
    }
}

impl Reconciler {
    /// Returns the changes to persist after a step.
    pub fn after(&mut self, step: &SyncStep, outcome: StepOutcome, now: Duration) -> Vec<ContentsChange> {
        if let StepOutcome::Greeted { status, clock_is_off } = outcome {
            self.clock_is_off |= clock_is_off;
            return self.on_contact(&status, now);
        }

        let StepEffect { mut changes, failure } = self.apply_outcome(step, outcome, now);
        match failure {
            Some(LabelScaleError::GoodsLost) => changes.push(ContentsChange::AllUnknown),
            Some(error) => self.on_failure(&error, now),
            None => {
                self.clear_failure();
                self.retry_at = None;
                if self.has_contact() {
                    self.last_contact = Some(now);
                }
            }
        }
        changes
    }

    fn apply_outcome(&mut self, step: &SyncStep, outcome: StepOutcome, now: Duration) -> StepEffect {
        match (step, outcome) {
            // A scale whose clock cannot be set still sells.
            (SyncStep::SetTime, outcome) => {
                self.clock_is_off = false;
                StepEffect { changes: Vec::new(), failure: lost_line(outcome) }
            }
            // A scale that cannot be cleared is overwritten instead.
            (SyncStep::Clear, StepOutcome::Done | StepOutcome::Failed(LabelScaleError::NotSupported)) => {
                self.to_read.clear();
                self.set_aside.clear();
                StepEffect::success(vec![ContentsChange::Emptied])
            }
            (SyncStep::Erase(plus), StepOutcome::Done) => {
                StepEffect::success(vec![ContentsChange::Erased(plus.clone())])
            }
            (SyncStep::Erase(plus), StepOutcome::Halted { halted, .. }) => {
                let erased = plus[..halted.done.min(plus.len())].to_vec();
                StepEffect { changes: vec![ContentsChange::Erased(erased)], failure: Some(halted.cause) }
            }
            (SyncStep::Write(items), StepOutcome::Done) => StepEffect::success(self.on_written(items)),
            (SyncStep::Write(items), StepOutcome::Halted { halted, batch_items }) => {
                let (confirmed, unwritten) = items.split_at(halted.done.min(items.len()));
                let changes = if confirmed.is_empty() { Vec::new() } else { self.on_written(confirmed) };
                let failure = self.recover_from_halt(unwritten, halted.cause, batch_items, now).err();
                StepEffect { changes, failure }
            }
            (SyncStep::Keys(keys), StepOutcome::Done) => StepEffect::success(vec![ContentsChange::Keys(digest(keys))]),
            // Keys are a convenience: a scale that does not take them still sells.
            (
                SyncStep::Keys(keys),
                StepOutcome::Failed(error @ (LabelScaleError::NotSupported | LabelScaleError::Refused { .. })),
            ) => {
                self.record_difference(format!("keys: {error}"));
                StepEffect::success(vec![ContentsChange::Keys(digest(keys))])
            }
            (SyncStep::ReadBack(_), StepOutcome::Read(found)) => StepEffect::success(self.on_read_back(found, now)),
            (_, StepOutcome::Failed(error)) => StepEffect { changes: Vec::new(), failure: Some(error) },
            _ => StepEffect::default(),
        }
    }

    /// The scale answered. That alone does not clear a failure: the failed step still has to succeed.
    fn on_contact(&mut self, status: &LabelScaleStatus, now: Duration) -> Vec<ContentsChange> {
        let has_reconnected = !self.has_contact();
        self.last_contact = Some(now);
        let was_away = std::mem::take(&mut self.missed_contacts) >= AWAY_AFTER_MISSES;

        let known = &self.known;
        let confirmed_plus = || known.items.iter().filter(|(_, digest)| digest.is_some()).map(|(plu, _)| *plu);
        if let Some(count) = status.items
            && known.begun
            && (count < confirmed_plus().count() || count > known.items.len())
        {
            // It was emptied or swapped. Clear it, because its contents are not ours.
            return vec![ContentsChange::AllUnknown];
        }

        if was_away && !self.reads_back && known.begun {
            // It may be another scale now, and it cannot say what it has.
            return vec![ContentsChange::Unknown(known.items.keys().copied().collect())];
        }
        if has_reconnected && self.reads_back {
            let step = (confirmed_plus().count() / PROBES).max(1);
            let probes: Vec<u32> = confirmed_plus().step_by(step).take(PROBES).collect();
            self.to_read.extend(probes);
        }
        Vec::new()
    }

    fn record_difference(&mut self, difference: String) {
        if self.differences.len() < DIFFERENCES_MAX {
            self.differences.push(difference);
        }
    }

    fn on_written(&mut self, items: &[ScaleItem]) -> Vec<ContentsChange> {
        self.single_writes_left = self.single_writes_left.saturating_sub(items.len());
        self.refusals_in_row = 0;
        if self.reads_back {
            self.to_read.extend(items.iter().map(|item| item.plu));
        }
        let digests = items.iter().filter_map(|item| Some((item.plu, self.digest_of(item.plu)?)));
        vec![ContentsChange::Written(digests.collect())]
    }

    /// Sets a refused article aside, or prepares to find it in its batch. Returns the error if no article is to blame.
    fn recover_from_halt(
        &mut self,
        unwritten: &[ScaleItem],
        cause: LabelScaleError,
        batch_items: usize,
        now: Duration,
    ) -> Result<(), LabelScaleError> {
        use LabelScaleError::{MemoryFull, Refused, Unfit};

        let Some(first) = unwritten.first() else { return Ok(()) };
        let culprit = match &cause {
            Unfit { plu, .. } => unwritten.iter().find(|item| item.plu == *plu),
            Refused { .. } | MemoryFull if batch_items == 1 || unwritten.len() == 1 => Some(first),
            Refused { .. } | MemoryFull => {
                self.single_writes_left = unwritten.len().min(batch_items);
                return Ok(());
            }
            _ => None,
        };
        let Some(culprit) = culprit else {
            self.resume_from = first.plu.saturating_add(1);
            return Err(cause);
        };

        if !matches!(cause, MemoryFull) {
            self.refusals_in_row += 1;
        }
        if self.refusals_in_row > REFUSALS_MAX {
            self.set_aside.clear();
            return Err(cause);
        }
        self.put_aside(culprit, cause.to_string(), now);
        Ok(())
    }

    /// The digest of the desired article at this PLU.
    fn digest_of(&self, plu: u32) -> Option<ArticleDigest> {
        self.wanted.as_ref().and_then(|wanted| wanted.items.get(&plu)).map(|article| article.digest)
    }

    fn put_aside(&mut self, item: &ScaleItem, why: String, now: Duration) {
        self.single_writes_left = self.single_writes_left.saturating_sub(1);
        if let Some(digest) = self.digest_of(item.plu) {
            self.set_aside.insert(item.plu, SetAside { digest, why, until: now + SET_ASIDE_FOR });
        }
    }

    fn on_read_back(&mut self, read: Vec<ReadBackResult>, now: Duration) -> Vec<ContentsChange> {
        let mut unknown = Vec::new();
        for ReadBackResult { kept: expected, found } in read {
            self.to_read.remove(&expected.plu);
            if found.as_ref() == Some(&expected) {
                self.mismatches.remove(&expected.plu);
                continue;
            }

            let difference = difference(&expected, found.as_ref());
            let mismatches = self.mismatches.entry(expected.plu).or_insert(0);
            *mismatches += 1;
            if *mismatches >= MISMATCHES_MAX {
                let why = format!("it reads back differently each time: {difference}");
                self.put_aside(&expected, why, now);
            }
            unknown.push(expected.plu);
            self.record_difference(difference);
        }

        if unknown.is_empty() {
            return Vec::new();
        }
        // If one article differs, others may too: the device may have been swapped or edited by hand.
        self.to_read.extend(self.known.items.keys());
        vec![ContentsChange::Unknown(unknown)]
    }

    fn on_failure(&mut self, error: &LabelScaleError, now: Duration) {
        self.retry_at = Some(now + RETRY.delay(self.failures));
        self.failures = self.failures.saturating_add(1);
        self.failure = Some(error.to_string());
        if matches!(error, LabelScaleError::Offline { .. } | LabelScaleError::NoAnswer) {
            self.last_contact = None;
            self.missed_contacts = self.missed_contacts.saturating_add(1);
        }
    }
}

/// For an optional step, only a lost connection counts as a failure.
fn lost_line(outcome: StepOutcome) -> Option<LabelScaleError> {
    match outcome {
        StepOutcome::Failed(error @ (LabelScaleError::Offline { .. } | LabelScaleError::NoAnswer)) => Some(error),
        _ => None,
    }
}

/// Describe the first field that differs.
fn difference(expected: &ScaleItem, found: Option<&ScaleItem>) -> String {
    let plu = expected.plu;
    let Some(found) = found else { return format!("PLU {plu}: it is not there") };
    let fields = [
        ("name", expected.name.clone(), found.name.clone()),
        ("price", expected.price.to_string(), found.price.to_string()),
        ("code", expected.code.to_string(), found.code.to_string()),
        ("tare", expected.tare.to_string(), found.tare.to_string()),
        ("shelf life", expected.shelf_life_days.to_string(), found.shelf_life_days.to_string()),
        ("text", expected.text.clone(), found.text.clone()),
    ];
    match fields.into_iter().find(|(_, expected, found)| expected != found) {
        Some((field, expected, found)) => format!("PLU {plu}: {field} {found}, should be {expected}"),
        None => format!("PLU {plu}: {found:?}, should be {expected:?}"),
    }
}
