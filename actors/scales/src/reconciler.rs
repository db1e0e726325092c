//! A pure state machine that decides the next step for one scale, from its desired and its confirmed contents.
//!
//! It proposes one step at a time, takes the outcome, and returns changes to persist. [`ScaleContents`] is the
//! persisted state; everything else may be lost in a crash and is rediscovered.

mod known;
mod outcome;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use devices::label_scale::{ScaleCapabilities, ScaleItem};
use runtime::spec::Backoff;

pub use known::{ContentsChange, ScaleContents};
pub use outcome::{ReadBackResult, StepOutcome};

use crate::plan::{ArticleDigest, ScalePlan, digest};

/// How often a scale is asked for its state while there is nothing to do.
pub const POLL_INTERVAL: Duration = Duration::from_secs(60);
/// Back-off for a scale that cannot be reached.
const RETRY: Backoff =
    Backoff { min: Duration::from_secs(1), max: Duration::from_secs(60), factor: 2, jitter_percent: 20 };
/// A scale is checked once a day, article by article.
const CHECK_EVERY_MS: i64 = 24 * 3600 * 1000;
/// An article that reads back differently this many times is set aside: writing it again will not help.
const MISMATCHES_MAX: u8 = 3;
/// After this many refusals in a row we assume that the scale refuses everything, for example because of a wrong
/// password.
const REFUSALS_MAX: u32 = 5;
/// A refused article is retried after this long, in case memory has been freed.
const SET_ASIDE_FOR: Duration = Duration::from_secs(15 * 60);
/// How many articles are read back after reconnecting, in case the device was swapped.
const PROBES: usize = 3;
/// How many differences are kept for display.
const DIFFERENCES_MAX: usize = 50;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SyncStep {
    /// Ask for its state.
    Greet,
    SetTime,
    /// Remove everything.
    Clear,
    Erase(Vec<u32>),
    Write(Vec<ScaleItem>),
    Keys(Vec<(u16, u32)>),
    /// Compare these with what was written.
    ReadBack(Vec<ScaleItem>),
    /// Do nothing for this long.
    Rest(Duration),
}

/// An article that the scale refused.
#[derive(Clone, Debug, PartialEq, Eq)]
struct SetAside {
    digest: ArticleDigest,
    why: String,
    until: Duration,
}

#[derive(Debug, Default)]
pub struct Reconciler {
    known: ScaleContents,
    wanted: Option<Arc<ScalePlan>>,
    set_aside: BTreeMap<u32, SetAside>,
    /// These articles are to be compared with what the scale has.
    to_read: BTreeSet<u32>,
    mismatches: BTreeMap<u32, u8>,
    /// What differed when it was last read back, as "PLU 12: price 10.00, should be 12.00".
    differences: Vec<String>,
    /// The time of the last contact; `None` if the connection has been lost since.
    last_contact: Option<Duration>,
    /// How often it has not answered since the last contact.
    missed_contacts: u32,
    clock_is_off: bool,
    failures: u32,
    retry_at: Option<Duration>,
    failure: Option<String>,
    /// This many articles are sent one by one, because one of them was refused in a batch.
    single_writes_left: usize,
    refusals_in_row: u32,
    /// Writing continues after this number, so that one article that fails does not hold up the others.
    resume_from: u32,
    reads_back: bool,
}

impl Reconciler {
    pub fn new(known: ScaleContents) -> Reconciler {
        Reconciler { known, ..Reconciler::default() }
    }

    /// Set the desired contents. `None` leaves the scale as it is.
    pub fn want(&mut self, wanted: Option<Arc<ScalePlan>>, abilities: &ScaleCapabilities) {
        self.reads_back = abilities.read_back;
        self.set_aside.retain(|plu, aside| {
            let article = wanted.as_ref().and_then(|wanted| wanted.items.get(plu));
            article.is_some_and(|article| article.digest == aside.digest)
        });
        self.wanted = wanted;
    }

