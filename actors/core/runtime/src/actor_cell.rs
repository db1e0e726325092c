//! The actix actor in which a supervised actor lives: it owns the mailbox, and outlives what it holds.
//!
//! What is wanted of a child is a level, not a signal: the supervisor writes `DesiredState` and the host brings its object to
//! it (`settle`) between two messages. Orders that cross each other therefore end in the newest one, and a permission to
//! start is good for one start. A panic in a handler is caught at the handler's boundary and a panic in a task at the
//! task's; either way the object is dropped, the supervisor is told, and the mailbox is kept. Should the host itself ever
//! unwind, its guard says so and the supervisor makes a new host; only then is the queue lost, and counted.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use actix::fut::ActorFutureExt;
use actix::prelude::{Addr, AsyncContext, Context, Handler, WrapFuture};
use actix::{ActorContext, Message};
use tokio::sync::oneshot;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::actor::Generation;
use crate::erased::{AnyActor, Envelope, InstanceFactory};
use crate::panics::{self, CaughtPanic};
use crate::slot::{ActorSlot, GenerationHandle};
use crate::spec::StartError;
use crate::stats::ActorStatus;
use crate::supervisor::{Down, FailureCause, Supervisor, Up};
use crate::tap::HandlingOutcome;

/// A child that takes longer to start has failed. A slow disk or a device that is asked for its state takes seconds.
pub const START_DEADLINE: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RunMode {
    Run,
    Pause,
    /// Without an object, and shown with this status.
    Down(ActorStatus),
    /// The node is shutting down: the host itself ends.
    Gone,
}

/// What the supervisor wants of a child.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DesiredState {
    pub(crate) mode: RunMode,
    /// Number of the last permission to start. An object that was started by an earlier one is to be replaced.
    pub(crate) start: u64,
    /// Handle what is queued before going down.
    pub(crate) drain: bool,
}

/// Show the state. `None` while the child is down. It carries its own channel because actix skips a message whose
/// sender has stopped waiting, and no other is sent until this one was handled.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Observe(pub(crate) oneshot::Sender<Option<serde_json::Value>>);

#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) enum Control {
    /// Reconcile with `DesiredState`.
    Attend,
    /// A task of the given generation unwound.
    TaskPanicked {
        generation: u64,
        text: String,
    },
    /// Fail on purpose, for tests of the supervision.
    PanicInHandler,
    PanicInTask,
}

struct RunningActor {
    instance: Box<dyn AnyActor>,
    generation: Generation,
}

/// What a host needs to build its object, again and again.
#[derive(Clone)]
struct CellParts {
    slot: Arc<ActorSlot>,
    factory: Rc<InstanceFactory>,
    supervisor: Addr<Supervisor>,
    /// The permission by which the last object was started.
    begun: Rc<Cell<u64>>,
}

impl CellParts {
    fn down(&self, cause: FailureCause) {
        self.slot.stats.set_status(ActorStatus::Restarting);
        self.slot.stats.counts().last_state = None;
        self.supervisor.do_send(Down { path: self.slot.path.clone(), start: self.begun.get(), cause });
    }

    /// Show the current message to the tap, if there is one.
    fn tapped(&self, message: &'static str, begun: Option<Instant>, outcome: HandlingOutcome) {
        let stats = &self.slot.stats;
        let Some(tap) = &*stats.tap.load() else { return };

        if !tap.see(message, begun, || stats.counts().depth(), outcome) {
            stats.tap.store(None);
        }
    }

    fn failed(&self, text: String) {
        self.slot.stats.panicked(text.clone());
        self.down(FailureCause::Panicked(text));
    }

    /// A destructor that unwinds must not take the host with it.
    fn discard(&self, living: RunningActor) {
        living.generation.ended.cancel();
        if let Err(CaughtPanic { text }) = panics::caught_now(|| drop(living)) {
            self.slot.stats.panicked(text);
        }
    }

