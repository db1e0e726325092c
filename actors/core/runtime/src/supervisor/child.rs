//! What a supervisor keeps about a child and a group.

use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use actix::prelude::Addr;
use futures_util::future::{BoxFuture, FutureExt};
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::actor_cell::{ActorCell, Observe};
use crate::erased::InstanceFactory;
use crate::node::ChildCounters;
use crate::slot::ActorSlot;
use crate::spec::{Backoff, Intensity, Strategy};
use crate::stats::ActorStatus;
use crate::supervisor::Supervisor;

/// A child that cannot say how it is within this time is shown as it was last seen.
const OBSERVE_DEADLINE: Duration = Duration::from_millis(300);

pub(crate) struct Child {
    pub(crate) slot: Arc<ActorSlot>,
    pub(crate) factory: Rc<InstanceFactory>,
}

impl Child {
    pub(crate) fn launch(&self, supervisor: Addr<Supervisor>) {
        ActorCell::launch(self.slot.clone(), self.factory.clone(), supervisor);
    }

    pub(crate) fn at_rest(&self) -> BoxFuture<'static, ()> {
        let mut at_rest = self.slot.at_rest.subscribe();
        async move {
            at_rest.wait_for(|rests| *rests).await.ok();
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

/// What the supervisor last heard of a child, or told it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChildPhase {
    Down,
    Starting,
    Up,
}

pub(crate) struct ChildEntry {
    pub(crate) child: Rc<Child>,
    pub(crate) about: ChildCounters,
    pub(crate) group: usize,
    pub(crate) heard: ChildPhase,
    /// An operator wants it stopped.
    pub(crate) held: bool,
    /// It failed and is not to be started again.
    pub(crate) finished: bool,
    /// Number of the last permission to start.
    pub(crate) start: u64,
    /// Number of the last planned start; an older plan is void.
    pub(crate) plan: u64,
    pub(crate) failures_in_a_row: u32,
    pub(crate) up_since: Option<Instant>,
    pub(crate) restarted_at: VecDeque<Instant>,
    pub(crate) first_answers: Vec<oneshot::Sender<()>>,
    pub(crate) last_shown: ActorStatus,
}

impl ChildEntry {
    pub(crate) fn new(child: Rc<Child>, about: ChildCounters, group: usize) -> ChildEntry {
        ChildEntry {
            child,
            about,
            group,
            heard: ChildPhase::Down,
            held: false,
            finished: false,
            start: 0,
            plan: 0,
            failures_in_a_row: 0,
            up_since: None,
            restarted_at: VecDeque::new(),
            first_answers: Vec::new(),
            last_shown: ActorStatus::Waiting,
        }
    }

    pub(crate) fn answer_first(&mut self) {
        for answer in self.first_answers.drain(..) {
            answer.send(()).ok();
        }
    }

    pub(crate) fn is_to_live(&self) -> bool {
        !self.held && !self.finished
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

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GroupState {
    Running,
    Restarting,
    Failed,
}

/// Count one more restart; true if there were more than allowed in the time allowed.
pub(crate) fn too_many(restarted_at: &mut VecDeque<Instant>, intensity: Intensity) -> bool {
    let now = Instant::now();
    restarted_at.push_back(now);
    while restarted_at.front().is_some_and(|at| now.duration_since(*at) > intensity.within) {
        restarted_at.pop_front();
    }
    restarted_at.len() > usize::try_from(intensity.restarts_max).unwrap_or(usize::MAX)
}
