//! A supervisor's records of its children and their groups.

use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{BoxFuture, FutureExt};
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::actor::Actor;
use crate::actor_cell::{ActorCell, Observe};
use crate::dead_letters::DeadLetters;
use crate::erased::{InstanceFactory, instance_factory};
use crate::inspection::ChildCounters;
use crate::lifecycle::{DesiredState, RunMode, SupervisorRecipients};
use crate::slot::ActorSlot;
use crate::spec::{Backoff, ChildSpec, Intensity, Strategy};
use crate::stats::ActorStatus;

/// A child that cannot say how it is within this time is shown as it was last seen.
const OBSERVE_DEADLINE: Duration = Duration::from_millis(300);

/// A group that failed is retried after this, then after twice as long, and given up after [`GROUP_RESTARTS_MAX`] in
/// ten minutes: that leaves a device time to come back, and tells the operator within two minutes.
const GROUP_BACKOFF: Backoff =
    Backoff { min: Duration::from_secs(5), max: Duration::from_secs(60), factor: 2, jitter_percent: 20 };
const GROUP_RESTARTS_MAX: u32 = 3;

pub(crate) struct Child {
    kind: &'static str,
    pub(crate) slot: Arc<ActorSlot>,
    pub(crate) factory: Rc<InstanceFactory>,
}

impl Child {
    pub(crate) fn new<A: Actor>(spec: ChildSpec<A>, dead_letters: DeadLetters) -> Child {
        let ChildSpec { path, kind, policy, factory } = spec;
        Child {
            kind,
            slot: Arc::new(ActorSlot::new(path, policy, dead_letters)),
            factory: instance_factory(factory).into(),
        }
    }

    /// Returns false if it did not stop within its timeout, and was cut off.
    pub(crate) async fn stop_for_good(&self, permit: u64) -> bool {
        let slot = &self.slot;
        slot.set_desired(DesiredState { mode: RunMode::Down(ActorStatus::Stopped), permit, drain: true });
        let is_in_time = tokio::time::timeout(slot.policy.shutdown_timeout, self.wait_until_stopped()).await.is_ok();
        if !is_in_time {
            tracing::warn!(actor = slot.path, "actor did not stop in time: cut off");
        }
        slot.set_desired(DesiredState { mode: RunMode::Gone, permit, drain: false });
        slot.abort(slot.stats.generation());
        is_in_time
    }

    pub(crate) fn launch(&self, supervisor: SupervisorRecipients) {
        ActorCell::launch(self.slot.clone(), self.factory.clone(), supervisor);
    }

    fn wait_until_stopped(&self) -> BoxFuture<'static, ()> {
        let mut is_stopped = self.slot.is_stopped.subscribe();
        async move {
            is_stopped.wait_for(|is_stopped| *is_stopped).await.ok();
        }
        .boxed()
    }

    pub(crate) fn observe(&self) -> BoxFuture<'static, Option<serde_json::Value>> {
        let stats = self.slot.stats.clone();
        let Some(address) = self.slot.address.load_full().filter(|_| self.slot.may_be_observed()) else {
            return std::future::ready(stats.counts().last_state.clone()).boxed();
        };
        let (answer, state) = oneshot::channel();
        address.do_send(Observe(answer));
        async move {
            match tokio::time::timeout(OBSERVE_DEADLINE, state).await {
                Ok(Ok(state)) => state,
                _ => stats.counts().last_state.clone(),
            }
        }
        .boxed()
    }
}

/// The phase follows the last report of a child, or the last order to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChildPhase {
    Down,
    Starting,
    Up,
}

pub(crate) struct ChildEntry {
    pub(crate) child: Rc<Child>,
    pub(crate) counters: ChildCounters,
    pub(crate) group: usize,
    pub(crate) phase: ChildPhase,
    pub(crate) is_stopped_by_operator: bool,
    /// It failed and is not to be started again.
    pub(crate) is_given_up: bool,
    /// Its place and its group are free for the next child that is added.
    pub(crate) is_removed: bool,
    /// This is the number of the last permission to start.
    pub(crate) permit: u64,
    /// This is the number of the last planned start; an older plan is void.
    pub(crate) plan: u64,
    pub(crate) failures_in_a_row: u32,
    pub(crate) up_since: Option<Instant>,
    pub(crate) restarted_at: VecDeque<Instant>,
    /// They wait until the child is up or has failed once.
    pub(crate) start_waiters: Vec<oneshot::Sender<()>>,
    pub(crate) sampled_status: ActorStatus,
}

impl ChildEntry {
    pub(crate) fn new(child: Child, group: usize) -> ChildEntry {
        let slot = &child.slot;
        let counters =
            ChildCounters { path: slot.path.clone(), kind: child.kind, policy: slot.policy, stats: slot.stats.clone() };
        ChildEntry {
            child: Rc::new(child),
            counters,
            group,
            phase: ChildPhase::Down,
            is_stopped_by_operator: false,
            is_given_up: false,
            is_removed: false,
            permit: 0,
            plan: 0,
            failures_in_a_row: 0,
            up_since: None,
            restarted_at: VecDeque::new(),
            start_waiters: Vec::new(),
            sampled_status: ActorStatus::Waiting,
        }
    }

    pub(crate) fn wake_start_waiters(&mut self) {
        for answer in self.start_waiters.drain(..) {
            answer.send(()).ok();
        }
    }

    pub(crate) fn should_run(&self) -> bool {
        !self.is_stopped_by_operator && !self.is_given_up && !self.is_removed
    }
}

pub(crate) struct ChildGroup {
    pub(crate) path: String,
    pub(crate) strategy: Strategy,
    pub(crate) backoff: Backoff,
    pub(crate) intensity: Intensity,
    pub(crate) restarted_at: VecDeque<Instant>,
    pub(crate) state: GroupState,
}

impl ChildGroup {
    pub(crate) fn new(path: String, strategy: Strategy) -> ChildGroup {
        let intensity = Intensity { restarts_max: GROUP_RESTARTS_MAX, within: Duration::from_secs(600) };
        ChildGroup {
            path,
            strategy,
            backoff: GROUP_BACKOFF,
            intensity,
            restarted_at: VecDeque::new(),
            state: GroupState::Running,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GroupState {
    Running,
    Restarting,
    Failed,
}

/// Counts one more restart. Returns whether there are now more than `intensity` allows.
pub(crate) fn restart_exceeds_limit(restarted_at: &mut VecDeque<Instant>, intensity: Intensity) -> bool {
    let now = Instant::now();
    restarted_at.push_back(now);
    while restarted_at.front().is_some_and(|at| now.duration_since(*at) > intensity.within) {
        restarted_at.pop_front();
    }
    restarted_at.len() > usize::try_from(intensity.restarts_max).unwrap_or(usize::MAX)
}
