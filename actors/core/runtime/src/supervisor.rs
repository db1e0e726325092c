//! Decides who is started, when, and what is given up. One supervisor per node; groups are the unit that fails
//! together.
//!
//! A child that fails is restarted after its back-off. Too many restarts within the allowed time fail the group: all of
//! it is stopped and restarted as a whole after the group's back-off. If that does not help either, the group is given
//! up: it shows as failed and the node as degraded until an operator starts it or, much later, it is retried
//! automatically, because a shop has nobody who would do it. Nothing else is stopped because of it, and the process
//! never exits by itself.

pub(crate) mod child;
mod membership;
pub(crate) mod requests;

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use actix::ActorContext;
use actix::fut::ActorFutureExt;
use actix::prelude::{AsyncContext, Context, Handler, ResponseActFuture, ResponseFuture, WrapFuture};
use arc_swap::ArcSwap;
use futures_util::future::join_all;
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::events::EventLog;
use crate::inspection::{ChildCounters, ChildView, NodeView};
use crate::lifecycle::{Control, DesiredState, Down, FailureCause, RunMode, SupervisorRecipients, Up};
use crate::spec::{Restart, Strategy};
use crate::stats::{ActorStatus, SAMPLE_INTERVAL};
use crate::supervisor::child::{ChildEntry, ChildGroup, ChildPhase, GroupState, restart_exceeds_limit};
use crate::supervisor::requests::{Give, Launch, Look, Ping, Shutdown};
pub use crate::supervisor::requests::{NoSuchActor, NoSuchOrder, SupervisorOrder};

/// A child that ran this long has recovered: its next failure starts from the shortest back-off.
const BACKOFF_RESET_AFTER: Duration = Duration::from_secs(60);
/// A group that was given up is retried after this: by then a disk may be cleaned up, or a cable plugged in again.
const GIVEN_UP_FOR: Duration = Duration::from_secs(300);

pub(crate) struct Supervisor {
    pub(crate) name: String,
    pub(crate) entries: Vec<ChildEntry>,
    pub(crate) groups: Vec<ChildGroup>,
    pub(crate) index_by_path: HashMap<String, usize>,
    /// The node reads this list without asking the supervisor.
    pub(crate) children: Arc<ArcSwap<Vec<ChildCounters>>>,
    pub(crate) degraded: Arc<AtomicBool>,
    pub(crate) events: EventLog,
    pub(crate) is_shutting_down: bool,
}

impl actix::Actor for Supervisor {
    type Context = Context<Supervisor>;

    /// Every mailbox exists before the first child starts, so that children may send to each other in any order.
    fn started(&mut self, context: &mut Context<Supervisor>) {
        for entry in &self.entries {
            entry.child.launch(recipients(context));
            entry.counters.stats.sample();
        }
        context.run_interval(SAMPLE_INTERVAL, |supervisor, _| supervisor.sample());
    }
}

impl Handler<Launch> for Supervisor {
    type Result = ResponseFuture<()>;

    fn handle(&mut self, Launch { index, plan }: Launch, context: &mut Context<Supervisor>) -> ResponseFuture<()> {
        let (waiter, answered) = oneshot::channel();
        let entry = &mut self.entries[index];
        let given_up = self.groups[entry.group].state == GroupState::Failed;
        let is_due = entry.plan == plan && entry.phase == ChildPhase::Down && entry.should_run();
        if is_due && !given_up && !self.is_shutting_down {
            entry.start_waiters.push(waiter);
            self.start(index, context);
        }
        Box::pin(async move {
            answered.await.ok();
        })
    }
}

impl Handler<Up> for Supervisor {
    type Result = ();

    fn handle(&mut self, message: Up, _: &mut Context<Supervisor>) {
        let Some(&index) = self.index_by_path.get(&message.path) else { return };
        let entry = &mut self.entries[index];
        entry.wake_start_waiters();
        if message.permit == entry.permit && entry.phase == ChildPhase::Starting {
            entry.phase = ChildPhase::Up;
            entry.up_since = Some(Instant::now());
        }
        self.update_group_states();
    }
}

impl Handler<Down> for Supervisor {
    type Result = ();

