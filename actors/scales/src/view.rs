//! The status of each scale for the pages, updated by its keeper.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Serialize;
use tokio::sync::watch;

use crate::reconciler::POLL_INTERVAL;

/// A scale counts as silent after three missed status requests.
const SILENT_MS: i64 = 3 * POLL_INTERVAL.as_secs().cast_signed() * 1_000;

/// What a scale is doing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ScalePhase {
    /// No contact since the start.
    #[default]
    Waiting,
    /// Its department has no plan.
    NoPlan,
    /// No planned item fits, so it keeps its current goods.
    Held,
    Writing,
    /// Everything is there; it is being read back.
    Checking,
    Equal,
    /// It was emptied on purpose.
    Paused,
    /// See [`ScaleView::failure`].
    Failing,
    /// The store has changes that were not passed on to it.
    Outdated,
    /// Nobody is watching it.
    Unknown,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ScaleView {
    pub department: String,
    /// The display name of its protocol.
    pub title: &'static str,
    pub address: String,
    pub model: String,
    pub phase: ScalePhase,
    /// Articles that should be on it.
    pub wanted: usize,
    /// Articles that wait to be written or removed.
    pub waiting: usize,
    /// Articles that are still to be read back.
    pub reading: usize,
    /// Items of its department that cannot be on it.
    pub left_out: usize,
    /// Articles that it refused.
    pub set_aside: usize,
    /// The last catalogue version that it has in full; 0 if none.
    pub version: u64,
    /// It may hold articles, so it may be selling.
    pub sells: bool,
    /// The current error.
    pub failure: Option<String>,
    /// The most recent error, and its time.
    pub last_failure: Option<String>,
    pub failed_ms: Option<i64>,
    /// What differed when it was last checked.
    pub differences: Vec<String>,
    pub heard_ms: Option<i64>,
    pub checked_ms: Option<i64>,
    /// Articles written since the start of its keeper.
    pub written: u64,
}

impl ScaleView {
    /// The view, corrected for what its keeper cannot know: that the keeper itself or the planner has fallen behind.
    /// `planned` is the store's catalogue version, or `None` if the planner has changes left to read.
    pub fn checked(&self, planned: Option<u64>, now_ms: i64) -> ScaleView {
        let is_silent = self.heard_ms.is_some_and(|heard_ms| now_ms - heard_ms > SILENT_MS);
        let is_behind = planned.is_none_or(|version| self.version < version && self.set_aside == 0);
        let phase = match self.phase {
            ScalePhase::Equal | ScalePhase::Checking | ScalePhase::Writing if is_silent => ScalePhase::Unknown,
            ScalePhase::Equal | ScalePhase::Checking if is_behind => ScalePhase::Outdated,
            phase => phase,
        };
        ScaleView { phase, ..self.clone() }
    }
}

/// The views of all scales, by name. Clones share the same state.
#[derive(Clone, Debug, Default)]
pub struct ScaleBoard {
    views: watch::Sender<Arc<BTreeMap<String, ScaleView>>>,
}

impl ScaleBoard {
    pub fn watch(&self) -> watch::Receiver<Arc<BTreeMap<String, ScaleView>>> {
        self.views.subscribe()
    }

    pub fn now(&self) -> Arc<BTreeMap<String, ScaleView>> {
        self.views.borrow().clone()
    }

    pub(crate) fn remove(&self, scale: &str) {
        self.views.send_if_modified(|views| Arc::make_mut(views).remove(scale).is_some());
    }

    pub fn put(&self, scale: &str, view: ScaleView) {
        self.views.send_if_modified(|views| {
            if views.get(scale) == Some(&view) {
                return false;
            }
            Arc::make_mut(views).insert(scale.to_owned(), view);
            true
        });
    }
}
