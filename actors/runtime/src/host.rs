//! The actix actor in which a supervised actor lives: it owns the mailbox, and outlives what it holds.
//!
//! What is wanted of a child is a level, not a signal: the supervisor writes `Wanted` and the host brings its object to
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
use crate::erased::{Envelope, Instance, InstanceFactory};
use crate::panics;
use crate::slot::{Life, Slot};
use crate::spec::StartError;
use crate::stats::Status;
use crate::supervisor::{Cause, Down, Supervisor, Up};
use crate::tap::Outcome;

/// A child that takes longer to start has failed. A slow disk or a device that is asked for its state takes seconds.
pub const START_DEADLINE: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    Run,
    Pause,
    /// Without an object, and shown with this status.
    Down(Status),
    /// The node is shutting down: the host itself ends.
    Gone,
}

/// What the supervisor wants of a child.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wanted {
    pub(crate) mode: Mode,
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
    /// Reconcile with `Wanted`.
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

struct Living {
    instance: Box<dyn Instance>,
    generation: Generation,
}

/// What a host needs to build its object, again and again.
#[derive(Clone)]
struct Room {
    slot: Arc<Slot>,
    factory: Rc<InstanceFactory>,
    supervisor: Addr<Supervisor>,
    /// The permission by which the last object was started.
    begun: Rc<Cell<u64>>,
}

impl Room {
    fn down(&self, cause: Cause) {
        self.slot.stats.set_status(Status::Restarting);
        self.slot.stats.counts().last_state = None;
        self.supervisor.do_send(Down { path: self.slot.path.clone(), start: self.begun.get(), cause });
    }

    /// Show the current message to the tap, if there is one.
    fn tapped(&self, message: &'static str, begun: Option<Instant>, outcome: Outcome) {
        let stats = &self.slot.stats;
        let Some(tap) = &*stats.tap.load() else { return };

        if !tap.see(message, begun, || stats.counts().depth(), outcome) {
            stats.tap.store(None);
        }
    }

    fn failed(&self, text: String) {
        self.slot.stats.panicked(text.clone());
        self.down(Cause::Panicked(text));
    }

    /// A destructor that unwinds must not take the host with it.
    fn discard(&self, living: Living) {
        living.generation.ended.cancel();
        if let Err(text) = panics::caught_now(|| drop(living)) {
            self.slot.stats.panicked(text);
        }
    }

    async fn boot(&self) -> Option<Living> {
        let stats = &self.slot.stats;
        stats.counts().generation += 1;
        let generation = stats.generation();
        let ended = CancellationToken::new();
        self.slot.life.store(Some(Arc::new(Life { generation, ended: ended.clone() })));
        self.slot.at_rest.send_replace(false);
        stats.set_status(Status::Starting);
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
                return Some(Living { instance, generation });
            }
            Ok(Ok(Err(error))) => self.not_started(error.to_string()),
            Ok(Err(text)) => {
                stats.panicked(text.clone());
                Cause::Panicked(text)
            }
            Err(_) => self.not_started(format!("it did not start within {} s", START_DEADLINE.as_secs())),
        };
        ended.cancel();
        self.down(failure);
        None
    }

    fn not_started(&self, text: String) -> Cause {
        self.slot.stats.counts().last_failure = Some(text.clone());
        Cause::NotStarted(text)
    }

    /// Stop the object gracefully, within its shutdown timeout.
    async fn end(&self, mut living: Living) {
        living.generation.ended.cancel();
        let stopping =
            tokio::time::timeout(self.slot.policy.shutdown_timeout, panics::caught(living.instance.stopping()));
        match stopping.await {
            Ok(Ok(())) => {}
            Ok(Err(text)) => self.slot.stats.panicked(text),
            Err(_) => tracing::warn!(actor = %self.slot.path, "actor did not finish stopping in time"),
        }
        self.discard(living);
    }
}

