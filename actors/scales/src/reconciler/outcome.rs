//! How a step went, and what follows from it.

use std::time::Duration;

use devices::label_scale::{LabelScaleError, LabelScaleStatus, PartialFailure, ScaleItem};

use super::{
    ASIDE_FOR, ContentsChange, DIFFERENCES_MAX, DOUBTS_MAX, PROBES, REFUSALS_MAX, RETRY, Reconciler, SetAside, SyncStep,
};
use crate::plan::{ArticleDigest, digest};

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
    /// In request order; `kept` is the expected value.
    Read(Vec<ReadBackResult>),
    Failed(LabelScaleError),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadBackResult {
    pub kept: ScaleItem,
    pub found: Option<ScaleItem>,
}

impl Reconciler {
    /// The notes to persist after a step.
    pub fn after(&mut self, step: &SyncStep, outcome: StepOutcome, now: Duration) -> Vec<ContentsChange> {
        let (notes, failure) = match (step, outcome) {
            (_, StepOutcome::Greeted { status, clock_is_off }) => return self.greeted(&status, clock_is_off, now),
            // A scale whose clock cannot be set still sells.
            (SyncStep::SetTime, outcome) => {
                self.clock_is_off = false;
                (Vec::new(), lost_line(outcome))
            }
            // A scale that cannot be cleared is overwritten instead.
            (SyncStep::Clear, StepOutcome::Done | StepOutcome::Failed(LabelScaleError::NotSupported)) => {
                self.to_read.clear();
                self.set_aside.clear();
                (vec![ContentsChange::Emptied], None)
            }
            (SyncStep::Erase(plus), StepOutcome::Done) => (vec![ContentsChange::Gone(plus.clone())], None),
            (SyncStep::Erase(plus), StepOutcome::Halted { halted, .. }) => {
                (vec![ContentsChange::Gone(plus[..halted.done.min(plus.len())].to_vec())], Some(halted.cause))
            }
            (SyncStep::Write(items), StepOutcome::Done) => (self.written(items), None),
            (SyncStep::Write(items), StepOutcome::Halted { halted, batch_items }) => {
                self.halted(items, halted, batch_items, now)
            }
            (SyncStep::Keys(keys), StepOutcome::Done) => (vec![ContentsChange::Keys(digest(keys))], None),
            // Keys are a convenience: a scale that does not take them still sells.
            (
                SyncStep::Keys(keys),
                StepOutcome::Failed(error @ (LabelScaleError::NotSupported | LabelScaleError::Refused { .. })),
            ) => {
                self.differs(format!("keys: {error}"));
                (vec![ContentsChange::Keys(digest(keys))], None)
            }
            (SyncStep::ReadBack(_), StepOutcome::Read(found)) => (self.compared(found, now), None),
            (_, StepOutcome::Failed(error)) => (Vec::new(), Some(error)),
            (_, _) => (Vec::new(), None),
        };
        match failure {
            Some(LabelScaleError::GoodsLost) => return [notes, vec![ContentsChange::Strange]].concat(),
            Some(error) => self.failed(&error, now),
            None => {
                self.failures = 0;
                self.retry_at = None;
                self.failure = None;
                self.greeted = self.greeted.map(|_| now);
            }
        }
        notes
    }

    /// The scale answered. That alone does not clear a failure: the failed step still has to succeed.
    fn greeted(&mut self, status: &LabelScaleStatus, clock_is_off: bool, now: Duration) -> Vec<ContentsChange> {
        let is_met_again = self.greeted.replace(now).is_none();
        self.clock_is_off |= clock_is_off;
        let known = &self.known;
        let certain = || known.items.iter().filter(|(_, digest)| digest.is_some()).map(|(plu, _)| *plu);
        match status.items {
            // It was emptied or swapped. Clear it, because its contents are not ours.
            Some(count) if known.begun && (count < certain().count() || count > known.items.len()) => {
                return vec![ContentsChange::Strange];
            }
            _ => {}
        }
        if is_met_again && self.reads_back {
            let step = (certain().count() / PROBES).max(1);
            let probes: Vec<u32> = certain().step_by(step).take(PROBES).collect();
            self.to_read.extend(probes);
        }
        Vec::new()
    }

    fn differs(&mut self, difference: String) {
        if self.differences.len() < DIFFERENCES_MAX {
            self.differences.push(difference);
        }
    }