    async fn boot(&self) -> Option<RunningActor> {
        let stats = &self.slot.stats;
        stats.counts().generation += 1;
        let generation = stats.generation();
        let ended = CancellationToken::new();
        self.slot.life.store(Some(Arc::new(GenerationHandle { generation, ended: ended.clone() })));
        self.slot.at_rest.send_replace(false);
        stats.set_status(ActorStatus::Starting);
        let generation = Generation { slot: self.slot.clone(), number: generation, ended: ended.clone() };
        let build = async { (self.factory)(generation.clone()).await };
        let built = tokio::select! {
            biased;
            () = ended.cancelled() => Ok(Ok(Err(StartError::new("it was stopped while it started")))),
            built = tokio::time::timeout(START_DEADLINE, panics::caught(build)) => built,
        };
        let failure = match built {
            Ok(Ok(Ok(instance))) => {
                self.supervisor.do_send(Up { path: self.slot.path.clone(), start: self.begun.get() });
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
        self.down(failure);
        None
    }

    fn not_started(&self, text: String) -> FailureCause {
        self.slot.stats.counts().last_failure = Some(text.clone());
        FailureCause::NotStarted(text)
    }

    /// Stop the object gracefully, within its shutdown timeout.
    async fn end(&self, mut living: RunningActor) {
        living.generation.ended.cancel();
        let stopping =
            tokio::time::timeout(self.slot.policy.shutdown_timeout, panics::caught(living.instance.stopping()));
        match stopping.await {
            Ok(Ok(())) => {}
            Ok(Err(CaughtPanic { text })) => self.slot.stats.panicked(text),
            Err(_) => tracing::warn!(actor = %self.slot.path, "actor did not finish stopping in time"),
        }
        self.discard(living);
    }
}

/// Bring the object to the wanted state. Returns when it can take messages, or `None` if the host must end.
async fn settle(room: CellParts, mut living: Option<RunningActor>) -> Option<RunningActor> {
    let slot = &room.slot;
    let mut wanted = slot.wanted.subscribe();
    loop {
        let now = *wanted.borrow_and_update();
        let renew = now.start > room.begun.get();
        match (living.take(), now.mode) {
            (Some(object), RunMode::Run) if !renew => {
                slot.stats.set_status(ActorStatus::Running);
                return Some(object);
            }
            (Some(object), RunMode::Pause) if !renew => {
                slot.stats.set_status(ActorStatus::Paused);
                slot.stats.counts().last_state = state_of(&object);
                living = Some(object);
                wanted.changed().await.ok();
            }
            (Some(object), _) => {
                room.end(object).await;
                slot.stats.counts().last_state = None;
            }
            (None, RunMode::Run | RunMode::Pause) if renew => {
                room.begun.set(now.start);
                living = room.boot().await;
            }
            (None, RunMode::Gone) => {
                slot.at_rest.send_replace(true);
                return None;
            }
            (None, mode) => {
                if let RunMode::Down(status) = mode {
                    slot.stats.set_status(status);
                }
                slot.at_rest.send_replace(true);
                wanted.changed().await.ok();
            }
        }
    }
}

fn state_of(living: &RunningActor) -> Option<serde_json::Value> {
    panics::caught_now(|| living.instance.state()).ok()?.ok()
}

pub(crate) struct ActorCell {
    room: CellParts,
    living: Option<RunningActor>,
    guard: HostGuard,
}

/// Reports that the host itself is gone, however it ended.
struct HostGuard {
    room: CellParts,
    armed: bool,
}

impl Drop for HostGuard {
    fn drop(&mut self) {
        let slot = &self.room.slot;
        slot.address.store(None);
        slot.at_rest.send_replace(true);
        let lost = slot.stats.mailbox_lost();
        if lost > 0 {
            tracing::error!(actor = %slot.path, lost, "mailbox lost with its host");
        }
        if self.armed {
            self.room.down(FailureCause::HostLost);
        }
    }
}

impl ActorCell {
    pub(crate) fn launch(slot: Arc<ActorSlot>, factory: Rc<InstanceFactory>, supervisor: Addr<Supervisor>) {
        let begun = Rc::new(Cell::new(slot.wanted.borrow().start));
        let room = CellParts { slot: slot.clone(), factory, supervisor, begun };
        let guard = HostGuard { room: room.clone(), armed: true };
        let context = Context::new();
        slot.address.store(Some(Arc::new(context.address())));
        let life = context.into_future(ActorCell { room, living: None, guard });
        tokio::task::spawn_local(life);
    }

    fn settle(&mut self, context: &mut Context<ActorCell>) {
        let settled = settle(self.room.clone(), self.living.take());
        context.wait(settled.into_actor(self).map(|living, host, context| match living {
            Some(_) => host.living = living,
            None => {
                host.guard.armed = false;
                context.stop();
            }
        }));
    }

    fn is_settled(&self, ready_to_leave: bool) -> bool {
        let wanted = self.room.slot.wanted.borrow();
        let stays = wanted.mode == RunMode::Run || (wanted.drain && !ready_to_leave);
        self.living.is_some() && stays && wanted.start == self.room.begun.get()
    }

    fn panicked(&mut self, text: String, context: &mut Context<ActorCell>) {
        self.drop_living();
        self.room.failed(text);
        self.settle(context);
    }

    fn drop_living(&mut self) {
        if let Some(object) = self.living.take() {
            self.room.discard(object);
        }
    }
}

impl actix::Actor for ActorCell {
    type Context = Context<ActorCell>;

    fn started(&mut self, context: &mut Context<ActorCell>) {
        self.settle(context);
    }

    fn stopped(&mut self, _: &mut Context<ActorCell>) {
        self.drop_living();
    }
}

impl Handler<Envelope> for ActorCell {
    type Result = ();

    fn handle(&mut self, Envelope(mut delivery): Envelope, context: &mut Context<ActorCell>) {
        self.room.slot.stats.message_taken();
        let mut living = self.living.take();
        let work = async move {
            let done = match &mut living {
                Some(RunningActor { instance, generation }) => tokio::select! {
                    biased;
                    done = panics::caught(delivery.handle(instance.as_mut())) => Some(done),
                    () = generation.ended.cancelled() => None,
                },
                None => None,
            };
            (living, delivery, done)
        };
        context.wait(work.into_actor(self).map(|(living, delivery, done), host, context| {
            let begun = host.room.slot.stats.message_done();
            host.living = living;
            let outcome = match done {
                Some(Ok(())) => HandlingOutcome::Done,
                Some(Err(_)) => HandlingOutcome::Panicked,
                None => HandlingOutcome::CutOff,
            };
            host.room.tapped(delivery.message_name(), begun, outcome);
            if done.is_none() {
                tracing::warn!(actor = %host.room.slot.path, "handler cut off");
                host.drop_living();
            }
            match done {
                Some(Err(CaughtPanic { text })) => host.panicked(text, context),
                _ if !host.is_settled(false) => host.settle(context),
                _ => {}
            }
            // A caller that hears of a failure finds the child already down.
            delivery.reply();
        }));
    }
}

impl Handler<Observe> for ActorCell {
    type Result = ();

    fn handle(&mut self, Observe(answer): Observe, _: &mut Context<ActorCell>) {
        self.room.slot.stats.being_observed.store(false, Ordering::Release);
        let state = self.living.as_ref().and_then(state_of);
        self.room.slot.stats.counts().last_state = state.clone();
        answer.send(state).ok();
    }
}

impl Handler<Control> for ActorCell {
    type Result = ();

    fn handle(&mut self, message: Control, context: &mut Context<ActorCell>) {
        match message {
            Control::Attend if !self.is_settled(true) => self.settle(context),
            Control::TaskPanicked { generation, text }
                if self.living.as_ref().is_some_and(|living| living.generation.number == generation) =>
            {
                self.panicked(text, context);
            }
            Control::Attend | Control::TaskPanicked { .. } => {}
            Control::PanicInHandler => {
                if let Err(CaughtPanic { text }) = panics::caught_now::<()>(|| panic!("a panic ordered in the handler"))
                {
                    self.panicked(text, context);
                }
            }
            Control::PanicInTask => {
                if let Some(living) = &self.living {
                    living.generation.spawn(Box::pin(async { panic!("a panic ordered in a task") }));
                }
            }
        }
    }
}
