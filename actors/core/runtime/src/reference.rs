//! References to actors: valid across restarts, bounded, counted.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use tokio::sync::oneshot;

use crate::actor::{Actor, Handle, Scope};
use crate::erased::{Envelope, ReplyTo};
use crate::slot::ActorSlot;
pub use crate::slot::SendError;

/// How long an ask waits unless the caller says otherwise.
pub const ASK_DEADLINE: Duration = Duration::from_secs(10);

/// A reference to any actor that handles `M`.
pub struct ActorRef<M: Message>
where
    M::Result: Send,
{
    slot: Arc<ActorSlot>,
    /// It knows the type of the actor in the slot.
    envelope: fn(M, ReplyTo<M>) -> Envelope,
}

impl<M> ActorRef<M>
where
    M: Message + Send + 'static,
    M::Result: Send,
{
    pub(crate) fn to<A: Handle<M>>(slot: Arc<ActorSlot>) -> ActorRef<M> {
        ActorRef { slot, envelope: Envelope::new::<A, M> }
    }

    pub fn path(&self) -> &str {
        &self.slot.path
    }

    /// Send and do not wait. While the child restarts the message waits in its mailbox; one that cannot is a dead letter.
    pub fn tell(&self, message: M) -> Result<(), SendError> {
        self.slot.tell((self.envelope)(message, None))
    }

    /// Send something that the next message of its kind replaces; if there is no room it is dropped.
    pub fn tell_lossy(&self, message: M) {
        self.slot.tell_lossy((self.envelope)(message, None)).ok();
    }

    /// Send and wait for the answer, [`ASK_DEADLINE`] at most.
    pub async fn ask(&self, message: M) -> Result<M::Result, SendError> {
        self.ask_within(ASK_DEADLINE, message).await
    }

    /// Send and wait for the answer. After [`SendError::Deadline`] and [`SendError::Interrupted`] the work may have been done.
    pub async fn ask_within(&self, deadline: Duration, message: M) -> Result<M::Result, SendError> {
        let (reply_to, answer) = oneshot::channel();
        self.slot.ask((self.envelope)(message, Some(reply_to)))?;
        match tokio::time::timeout(deadline, answer).await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(_)) => Err(SendError::Interrupted),
            Err(_) => Err(SendError::Deadline),
        }
    }
}

impl<A: Actor> Scope<A> {
    /// A reference to this actor, to give to others or to its own tasks.
    pub fn me<M>(&self) -> ActorRef<M>
    where
        A: Handle<M>,
        M: Message + Send + 'static,
        M::Result: Send,
    {
        ActorRef::to::<A>(self.generation.slot.clone())
    }
}

impl<M: Message> Clone for ActorRef<M>
where
    M::Result: Send,
{
    fn clone(&self) -> ActorRef<M> {
        ActorRef { slot: self.slot.clone(), envelope: self.envelope }
    }
}

impl<M: Message> fmt::Debug for ActorRef<M>
where
    M::Result: Send,
{
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ActorRef({})", self.slot.path)
    }
}
