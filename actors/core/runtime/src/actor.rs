//! The traits of a supervised actor: starting, handling one message at a time, and reporting its state.

use std::marker::PhantomData;
use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use futures_util::future::LocalBoxFuture;
use serde::Serialize;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

use crate::actor_cell::Control;
use crate::erased::Envelope;
use crate::panics;
use crate::reference::ActorRef;
use crate::slot::ActorSlot;
use crate::spec::StartError;

/// An actor that lives under a supervisor.
pub trait Actor: Sized + Unpin + 'static {
    /// What an operator and a test may see of it: small, and without secrets.
    type State: Serialize;

    /// Timers and tasks are started here, before the first message.
    fn started(&mut self, scope: &Scope<Self>) -> impl Future<Output = Result<(), StartError>> {
        let _ = scope;
        std::future::ready(Ok(()))
    }

    /// Called on an orderly stop, but not after a failure.
    fn stopping(&mut self) -> impl Future<Output = ()> {
        std::future::ready(())
    }

    fn observe(&self) -> Self::State;
}

/// An actor that handles messages of the kind `M`, each to its end before the next is taken.
pub trait Handle<M: Message>: Actor {
    fn handle(&mut self, message: M, scope: &Scope<Self>) -> impl Future<Output = M::Result>;
}

/// The context of one generation of an actor: its own address, its timers and its tasks, which end with it.
pub struct Scope<A: Actor> {
    generation: Generation,
    actor: PhantomData<fn(A)>,
}

impl<A: Actor> Clone for Scope<A> {
    fn clone(&self) -> Scope<A> {
        Scope::new(self.generation.clone())
    }
}

/// One life of an actor, from a start to its end.
#[derive(Clone)]
pub(crate) struct Generation {
    pub(crate) slot: Arc<ActorSlot>,
    pub(crate) number: u64,
    pub(crate) ended: CancellationToken,
}

impl Generation {
    /// The task is boxed because tokio's machinery for a task is large, and is compiled for each type.
    pub(crate) fn spawn(&self, task: LocalBoxFuture<'static, ()>) {
        let Generation { slot, number, ended } = self.clone();
        tokio::task::spawn_local(async move {
            tokio::select! {
                biased;
                () = ended.cancelled() => {}
                done = panics::caught(task) => {
                    if let Err(panic) = done {
                        slot.control(Control::TaskPanicked { generation: number, text: panic.text });
                    }
                }
            }
        });
    }
}

impl<A: Actor> Scope<A> {
    pub(crate) fn new(generation: Generation) -> Scope<A> {
        Scope { generation, actor: PhantomData }
    }

    /// A reference to this actor, to give to others or to its own tasks.
    pub fn me<M>(&self) -> ActorRef<M>
    where
        A: Handle<M>,
        M: Message + Send + 'static,
        M::Result: Send,
    {
        ActorRef::to::<A>(self.generation.slot.clone())
    }

    pub fn path(&self) -> &str {
        &self.generation.slot.path
    }

    /// Run `task` beside the actor until it ends or this generation does. If it panics the actor is restarted.
    pub fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.generation.spawn(Box::pin(task));
    }

    /// Send `message()` to this actor every `period`. A tick waits until the previous one is handled, so a slow actor
    /// never fills its own mailbox; a tick that finds no room is skipped.
    pub fn every<M>(&self, period: Duration, message: impl Fn() -> M + 'static)
    where
        A: Handle<M>,
        M: Message + Send + 'static,
        M::Result: Send,
    {
        let slot = self.generation.slot.clone();
        self.spawn(async move {
            let mut ticks = tokio::time::interval(period);
            ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            ticks.tick().await;
            loop {
                ticks.tick().await;
                let (reply_to, handled) = oneshot::channel();
                if slot.put(Envelope::new::<A, M>(message(), Some(reply_to))).is_ok() {
                    handled.await.ok();
                }
            }
        });
    }

    /// Send `message` to this actor after `delay`.
    pub fn after<M>(&self, delay: Duration, message: M)
    where
        A: Handle<M>,
        M: Message + Send + 'static,
        M::Result: Send,
    {
        let me = self.me::<M>();
        self.spawn(async move {
            tokio::time::sleep(delay).await;
            me.tell_lossy(message);
        });
    }
}
