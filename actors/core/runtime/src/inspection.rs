//! The counters and the snapshots through which operators and tests inspect the actors of a node.

use std::sync::Arc;
use std::time::Duration;

use serde::Serialize;

use crate::spec::ChildPolicy;
use crate::stats::{ActorStats, ActorStatus, Rates};

/// A child and its counters, readable without asking anybody.
#[derive(Clone, Debug)]
pub struct ChildCounters {
    pub path: String,
    pub kind: &'static str,
    pub policy: ChildPolicy,
    pub stats: Arc<ActorStats>,
}

#[derive(Clone, Debug, Serialize)]
pub struct NodeView {
    pub name: String,
    pub degraded: bool,
    pub children: Vec<ChildView>,
}

#[derive(Clone, Debug, Serialize)]
pub struct ChildView {
    pub path: String,
    pub kind: &'static str,
    pub group: String,
    pub status: ActorStatus,
    pub generation: u64,
    pub restarts: u64,
    pub mailbox_depth: usize,
    pub mailbox_capacity: usize,
    pub oldest_age_ms: u64,
    pub accepted: u64,
    pub handled: u64,
    pub refused: u64,
    #[serde(flatten)]
    pub rates: Rates,
    pub busy_ms: u64,
    pub panics: u64,
    pub last_panic: Option<String>,
    pub last_failure: Option<String>,
    pub state: Option<serde_json::Value>,
}

impl ChildView {
    pub(crate) fn of(child: &ChildCounters, group: &str) -> ChildView {
        let counts = child.stats.counts();
        ChildView {
            path: child.path.clone(),
            kind: child.kind,
            group: group.to_owned(),
            status: counts.status(),
            generation: counts.generation,
            restarts: counts.restarts,
            mailbox_depth: counts.depth(),
            mailbox_capacity: child.policy.mailbox.capacity,
            oldest_age_ms: whole_ms(counts.oldest_age()),
            accepted: counts.accepted,
            handled: counts.handled,
            refused: counts.refused,
            rates: counts.rates(),
            busy_ms: whole_ms(counts.busy_for()),
            panics: counts.panics,
            last_panic: counts.last_panic.clone(),
            last_failure: counts.last_failure.clone(),
            state: None,
        }
    }
}

fn whole_ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