/// Bring the object to the wanted state. Returns when it can take messages, or `None` if the host must end.
async fn settle(room: Room, mut living: Option<Living>) -> Option<Living> {
    let slot = &room.slot;
    let mut wanted = slot.wanted.subscribe();
    loop {
        let now = *wanted.borrow_and_update();
        let renew = now.start > room.begun.get();
        match (living.take(), now.mode) {
            (Some(object), Mode::Run) if !renew => {
                slot.stats.set_status(Status::Running);
                return Some(object);
            }
            (Some(object), Mode::Pause) if !renew => {
                slot.stats.set_status(Status::Paused);
                slot.stats.counts().last_state = state_of(&object);
                living = Some(object);
                wanted.changed().await.ok();
            }
            (Some(object), _) => {
                room.end(object).await;
                slot.stats.counts().last_state = None;
            }
            (None, Mode::Run | Mode::Pause) if renew => {
                room.begun.set(now.start);
                living = room.boot().await;
            }
            (None, Mode::Gone) => {
                slot.at_rest.send_replace(true);
                return None;
            }
            (None, mode) => {
                if let Mode::Down(status) = mode {
                    slot.stats.set_status(status);
                }
                slot.at_rest.send_replace(true);
                wanted.changed().await.ok();
            }
        }
    }
}

fn state_of(living: &Living) -> Option<serde_json::Value> {
    panics::caught_now(|| living.instance.state()).ok()?.ok()
}

pub(crate) struct Host {
    room: Room,
    living: Option<Living>,
    guard: HostGuard,
}

/// Reports that the host itself is gone, however it ended.
struct HostGuard {
    room: Room,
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
            self.room.down(Cause::HostLost);
        }
    }
}

impl Host {
    pub(crate) fn launch(slot: Arc<Slot>, factory: Rc<InstanceFactory>, supervisor: Addr<Supervisor>) {
        let begun = Rc::new(Cell::new(slot.wanted.borrow().start));
        let room = Room { slot: slot.clone(), factory, supervisor, begun };
        let guard = HostGuard { room: room.clone(), armed: true };
        let context = Context::new();
        slot.address.store(Some(Arc::new(context.address())));
        let life = context.into_future(Host { room, living: None, guard });
        tokio::task::spawn_local(life);
    }

    fn settle(&mut self, context: &mut Context<Host>) {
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
        let stays = wanted.mode == Mode::Run || (wanted.drain && !ready_to_leave);
        self.living.is_some() && stays && wanted.start == self.room.begun.get()
    }

    fn panicked(&mut self, text: String, context: &mut Context<Host>) {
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

impl actix::Actor for Host {
    type Context = Context<Host>;

    fn started(&mut self, context: &mut Context<Host>) {
        self.settle(context);
    }

    fn stopped(&mut self, _: &mut Context<Host>) {
        self.drop_living();
    }
}

impl Handler<Envelope> for Host {
    type Result = ();

    fn handle(&mut self, Envelope(mut delivery): Envelope, context: &mut Context<Host>) {
        self.room.slot.stats.message_taken();
        let mut living = self.living.take();
        let work = async move {
            let done = match &mut living {
                Some(Living { instance, generation }) => tokio::select! {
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
                Some(Ok(())) => Outcome::Done,
                Some(Err(_)) => Outcome::Panicked,
                None => Outcome::CutOff,
            };
            host.room.tapped(delivery.message_name(), begun, outcome);
            if done.is_none() {
                tracing::warn!(actor = %host.room.slot.path, "handler cut off");
                host.drop_living();
            }
            match done {
                Some(Err(text)) => host.panicked(text, context),
                _ if !host.is_settled(false) => host.settle(context),
                _ => {}
            }
            // A caller that hears of a failure finds the child already down.
            delivery.answer();
        }));
    }
}

impl Handler<Observe> for Host {
    type Result = ();

    fn handle(&mut self, Observe(answer): Observe, _: &mut Context<Host>) {
        self.room.slot.stats.being_observed.store(false, Ordering::Release);
        let state = self.living.as_ref().and_then(state_of);
        self.room.slot.stats.counts().last_state = state.clone();
        answer.send(state).ok();
    }
}

impl Handler<Control> for Host {
    type Result = ();

    fn handle(&mut self, message: Control, context: &mut Context<Host>) {
        match message {
            Control::Attend if !self.is_settled(true) => self.settle(context),
            Control::TaskPanicked { generation, text }
                if self.living.as_ref().is_some_and(|living| living.generation.number == generation) =>
            {
                self.panicked(text, context);
            }
            Control::Attend | Control::TaskPanicked { .. } => {}
            Control::PanicInHandler => {
                if let Err(text) = panics::caught_now::<()>(|| panic!("a panic ordered in the handler")) {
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
