//! The actix actor in which a supervised actor lives: it owns the mailbox, and outlives what it holds.
//!
//! The supervisor writes a `DesiredState`, and the cell reconciles its actor with it between two messages. Orders that
//! cross each other therefore end in the newest one, and a permit is good for one start.
//!
//! A panic in a handler is caught at the handler's boundary and a panic in a task at the task's; either way the actor
//! is dropped, the supervisor is told, and the mailbox is kept. Should the cell itself ever unwind, its guard says so
//! and the supervisor makes a new cell; only then is the queue lost, and counted.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use actix::fut::ActorFutureExt;
use actix::prelude::{AsyncContext, Context, Handler, WrapFuture};
use actix::{ActorContext, Message};
use tokio::sync::oneshot;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::erased::{AnyActor, Envelope, InstanceFactory};
use crate::generation::Generation;
use crate::lifecycle::{Control, Down, FailureCause, RunMode, SupervisorRecipients, Up};
use crate::panics::{self, CaughtPanic};
use crate::slot::{ActorSlot, GenerationHandle};
use crate::spec::StartError;
use crate::stats::ActorStatus;
use crate::tap::HandlingOutcome;

/// A child that takes longer to start has failed. A slow disk or a device that is asked for its state takes seconds.
pub const START_DEADLINE: Duration = Duration::from_secs(30);

/// Asks for the state, which is `None` while the child is down. It carries its own channel because actix skips a
/// message whose sender has stopped waiting, and no other is sent until this one was handled.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Observe(pub(crate) oneshot::Sender<Option<serde_json::Value>>);

struct RunningActor {
    instance: Box<dyn AnyActor>,
    generation: Generation,
}

/// A cell needs these to build its actor, again and again.
#[derive(Clone)]
struct CellParts {
    slot: Arc<ActorSlot>,
    factory: Rc<InstanceFactory>,
    supervisor: SupervisorRecipients,
    /// The last actor was started with this permit.
    used_permit: Rc<Cell<u64>>,
}

impl CellParts {
    fn report_down(&self, cause: FailureCause) {
        self.slot.stats.set_status(ActorStatus::Restarting);
        self.slot.stats.counts().last_state = None;
        self.supervisor.down.do_send(Down { path: self.slot.path.clone(), permit: self.used_permit.get(), cause });
    }

    /// Show the current message to the tap, if there is one.
    fn notify_tap(&self, message: &'static str, started_at: Option<Instant>, outcome: HandlingOutcome) {
        let stats = &self.slot.stats;
        let Some(tap) = &*stats.tap.load() else { return };

        if !tap.record(message, started_at, || stats.counts().depth(), outcome) {
            stats.tap.store(None);
        }
    }

    fn report_panic(&self, text: String) {
        self.slot.stats.panicked(text.clone());
        self.report_down(FailureCause::Panicked(text));
    }

    /// A destructor that unwinds must not take the cell with it.
    fn discard(&self, running: RunningActor) {
        running.generation.ended.cancel();
        if let Err(CaughtPanic { text }) = panics::caught_now(|| drop(running)) {
            self.slot.stats.panicked(text);
        }
    }

    async fn start_actor(&self) -> Option<RunningActor> {
        let stats = &self.slot.stats;
        stats.counts().generation += 1;
        let number = stats.generation();
        let ended = CancellationToken::new();
        let handle = GenerationHandle { generation: number, ended: ended.clone() };
        self.slot.current_generation.store(Some(Arc::new(handle)));
        self.slot.is_stopped.send_replace(false);
        stats.set_status(ActorStatus::Starting);

        let generation = Generation { slot: self.slot.clone(), number, ended: ended.clone() };
        let build = async { (self.factory)(generation.clone()).await };
        let built = tokio::select! {
            biased;
            () = ended.cancelled() => Ok(Ok(Err(StartError::new("it was stopped while it started")))),
            built = tokio::time::timeout(START_DEADLINE, panics::caught(build)) => built,
        };

        // From the outside in, the results are those of the deadline, of catching a panic and of the start itself.
        let failure = match built {
            Ok(Ok(Ok(instance))) => {
                self.supervisor.up.do_send(Up { path: self.slot.path.clone(), permit: self.used_permit.get() });
                return Some(RunningActor { instance, generation });
            }
            Ok(Ok(Err(error))) => self.not_started(error.to_string()),
            Ok(Err(CaughtPanic { text })) => {
                stats.panicked(text.clone());
                FailureCause::Panicked(text)
            }
            Err(_) => self.not_started(format!("it did not start within {} s", START_DEADLINE.as_secs())),
        };
        ended.cancel();
        self.report_down(failure);
        None
    }