    fn written(&mut self, items: &[ScaleItem]) -> Vec<ContentsChange> {
        self.careful = self.careful.saturating_sub(items.len());
        self.refusals_in_row = 0;
        if self.reads_back {
            self.to_read.extend(items.iter().map(|item| item.plu));
        }
        vec![ContentsChange::There(
            items.iter().filter_map(|item| Some((item.plu, self.digest_of(item.plu)?))).collect(),
        )]
    }

    fn halted(
        &mut self,
        items: &[ScaleItem],
        halted: PartialFailure,
        batch_items: usize,
        now: Duration,
    ) -> (Vec<ContentsChange>, Option<LabelScaleError>) {
        let done = halted.done.min(items.len());
        let notes = if done > 0 { self.written(&items[..done]) } else { Vec::new() };
        let left = &items[done..];
        let Some(first) = left.first() else { return (notes, None) };
        let culprit = match &halted.cause {
            LabelScaleError::Unfit { plu, .. } => left.iter().find(|item| item.plu == *plu),
            _ => (batch_items == 1 || left.len() == 1).then_some(first),
        };
        match (&halted.cause, culprit) {
            (
                LabelScaleError::Refused { .. } | LabelScaleError::Unfit { .. } | LabelScaleError::MemoryFull,
                Some(item),
            ) => {
                self.refusals_in_row += u32::from(!matches!(halted.cause, LabelScaleError::MemoryFull));
                if self.refusals_in_row > REFUSALS_MAX {
                    self.set_aside.clear();
                    return (notes, Some(halted.cause));
                }
                self.refused(item, halted.cause.to_string(), now);
                (notes, None)
            }
            (LabelScaleError::Refused { .. } | LabelScaleError::MemoryFull, None) => {
                self.careful = left.len().min(batch_items);
                (notes, None)
            }
            _ => {
                self.behind = first.plu.saturating_add(1);
                (notes, Some(halted.cause))
            }
        }
    }

    /// The digest of the desired article at this PLU.
    fn digest_of(&self, plu: u32) -> Option<ArticleDigest> {
        self.wanted.as_ref().and_then(|wanted| wanted.items.get(&plu)).map(|article| article.digest)
    }

    fn refused(&mut self, item: &ScaleItem, why: String, now: Duration) {
        self.careful = self.careful.saturating_sub(1);
        if let Some(digest) = self.digest_of(item.plu) {
            self.set_aside.insert(item.plu, SetAside { digest, why, until: now + ASIDE_FOR });
        }
    }

    fn compared(&mut self, read: Vec<ReadBackResult>, now: Duration) -> Vec<ContentsChange> {
        let mut unknown = Vec::new();
        for ReadBackResult { kept, found } in read {
            self.to_read.remove(&kept.plu);
            if found.as_ref() == Some(&kept) {
                self.doubts.remove(&kept.plu);
                continue;
            }
            let difference = difference(&kept, found.as_ref());
            let doubts = self.doubts.entry(kept.plu).or_insert(0);
            *doubts += 1;
            if *doubts >= DOUBTS_MAX {
                let why = format!("it reads back differently each time: {difference}");
                self.refused(&kept, why, now);
            }
            unknown.push(kept.plu);
            self.differs(difference);
        }
        if unknown.is_empty() {
            return Vec::new();
        }
        // If one article differs, others may too: the device may have been swapped or edited by hand.
        self.to_read.extend(self.known.items.keys());
        vec![ContentsChange::Unknown(unknown)]
    }

    fn failed(&mut self, error: &LabelScaleError, now: Duration) {
        self.retry_at = Some(now + RETRY.delay(self.failures));
        self.failures = self.failures.saturating_add(1);
        self.failure = Some(error.to_string());
        if matches!(error, LabelScaleError::Offline { .. } | LabelScaleError::NoAnswer) {
            self.greeted = None;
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
fn difference(kept: &ScaleItem, found: Option<&ScaleItem>) -> String {
    let plu = kept.plu;
    let Some(found) = found else { return format!("PLU {plu}: it is not there") };
    let fields = [
        ("name", kept.name.clone(), found.name.clone()),
        ("price", kept.price.to_string(), found.price.to_string()),
        ("code", kept.code.to_string(), found.code.to_string()),
        ("tare", kept.tare.to_string(), found.tare.to_string()),
        ("shelf life", kept.shelf_life_days.to_string(), found.shelf_life_days.to_string()),
        ("text", kept.text.clone(), found.text.clone()),
    ];
    match fields.into_iter().find(|(_, kept, found)| kept != found) {
        Some((field, kept, found)) => format!("PLU {plu}: {field} {found}, should be {kept}"),
        None => format!("PLU {plu}: {found:?}, should be {kept:?}"),
    }
}