    fn handle(&mut self, message: Down, context: &mut Context<Supervisor>) {
        let Some(&index) = self.index_by_path.get(&message.path) else { return };
        let entry = &mut self.entries[index];
        entry.wake_start_waiters();
        log_failure(&message.path, &message.cause);
        if self.is_shutting_down {
            return;
        }

        let (kind, why) = match &message.cause {
            FailureCause::Panicked(text) => ("actor_failed", text.as_str()),
            FailureCause::NotStarted(text) => ("actor_not_started", text.as_str()),
            FailureCause::CellLost => ("actor_failed", "lost with its mailbox"),
        };
        self.events.note(kind, &message.path, "", why);

        // A new cell must not reuse the start permission of the lost one.
        let is_cell_lost = matches!(message.cause, FailureCause::CellLost);
        if is_cell_lost {
            entry.child.launch(recipients(context));
        }
        let is_outdated = message.permit != entry.permit && !is_cell_lost;
        if is_outdated || entry.phase == ChildPhase::Down {
            return;
        }
        self.apply_restart_policy(index, context);
    }
}

impl Handler<Give> for Supervisor {
    type Result = Result<(), NoSuchActor>;

    fn handle(&mut self, message: Give, context: &mut Context<Supervisor>) -> Self::Result {
        let Some(&index) = self.index_by_path.get(&message.path) else {
            return Err(NoSuchActor { path: message.path });
        };
        tracing::info!(actor = %message.path, order = ?message.order, "order given");

        let phase = self.entries[index].phase;
        match message.order {
            SupervisorOrder::Stop => {
                self.entries[index].is_stopped_by_operator = true;
                self.take_down(index, ActorStatus::Stopped, context);
                self.update_group_states();
            }
            SupervisorOrder::Pause if phase == ChildPhase::Up => self.set_mode(index, RunMode::Pause),
            SupervisorOrder::Resume if phase == ChildPhase::Up => self.set_mode(index, RunMode::Run),
            SupervisorOrder::Start if phase == ChildPhase::Down => self.start_by_operator(index, context),
            SupervisorOrder::Restart => self.start_by_operator(index, context),
            SupervisorOrder::PanicInHandler => self.entries[index].child.slot.control(Control::PanicInHandler),
            SupervisorOrder::PanicInTask => self.entries[index].child.slot.control(Control::PanicInTask),
            SupervisorOrder::Start | SupervisorOrder::Pause | SupervisorOrder::Resume => {}
        }
        Ok(())
    }
}

impl Handler<Ping> for Supervisor {
    type Result = ();

    fn handle(&mut self, _: Ping, _: &mut Context<Supervisor>) {}
}

impl Handler<Look> for Supervisor {
    type Result = ResponseFuture<NodeView>;

    fn handle(&mut self, _: Look, _: &mut Context<Supervisor>) -> ResponseFuture<NodeView> {
        let name = self.name.clone();
        let degraded = self.degraded.load(Ordering::Acquire);
        let views: Vec<_> = self
            .entries
            .iter()
            .filter(|entry| !entry.is_removed)
            .map(|entry| {
                let view = ChildView::of(&entry.counters, &self.groups[entry.group].path);
                let state = entry.child.observe();
                async move { ChildView { state: state.await, ..view } }
            })
            .collect();
        Box::pin(async move { NodeView { name, degraded, children: join_all(views).await } })
    }
}

impl Handler<Shutdown> for Supervisor {
    type Result = ResponseActFuture<Supervisor, Vec<String>>;

    fn handle(&mut self, _: Shutdown, _: &mut Context<Supervisor>) -> Self::Result {
        self.is_shutting_down = true;
        let present = self.entries.iter().rev().filter(|entry| !entry.is_removed);
        let children = Vec::from_iter(present.map(|entry| (entry.child.clone(), entry.permit)));

        let stop_all = async move {
            let mut aborted = Vec::new();
            for (child, permit) in children {
                if !child.stop_for_good(permit).await {
                    aborted.push(child.slot.path.clone());
                }
            }
            aborted
        };
        Box::pin(stop_all.into_actor(self).map(|aborted, _, context| {
            context.stop();
            aborted
        }))
    }
}