    fn not_started(&self, text: String) -> FailureCause {
        self.slot.stats.counts().last_failure = Some(text.clone());
        FailureCause::NotStarted(text)
    }

    /// Stops the actor gracefully, within its shutdown timeout.
    async fn stop_actor(&self, mut running: RunningActor) {
        running.generation.ended.cancel();
        let stopping =
            tokio::time::timeout(self.slot.policy.shutdown_timeout, panics::caught(running.instance.stopping()));
        match stopping.await {
            Ok(Ok(())) => {}
            Ok(Err(CaughtPanic { text })) => self.slot.stats.panicked(text),
            Err(_) => tracing::warn!(actor = %self.slot.path, "actor did not finish stopping in time"),
        }
        self.discard(running);
    }
}

/// Brings the actor to the desired state. Returns when it can take messages, or `None` if the cell must end.
async fn reconcile(parts: CellParts, mut running: Option<RunningActor>) -> Option<RunningActor> {
    let slot = &parts.slot;
    let mut changes = slot.desired.subscribe();
    loop {
        let desired = *changes.borrow_and_update();
        let has_new_permit = desired.permit > parts.used_permit.get();
        match (running.take(), desired.mode) {
            (Some(actor), RunMode::Run) if !has_new_permit => {
                slot.stats.set_status(ActorStatus::Running);
                return Some(actor);
            }
            (Some(actor), RunMode::Pause) if !has_new_permit => {
                slot.stats.set_status(ActorStatus::Paused);
                slot.stats.counts().last_state = state_of(&actor);
                running = Some(actor);
                changes.changed().await.ok();
            }
            (Some(actor), _) => {
                parts.stop_actor(actor).await;
                slot.stats.counts().last_state = None;
            }
            (None, RunMode::Run | RunMode::Pause) if has_new_permit => {
                parts.used_permit.set(desired.permit);
                running = parts.start_actor().await;
            }
            (None, RunMode::Gone) => {
                slot.is_stopped.send_replace(true);
                return None;
            }
            (None, mode) => {
                if let RunMode::Down(status) = mode {
                    slot.stats.set_status(status);
                }
                slot.is_stopped.send_replace(true);
                changes.changed().await.ok();
            }
        }
    }
}

fn state_of(running: &RunningActor) -> Option<serde_json::Value> {
    panics::caught_now(|| running.instance.state()).ok()?.ok()
}

pub(crate) struct ActorCell {
    parts: CellParts,
    running: Option<RunningActor>,
    guard: CellGuard,
}

/// Reports that the cell itself is gone, however it ended.
struct CellGuard {
    parts: CellParts,
    /// It is false once the cell ends in an orderly way.
    armed: bool,
}

impl Drop for CellGuard {
    fn drop(&mut self) {
        let slot = &self.parts.slot;
        slot.address.store(None);
        slot.is_stopped.send_replace(true);
        let lost = slot.stats.mailbox_lost();
        if lost > 0 {
            tracing::error!(actor = %slot.path, lost, "mailbox lost with its host");
        }
        if self.armed {
            self.parts.report_down(FailureCause::CellLost);
        }
    }
}

impl ActorCell {
    pub(crate) fn launch(slot: Arc<ActorSlot>, factory: Rc<InstanceFactory>, supervisor: SupervisorRecipients) {
        let used_permit = Rc::new(Cell::new(slot.desired.borrow().permit));
        let parts = CellParts { slot: slot.clone(), factory, supervisor, used_permit };
        let guard = CellGuard { parts: parts.clone(), armed: true };

        let context = Context::new();
        slot.address.store(Some(Arc::new(context.address())));
        let event_loop = context.into_future(ActorCell { parts, running: None, guard });
        tokio::task::spawn_local(event_loop);
    }

    fn reconcile(&mut self, context: &mut Context<ActorCell>) {
        let reconciled = reconcile(self.parts.clone(), self.running.take());
        context.wait(reconciled.into_actor(self).map(|running, cell, context| match running {
            Some(_) => cell.running = running,
            None => {
                cell.guard.armed = false;
                context.stop();
            }
        }));
    }

