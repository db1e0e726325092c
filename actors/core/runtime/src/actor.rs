//! The traits of a supervised actor: starting, handling one message at a time, and reporting its state.

use std::marker::PhantomData;

use actix::Message;
use serde::Serialize;

use crate::generation::Generation;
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
    pub(crate) generation: Generation,
    actor: PhantomData<fn(A)>,
}

impl<A: Actor> Clone for Scope<A> {
    fn clone(&self) -> Scope<A> {
        Scope::new(self.generation.clone())
    }
}

impl<A: Actor> Scope<A> {
    pub(crate) fn new(generation: Generation) -> Scope<A> {
        Scope { generation, actor: PhantomData }
    }

    pub fn path(&self) -> &str {
        &self.generation.slot.path
    }

    /// Run `task` beside the actor until it ends or this generation does. If it panics the actor is restarted.
    pub fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.generation.spawn(Box::pin(task));
    }
}
