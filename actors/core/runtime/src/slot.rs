//! A child's slot in its node. References point at it, whether or not the child is running.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use actix::prelude::Addr;
use arc_swap::ArcSwapOption;
use chrono::Utc;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::actor_cell::ActorCell;
use crate::dead_letters::{DeadLetter, DeadLetters};
use crate::erased::Envelope;
use crate::lifecycle::{Control, DesiredState, RunMode};
use crate::spec::{ChildPolicy, Overflow};
use crate::stats::{ActorStats, ActorStatus};

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SendError {
    #[error("it is being restarted: ask again in a moment")]
    Restarting,
    #[error("it is stopped")]
    Stopped,
    #[error("it has too much to do: its mailbox is full")]
    Full,
    #[error("it did not answer in time: look before asking again")]
    Deadline,
    #[error("it failed while working: look before asking again")]
    Interrupted,
}

pub(crate) struct ActorSlot {
    pub(crate) path: String,
    pub(crate) policy: ChildPolicy,
    pub(crate) stats: Arc<ActorStats>,
    pub(crate) address: ArcSwapOption<Addr<ActorCell>>,
    pub(crate) desired: watch::Sender<DesiredState>,
    /// It is true while the cell holds no actor.
    pub(crate) is_stopped: watch::Sender<bool>,
    pub(crate) current_generation: ArcSwapOption<GenerationHandle>,
    dead_letters: DeadLetters,
}

/// This lets the supervisor abort one generation.
#[derive(Debug)]
pub(crate) struct GenerationHandle {
    pub(crate) generation: u64,
    pub(crate) ended: CancellationToken,
}

impl ActorSlot {
    pub(crate) fn new(path: String, policy: ChildPolicy, dead_letters: DeadLetters) -> ActorSlot {
        let idle = DesiredState { mode: RunMode::Down(ActorStatus::Waiting), permit: 0, drain: false };
        ActorSlot {
            path,
            policy,
            stats: Arc::new(ActorStats::default()),
            address: ArcSwapOption::empty(),
            desired: watch::Sender::new(idle),
            is_stopped: watch::Sender::new(true),
            current_generation: ArcSwapOption::empty(),
            dead_letters,
        }
    }

    /// Sends an order of the runtime itself. These are few, and never refused for lack of room.
    pub(crate) fn control(&self, order: Control) {
        if let Some(address) = self.address.load_full() {
            address.do_send(order);
        }
    }

    fn record_dead_letter(&self, message: &'static str, error: SendError) -> SendError {
        self.stats.counts().refused += 1;
        let reason = match error {
            SendError::Full => "mailbox full",
            SendError::Restarting => "restarting",
            SendError::Stopped | SendError::Deadline | SendError::Interrupted => "stopped",
        };
        self.dead_letters.put(DeadLetter {
            at_ms: Utc::now().timestamp_millis(),
            to: self.path.clone(),
            message,
            reason,
        });
        error
    }

    fn down_reason(&self) -> SendError {
        if self.stats.status().keeps_messages() { SendError::Restarting } else { SendError::Stopped }
    }

    /// Puts a message into the mailbox, if there is room.
    pub(crate) fn put(&self, envelope: Envelope) -> Result<(), SendError> {
        self.reserve_room()?.do_send(envelope);
        Ok(())
    }

    /// Reserves room in the mailbox and returns its address.
    fn reserve_room(&self) -> Result<Arc<Addr<ActorCell>>, SendError> {
        let address = self.address.load_full().filter(|address| address.connected());
        match address {
            Some(address) if self.stats.status().keeps_messages() => {
                if self.stats.reserve(self.policy.mailbox.capacity) { Ok(address) } else { Err(SendError::Full) }
            }
            _ => Err(self.down_reason()),
        }
    }

    /// A message that finds no room is counted and dropped.
    pub(crate) fn tell_lossy(&self, envelope: Envelope) -> Result<(), SendError> {
        self.put(envelope).inspect_err(|_| self.stats.counts().refused += 1)
    }

    /// A message that finds no room is treated as the mailbox's policy says.
    pub(crate) fn tell(&self, envelope: Envelope) -> Result<(), SendError> {
        match self.policy.mailbox.overflow {
            Overflow::DropNewest => self.tell_lossy(envelope),
            Overflow::Refuse => self.put_or_dead_letter(envelope),
        }
    }

    /// A question is refused at once while the child is down.
    pub(crate) fn ask(&self, envelope: Envelope) -> Result<(), SendError> {
        if !self.stats.status().takes_messages() {
            return Err(self.down_reason());
        }
        self.put_or_dead_letter(envelope)
    }

    fn put_or_dead_letter(&self, envelope: Envelope) -> Result<(), SendError> {
        let message = envelope.0.message_name();
        self.put(envelope).map_err(|error| self.record_dead_letter(message, error))
    }

    pub(crate) fn set_desired(&self, desired: DesiredState) {
        self.desired.send_replace(desired);
        self.control(Control::Reconcile);
    }

    /// Abort the given generation at once.
    pub(crate) fn abort(&self, generation: u64) {
        if let Some(current) = self.current_generation.load_full()
            && current.generation == generation
        {
            current.ended.cancel();
        }
    }

    /// Whether the child may be asked for its state: no other request is pending, and it would answer soon.
    pub(crate) fn may_be_observed(&self) -> bool {
        self.stats.status() == ActorStatus::Running && !self.stats.being_observed.swap(true, Ordering::AcqRel)
    }
}