impl Supervisor {
    fn set_mode(&self, index: usize, mode: RunMode) {
        let entry = &self.entries[index];
        entry.child.slot.set_desired(DesiredState { mode, permit: entry.permit, drain: false });
    }

    /// Permit one start. A running actor is stopped first, and aborted if it exceeds its timeout.
    fn start(&mut self, index: usize, context: &mut Context<Supervisor>) {
        self.abort_after_timeout(index, context);
        let entry = &mut self.entries[index];
        if entry.permit > 0 {
            entry.counters.stats.counts().restarts += 1;
        }
        entry.permit += 1;
        entry.plan += 1;
        entry.phase = ChildPhase::Starting;
        self.set_mode(index, RunMode::Run);
    }

    /// A start by an operator resets the failure history.
    fn start_by_operator(&mut self, index: usize, context: &mut Context<Supervisor>) {
        let entry = &mut self.entries[index];
        entry.is_stopped_by_operator = false;
        entry.is_given_up = false;
        entry.failures_in_a_row = 0;
        entry.restarted_at.clear();

        let group = &mut self.groups[entry.group];
        group.restarted_at.clear();
        if group.state == GroupState::Failed {
            group.state = GroupState::Restarting;
        }
        self.start(index, context);
    }

    fn take_down(&mut self, index: usize, status: ActorStatus, context: &mut Context<Supervisor>) {
        self.abort_after_timeout(index, context);
        let entry = &mut self.entries[index];
        entry.plan += 1;
        entry.phase = ChildPhase::Down;
        self.set_mode(index, RunMode::Down(status));
    }

    fn abort_after_timeout(&self, index: usize, context: &mut Context<Supervisor>) {
        let ChildEntry { child, counters, .. } = &self.entries[index];
        let child = child.clone();
        let generation = counters.stats.generation();
        if generation > 0 {
            context.run_later(counters.policy.shutdown_timeout, move |_, _| child.slot.abort(generation));
        }
    }

    /// Start the children of `batch` after `delay`, each when the one before it is up or has failed.
    fn start_after(&mut self, delay: Duration, batch: &[usize], context: &mut Context<Supervisor>) {
        let mut launches = Vec::new();
        for &index in batch {
            let entry = &mut self.entries[index];
            entry.plan += 1;
            launches.push(Launch { index, plan: entry.plan });
        }

        let supervisor = context.address();
        let one_by_one = async move {
            tokio::time::sleep(delay).await;
            for launch in launches {
                supervisor.send(launch).await.ok();
            }
        };
        context.spawn(one_by_one.into_actor(self));
    }

    /// Restarts a child that has failed, gives it up, or fails its group.
    fn apply_restart_policy(&mut self, index: usize, context: &mut Context<Supervisor>) {
        let entry = &mut self.entries[index];
        entry.phase = ChildPhase::Down;
        let uptime = entry.up_since.take().map(|since| since.elapsed()).unwrap_or_default();
        let policy = entry.counters.policy;
        if policy.restart == Restart::Temporary {
            entry.is_given_up = true;
            self.take_down(index, ActorStatus::Failed, context);
            self.update_group_states();
            return;
        }

        if uptime > BACKOFF_RESET_AFTER {
            entry.failures_in_a_row = 0;
        }
        let delay = policy.backoff.delay(entry.failures_in_a_row);
        entry.failures_in_a_row = entry.failures_in_a_row.saturating_add(1);

        if restart_exceeds_limit(&mut entry.restarted_at, policy.intensity) {
            let group = entry.group;
            self.escalate(group, context);
        } else {
            self.restart_with_others(index, delay, context);
        }
    }

    fn restart_with_others(&mut self, failed: usize, delay: Duration, context: &mut Context<Supervisor>) {
        let group = self.entries[failed].group;
        let strategy = self.groups[group].strategy;
        let mut batch = Vec::new();
        for index in 0..self.entries.len() {
            let is_affected = match strategy {
                Strategy::OneForOne => index == failed,
                Strategy::RestForOne => index >= failed,
                Strategy::OneForAll => true,
            };
            if is_affected && self.entries[index].group == group && self.entries[index].should_run() {
                if index != failed {
                    let path = &self.entries[index].counters.path;
                    let cause = &self.entries[failed].counters.path;
                    self.events.note("restarted_with", path, "", cause);
                    self.take_down(index, ActorStatus::Restarting, context);
                }
                batch.push(index);
            }
        }
        self.start_after(delay, &batch, context);
    }

