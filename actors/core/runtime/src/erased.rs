//! Hides the types of actors and messages from the cell, so that mailboxes and supervision are compiled once and not
//! for each pair of them.

use std::any::{Any, type_name};
use std::marker::PhantomData;

use actix::Message;
use futures_util::future::LocalBoxFuture;
use tokio::sync::oneshot;

use crate::actor::{Actor, Handle, Scope};
use crate::generation::Generation;
use crate::spec::{Factory, StartError};

/// A started actor of any type.
pub(crate) trait AnyActor: Any {
    fn stopping(&mut self) -> LocalBoxFuture<'_, ()>;
    fn state(&self) -> serde_json::Result<serde_json::Value>;
}

struct TypedInstance<A: Actor> {
    actor: A,
    scope: Scope<A>,
}

impl<A: Actor> AnyActor for TypedInstance<A> {
    fn stopping(&mut self) -> LocalBoxFuture<'_, ()> {
        Box::pin(self.actor.stopping())
    }

    fn state(&self) -> serde_json::Result<serde_json::Value> {
        serde_json::to_value(self.actor.observe())
    }
}

/// Builds an actor and starts it.
pub(crate) type InstanceFactory = dyn Fn(Generation) -> LocalBoxFuture<'static, Result<Box<dyn AnyActor>, StartError>>;

pub(crate) fn instance_factory<A: Actor>(factory: Factory<A>) -> Box<InstanceFactory> {
    Box::new(move |generation| {
        let building = factory();
        Box::pin(async move {
            let mut instance = Box::new(TypedInstance { actor: building.await?, scope: Scope::new(generation) });
            instance.actor.started(&instance.scope).await?;
            Ok(instance as Box<dyn AnyActor>)
        })
    })
}

/// A message of any type, and the way back for its answer.
pub(crate) trait AnyMessage: Send {
    fn message_name(&self) -> &'static str;
    fn handle<'a>(&'a mut self, instance: &'a mut dyn Any) -> LocalBoxFuture<'a, ()>;
    /// Sends the result. If the handler did not finish, the caller finds the channel closed.
    fn reply(self: Box<Self>);
}

#[derive(Message)]
#[rtype(result = "()")]
pub(crate) struct Envelope(pub(crate) Box<dyn AnyMessage>);

/// It is `None` if nobody waits for the answer.
pub(crate) type ReplyTo<M> = Option<oneshot::Sender<<M as Message>::Result>>;

impl Envelope {
    pub(crate) fn new<A, M>(message: M, reply_to: ReplyTo<M>) -> Envelope
    where
        A: Handle<M>,
        M: Message<Result: Send> + Send + 'static,
    {
        Envelope(Box::new(TypedDelivery::<A, M> { message: Some(message), result: None, reply_to, actor: PhantomData }))
    }
}

struct TypedDelivery<A, M: Message> {
    message: Option<M>,
    result: Option<M::Result>,
    reply_to: ReplyTo<M>,
    actor: PhantomData<fn(A)>,
}

impl<A, M> AnyMessage for TypedDelivery<A, M>
where
    A: Handle<M>,
    M: Message<Result: Send> + Send + 'static,
{
    fn message_name(&self) -> &'static str {
        type_name::<M>()
    }

    fn handle<'a>(&'a mut self, instance: &'a mut dyn Any) -> LocalBoxFuture<'a, ()> {
        Box::pin(async move {
            let instance: &mut TypedInstance<A> = instance.downcast_mut().expect("a slot holds one type of actor");
            let message = self.message.take().expect("a message is handled once");
            self.result = Some(instance.actor.handle(message, &instance.scope).await);
        })
    }

    fn reply(self: Box<Self>) {
        if let Some(reply_to) = self.reply_to
            && let Some(result) = self.result
        {
            reply_to.send(result).ok();
        }
    }
}