    /// Whether the actor may take its next message. While it drains, it goes on until it reaches the order to stop.
    fn may_continue(&self) -> bool {
        let desired = self.parts.slot.desired.borrow();
        (desired.mode == RunMode::Run || desired.drain) && self.runs_with(desired.permit)
    }

    fn is_running_as_desired(&self) -> bool {
        let desired = self.parts.slot.desired.borrow();
        desired.mode == RunMode::Run && self.runs_with(desired.permit)
    }

    fn runs_with(&self, permit: u64) -> bool {
        self.running.is_some() && permit == self.parts.used_permit.get()
    }

    /// `result` is `None` if the handler was cut off.
    fn finish_message(
        &mut self,
        message: &'static str,
        started_at: Option<Instant>,
        result: Option<Result<(), CaughtPanic>>,
        context: &mut Context<ActorCell>,
    ) {
        let outcome = match result {
            Some(Ok(())) => HandlingOutcome::Done,
            Some(Err(_)) => HandlingOutcome::Panicked,
            None => HandlingOutcome::CutOff,
        };
        self.parts.notify_tap(message, started_at, outcome);

        if result.is_none() {
            tracing::warn!(actor = %self.parts.slot.path, "handler cut off");
            self.drop_actor();
        }
        if let Some(Err(CaughtPanic { text })) = result {
            self.recover_from_panic(text, context);
        } else if !self.may_continue() {
            self.reconcile(context);
        }
    }

    fn recover_from_panic(&mut self, text: String, context: &mut Context<ActorCell>) {
        self.drop_actor();
        self.parts.report_panic(text);
        self.reconcile(context);
    }

    fn drop_actor(&mut self) {
        if let Some(actor) = self.running.take() {
            self.parts.discard(actor);
        }
    }
}

impl actix::Actor for ActorCell {
    type Context = Context<ActorCell>;

    fn started(&mut self, context: &mut Context<ActorCell>) {
        self.reconcile(context);
    }

    fn stopped(&mut self, _: &mut Context<ActorCell>) {
        self.drop_actor();
    }
}

impl Handler<Envelope> for ActorCell {
    type Result = ();

    fn handle(&mut self, Envelope(mut delivery): Envelope, context: &mut Context<ActorCell>) {
        self.parts.slot.stats.message_taken();
        let mut running = self.running.take();
        let work = async move {
            let result = match &mut running {
                Some(RunningActor { instance, generation }) => tokio::select! {
                    biased;
                    result = panics::caught(delivery.handle(instance.as_mut())) => Some(result),
                    () = generation.ended.cancelled() => None,
                },
                None => None,
            };
            (running, delivery, result)
        };

        context.wait(work.into_actor(self).map(|(running, delivery, result), cell, context| {
            let started_at = cell.parts.slot.stats.message_done();
            cell.running = running;
            cell.finish_message(delivery.message_name(), started_at, result, context);
            // A caller that hears of a failure finds the child already down.
            delivery.reply();
        }));
    }
}

impl Handler<Observe> for ActorCell {
    type Result = ();

    fn handle(&mut self, Observe(answer): Observe, _: &mut Context<ActorCell>) {
        self.parts.slot.stats.being_observed.store(false, Ordering::Release);
        let state = self.running.as_ref().and_then(state_of);
        self.parts.slot.stats.counts().last_state = state.clone();
        answer.send(state).ok();
    }
}

impl Handler<Control> for ActorCell {
    type Result = ();

    fn handle(&mut self, message: Control, context: &mut Context<ActorCell>) {
        match message {
            Control::Reconcile if !self.is_running_as_desired() => self.reconcile(context),
            Control::TaskPanicked { generation, text }
                if self.running.as_ref().is_some_and(|running| running.generation.number == generation) =>
            {
                self.recover_from_panic(text, context);
            }
            Control::Reconcile | Control::TaskPanicked { .. } => {}
            Control::PanicInHandler => {
                if let Err(CaughtPanic { text }) = panics::caught_now::<()>(|| panic!("a panic ordered in the handler"))
                {
                    self.recover_from_panic(text, context);
                }
            }
            Control::PanicInTask => {
                if let Some(running) = &self.running {
                    running.generation.spawn(Box::pin(async { panic!("a panic ordered in a task") }));
                }
            }
        }
    }
}