    /// Stops a whole group, and then restarts it or gives it up.
    fn escalate(&mut self, index: usize, context: &mut Context<Supervisor>) {
        let group = &mut self.groups[index];
        let give_up = restart_exceeds_limit(&mut group.restarted_at, group.intensity);
        group.state = if give_up { GroupState::Failed } else { GroupState::Restarting };
        let attempts = u32::try_from(group.restarted_at.len()).unwrap_or(u32::MAX);
        let delay = group.backoff.delay(attempts.saturating_sub(1));
        tracing::error!(group = %group.path, give_up, "group failed: its children restart too often");
        self.events.note(if give_up { "group_given_up" } else { "group_failed" }, &group.path, "", "");

        let status = if give_up { ActorStatus::Failed } else { ActorStatus::Restarting };
        let mut batch = Vec::new();
        for child in 0..self.entries.len() {
            if self.entries[child].group == index && self.entries[child].should_run() {
                self.entries[child].restarted_at.clear();
                self.entries[child].failures_in_a_row = 0;
                self.take_down(child, status, context);
                batch.push(child);
            }
        }

        if give_up {
            context.run_later(GIVEN_UP_FOR, move |supervisor, context| supervisor.retry_group(index, context));
        } else {
            self.start_after(delay, &batch, context);
        }
        self.update_group_states();
    }

    fn retry_group(&mut self, index: usize, context: &mut Context<Supervisor>) {
        let group = &mut self.groups[index];
        if group.state != GroupState::Failed || self.is_shutting_down {
            return;
        }

        tracing::info!(group = %group.path, "group is retried");
        group.state = GroupState::Restarting;
        group.restarted_at.clear();
        let batch: Vec<usize> = (0..self.entries.len()).filter(|&child| self.entries[child].group == index).collect();
        self.start_after(Duration::ZERO, &batch, context);
    }

    /// A group has recovered when all its children that should run do; the node is degraded while a group has not.
    fn update_group_states(&mut self) {
        for (number, group) in self.groups.iter_mut().enumerate() {
            let mut children = self.entries.iter().filter(|entry| entry.group == number && entry.should_run());
            if group.state != GroupState::Running && children.all(|entry| entry.phase == ChildPhase::Up) {
                group.state = GroupState::Running;
                tracing::info!(group = %group.path, "group has recovered");
                self.events.note("group_recovered", &group.path, "", "");
            }
        }

        let degraded = self.groups.iter().any(|group| group.state != GroupState::Running);
        if self.degraded.swap(degraded, Ordering::AcqRel) != degraded {
            tracing::warn!(node = %self.name, degraded, "node state changed");
        }
    }

    fn sample(&mut self) {
        for entry in &mut self.entries {
            let stats = &entry.counters.stats;
            stats.sample();
            let status = stats.status();
            if status != entry.sampled_status && matches!(status, ActorStatus::Busy | ActorStatus::Stuck) {
                tracing::warn!(
                    actor = entry.counters.path,
                    status = status.as_str(),
                    "actor is slow to handle a message"
                );
            }
            if status != entry.sampled_status && status == ActorStatus::Stuck {
                self.events.note("actor_stuck", &entry.counters.path, "", "");
            }
            entry.sampled_status = status;
        }
    }
}

fn recipients(context: &Context<Supervisor>) -> SupervisorRecipients {
    SupervisorRecipients { up: context.address().recipient(), down: context.address().recipient() }
}

fn log_failure(path: &str, cause: &FailureCause) {
    match cause {
        FailureCause::Panicked(text) => tracing::error!(actor = %path, panic = %text, "actor failed"),
        FailureCause::NotStarted(text) => tracing::error!(actor = %path, reason = %text, "actor not started"),
        FailureCause::CellLost => tracing::error!(actor = %path, "actor lost with its mailbox"),
    }
}