    /// The next step, with at most `articles_max` articles. `now` is time since startup; `clock_ms` is the shop's
    /// clock.
    pub fn next(&mut self, articles_max: usize, now: Duration, clock_ms: i64) -> SyncStep {
        if let Some(at) = self.retry_at.filter(|at| *at > now) {
            return SyncStep::Rest(at - now);
        }
        let Some(last_contact) = self.last_contact.filter(|last_contact| now < *last_contact + POLL_INTERVAL) else {
            return SyncStep::Greet;
        };
        self.set_aside.retain(|_, aside| aside.until > now);

        let until_poll = last_contact + POLL_INTERVAL - now;
        if !self.known.begun && (self.known.paused || self.wanted.is_some()) && !self.is_held() {
            return SyncStep::Clear;
        }
        let wanted = match &self.wanted {
            Some(wanted) if self.known.begun && !self.known.paused => wanted,
            _ => {
                self.clear_failure();
                return if self.clock_is_off { SyncStep::SetTime } else { SyncStep::Rest(until_poll) };
            }
        };
        if let Some(step) = self.pending_work(wanted, articles_max.max(1)) {
            return step;
        }

        self.to_read.clear();
        self.clear_failure();
        SyncStep::Rest(until_poll.min(self.until_check(clock_ms)))
    }

    /// Returns the most urgent step that is left to do, with at most `articles_max` articles.
    fn pending_work(&self, wanted: &ScalePlan, articles_max: usize) -> Option<SyncStep> {
        let surplus: Vec<u32> =
            if self.is_held() { Vec::new() } else { self.surplus(wanted).take(articles_max).collect() };
        let write_max = if self.single_writes_left > 0 { 1 } else { articles_max };
        let write: Vec<ScaleItem> = self.missing(wanted).take(write_max).cloned().collect();
        // New prices come before removing what is no longer sold, unless there is no room for them.
        let is_full = self.known.items.len() + write.len() > wanted.items_max;
        if !surplus.is_empty() && (write.is_empty() || is_full) {
            return Some(SyncStep::Erase(surplus));
        }
        if !write.is_empty() {
            return Some(SyncStep::Write(write));
        }

        let are_keys_current = match self.known.keys {
            Some(known) => known == digest(&wanted.hot_keys),
            None => wanted.hot_keys.is_empty(),
        };
        if !are_keys_current {
            return Some(SyncStep::Keys(wanted.hot_keys.clone()));
        }
        if self.clock_is_off {
            return Some(SyncStep::SetTime);
        }

        let read: Vec<ScaleItem> = self
            .to_read
            .iter()
            .filter_map(|plu| Some(wanted.items.get(plu)?.item.clone()))
            .filter(|item| self.known.items.contains_key(&item.plu))
            .take(articles_max)
            .collect();
        if read.is_empty() { None } else { Some(SyncStep::ReadBack(read)) }
    }

    /// Returns the time until the daily check, but at least a second.
    fn until_check(&self, clock_ms: i64) -> Duration {
        let left_ms = self.known.checked_ms.map_or(0, |at| (at + CHECK_EVERY_MS - clock_ms).clamp(0, CHECK_EVERY_MS));
        Duration::from_millis(left_ms.unsigned_abs()).max(Duration::from_secs(1))
    }

    /// No planned item fits. That points to a mistake in the plan or the barcode rules, so the scale is not emptied.
    pub fn is_held(&self) -> bool {
        self.wanted.as_ref().is_some_and(|wanted| wanted.items.is_empty() && !wanted.left_out.is_empty())
            && !self.known.paused
    }

    fn clear_failure(&mut self) {
        self.failures = 0;
        self.failure = None;
    }

    /// Unconfirmed articles that are not set aside, in PLU order, starting after the last failure.
    fn missing<'a>(&'a self, wanted: &'a ScalePlan) -> impl Iterator<Item = &'a ScaleItem> {
        let after = wanted.items.range(self.resume_from..);
        let before = wanted.items.range(..self.resume_from);
        after.chain(before).filter_map(|(plu, article)| {
            let is_there = self.known.items.get(plu) == Some(&Some(article.digest));
            (!is_there && !self.set_aside.contains_key(plu)).then_some(&article.item)
        })
    }

    /// PLUs to erase: those no longer wanted, and refused ones that may still have an old price.
    fn surplus(&self, wanted: &ScalePlan) -> impl Iterator<Item = u32> {
        let is_wanted = |plu: &u32| wanted.items.contains_key(plu) && !self.set_aside.contains_key(plu);
        self.known.items.keys().copied().filter(move |plu| !is_wanted(plu))
    }

