//! The counters of a child. They are readable from any thread while the child is busy, stuck or gone.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use arc_swap::ArcSwapOption;
use serde::Serialize;
use tokio::time::Instant;

use crate::tap::Tap;

/// A handler that runs longer than this is shown as busy, then as stuck.
pub const BUSY_AFTER: Duration = Duration::from_secs(5);
pub const STUCK_AFTER: Duration = Duration::from_secs(30);
/// Rates are over the last minute, sampled this often.
pub(crate) const SAMPLE_INTERVAL: Duration = Duration::from_secs(5);
const SAMPLES_MAX: usize = 13;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
pub enum ActorStatus {
    /// Its turn to start has not come.
    #[default]
    Waiting,
    Starting,
    Running,
    Busy,
    Stuck,
    Paused,
    Restarting,
    Stopped,
    Failed,
}

impl ActorStatus {
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// True if a message sent now is going to be handled without a restart in between.
    pub fn takes_messages(self) -> bool {
        matches!(
            self,
            ActorStatus::Starting | ActorStatus::Running | ActorStatus::Busy | ActorStatus::Stuck | ActorStatus::Paused
        )
    }

    /// True if a message sent now waits in the mailbox, however long it takes.
    pub(crate) fn keeps_messages(self) -> bool {
        !matches!(self, ActorStatus::Stopped | ActorStatus::Failed)
    }
}

/// Messages per second over the last minute.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct Rates {
    pub accepted_per_s: f64,
    pub handled_per_s: f64,
}

#[derive(Clone, Copy, Debug)]
struct Sample {
    at: Instant,
    accepted: u64,
    handled: u64,
}

/// The statistics of one child cover all its generations.
#[derive(Debug, Default)]
pub struct ActorStats {
    counts: Mutex<ActorCounts>,
    /// A request for the state is pending: a child that does not answer is not asked again.
    pub(crate) being_observed: AtomicBool,
    /// Its messages are shown here while somebody watches them.
    pub(crate) tap: ArcSwapOption<Tap>,
}

#[derive(Debug, Default)]
pub(crate) struct ActorCounts {
    status: ActorStatus,
    pub(crate) generation: u64,
    pub(crate) restarts: u64,
    pub(crate) accepted: u64,
    pub(crate) handled: u64,
    pub(crate) refused: u64,
    pub(crate) panics: u64,
    pub(crate) last_panic: Option<String>,
    /// Why it last went down: a panic, or what kept it from starting.
    pub(crate) last_failure: Option<String>,
    pub(crate) last_state: Option<serde_json::Value>,
    /// Arrival times of the queued messages, without the current one.
    waiting: VecDeque<Instant>,
    busy_since: Option<Instant>,
    samples: VecDeque<Sample>,
}

impl ActorCounts {
    pub(crate) fn status(&self) -> ActorStatus {
        match (self.status, self.busy_for()) {
            (ActorStatus::Running, busy) if busy > STUCK_AFTER => ActorStatus::Stuck,
            (ActorStatus::Running, busy) if busy > BUSY_AFTER => ActorStatus::Busy,
            (status, _) => status,
        }
    }

    /// How long the current message has been worked on.
    pub(crate) fn busy_for(&self) -> Duration {
        self.busy_since.map(|at| at.elapsed()).unwrap_or_default()
    }

    /// Messages that wait, not counting the current one.
    pub(crate) fn depth(&self) -> usize {
        self.waiting.len()
    }

    /// How long the oldest message has waited.
    pub(crate) fn oldest_age(&self) -> Duration {
        self.waiting.front().map(Instant::elapsed).unwrap_or_default()
    }

    pub(crate) fn rates(&self) -> Rates {
        let Some(oldest) = self.samples.front() else { return Rates::default() };
        let seconds = oldest.at.elapsed().as_secs_f64();
        let per_second =
            |now: u64, then: u64| if seconds > 0.0 { now.saturating_sub(then) as f64 / seconds } else { 0.0 };
        Rates {
            accepted_per_s: per_second(self.accepted, oldest.accepted),
            handled_per_s: per_second(self.handled, oldest.handled),
        }
    }
}

impl ActorStats {
    pub(crate) fn counts(&self) -> MutexGuard<'_, ActorCounts> {
        // The counts are consistent at every step: a panic elsewhere does not corrupt them.
        self.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn status(&self) -> ActorStatus {
        self.counts().status()
    }

    pub fn generation(&self) -> u64 {
        self.counts().generation
    }

    pub fn restarts(&self) -> u64 {
        self.counts().restarts
    }

    pub fn panics(&self) -> u64 {
        self.counts().panics
    }

    pub fn last_panic(&self) -> Option<String> {
        self.counts().last_panic.clone()
    }

    pub(crate) fn set_status(&self, status: ActorStatus) {
        self.counts().status = status;
    }

    pub(crate) fn sample(&self) {
        let mut counts = self.counts();
        if counts.samples.len() == SAMPLES_MAX {
            counts.samples.pop_front();
        }
        let sample = Sample { at: Instant::now(), accepted: counts.accepted, handled: counts.handled };
        counts.samples.push_back(sample);
    }

    /// Count one more message in, if there is room.
    pub(crate) fn reserve(&self, capacity: usize) -> bool {
        let mut counts = self.counts();
        let has_room = counts.waiting.len() < capacity;
        if has_room {
            counts.waiting.push_back(Instant::now());
            counts.accepted += 1;
        }
        has_room
    }

    pub(crate) fn message_taken(&self) {
        let mut counts = self.counts();
        counts.waiting.pop_front();
        counts.busy_since = Some(Instant::now());
    }

    /// Returns when the message was begun.
    pub(crate) fn message_done(&self) -> Option<Instant> {
        let mut counts = self.counts();
        counts.handled += 1;
        counts.busy_since.take()
    }

    pub(crate) fn panicked(&self, text: String) {
        let mut counts = self.counts();
        counts.panics += 1;
        counts.last_failure = Some(text.clone());
        counts.last_panic = Some(text);
    }

    /// The mailbox was lost with its cell: what waited in it is counted as refused.
    pub(crate) fn mailbox_lost(&self) -> usize {
        let mut counts = self.counts();
        let lost = std::mem::take(&mut counts.waiting).len();
        counts.refused += lost as u64;
        counts.busy_since = None;
        self.being_observed.store(false, Ordering::Release);
        lost
    }
}
