//! Timers by which an actor sends messages to itself. They end with its generation.

use std::time::Duration;

use actix::Message;
use tokio::sync::oneshot;

use crate::actor::{Actor, Handle, Scope};
use crate::erased::Envelope;

impl<A: Actor> Scope<A> {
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
            // The first tick of an interval is immediate.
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