    /// Returns the changes to persist before a step (SC-1). All pending articles are recorded at once, so that a
    /// long upload costs one change instead of one per batch.
    pub fn before(&self, step: &SyncStep) -> Vec<ContentsChange> {
        let pending: Vec<u32> = match (step, &self.wanted) {
            (SyncStep::Write(_), Some(wanted)) => self.missing(wanted).map(|item| item.plu).collect(),
            (SyncStep::Erase(_), Some(wanted)) => self.surplus(wanted).collect(),
            _ => Vec::new(),
        };
        let unrecorded: Vec<u32> = pending.into_iter().filter(|plu| self.known.items.get(plu) != Some(&None)).collect();
        if unrecorded.is_empty() { Vec::new() } else { vec![ContentsChange::Unknown(unrecorded)] }
    }

    /// Apply a change after it has been persisted.
    pub fn apply(&mut self, change: &ContentsChange) {
        self.known.apply(change);
    }

    /// Start the daily check of an up-to-date scale, and return the changes to persist. A freshly loaded scale was just
    /// read back, so it counts as checked.
    pub fn check_if_due(&mut self, clock_ms: i64) -> Vec<ContentsChange> {
        if !self.is_equal() || self.last_contact.is_none() || self.reading() > 0 {
            return Vec::new();
        }
        match self.known.checked_ms {
            None => vec![ContentsChange::Checked(clock_ms)],
            // A clock that was once ahead must not stop the checks for good.
            Some(at) if clock_ms >= at + CHECK_EVERY_MS || clock_ms < at => self.check(clock_ms),
            Some(_) => Vec::new(),
        }
    }

    /// Check the whole scale: read every article back, or rewrite them all if the scale cannot be read.
    pub fn check(&mut self, clock_ms: i64) -> Vec<ContentsChange> {
        self.differences.clear();
        self.mismatches.clear();
        self.set_aside.clear();
        // Refresh the driver's cache, and set the clock in case it cannot be read.
        self.last_contact = None;
        self.clock_is_off = true;
        let mut changes = vec![ContentsChange::Checked(clock_ms)];
        if self.reads_back {
            self.to_read = self.known.items.keys().copied().collect();
        } else {
            changes.extend(self.write_all());
        }
        changes
    }

    /// Write everything again.
    pub fn write_all(&mut self) -> Vec<ContentsChange> {
        self.set_aside.clear();
        self.try_again();
        let known: Vec<u32> = self.known.items.keys().copied().collect();
        vec![ContentsChange::Unknown(known)]
    }

    /// Remove everything, and leave the scale empty until it is loaded again.
    pub fn clear(&mut self) -> Vec<ContentsChange> {
        self.try_again();
        vec![ContentsChange::AllUnknown, ContentsChange::Paused(true)]
    }

    /// Resume loading at once.
    pub fn load(&mut self) -> Vec<ContentsChange> {
        self.set_aside.clear();
        self.try_again();
        vec![ContentsChange::Paused(false)]
    }

    pub fn set_time(&mut self) {
        self.clock_is_off = true;
        self.try_again();
    }

    fn try_again(&mut self) {
        self.retry_at = None;
        self.failures = 0;
        self.refusals_in_row = 0;
    }

    /// Whether the scale holds all desired articles that it accepts, and nothing else.
    pub fn is_equal(&self) -> bool {
        self.wanted.as_ref().is_some_and(|wanted| {
            self.known.begun
                && !self.known.paused
                && self.missing(wanted).next().is_none()
                && self.surplus(wanted).next().is_none()
        })
    }

    /// The driver must be replaced: do nothing until the new one has reached the scale.
    pub fn lose_contact(&mut self) {
        self.last_contact = None;
    }

    pub fn has_contact(&self) -> bool {
        self.last_contact.is_some()
    }

    pub fn contents(&self) -> &ScaleContents {
        &self.known
    }

    pub fn plan(&self) -> Option<&Arc<ScalePlan>> {
        self.wanted.as_ref()
    }

    /// How many articles are still to be written or erased.
    pub fn waiting(&self) -> usize {
        let Some(wanted) = &self.wanted else { return 0 };
        self.missing(wanted).count() + self.surplus(wanted).count()
    }

    pub fn reading(&self) -> usize {
        self.to_read.len()
    }

    pub fn failure(&self) -> Option<&str> {
        self.failure.as_deref()
    }

    pub fn differences(&self) -> &[String] {
        &self.differences
    }

    pub fn why_set_aside(&self, plu: u32) -> Option<&str> {
        self.set_aside.get(&plu).map(|aside| aside.why.as_str())
    }

    pub fn set_aside_count(&self) -> usize {
        self.set_aside.len()
    }
}
