//! A child's slot in its node. References point at it, whether or not the child is running.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use actix::prelude::Addr;
use arc_swap::ArcSwapOption;
use chrono::Utc;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::actor_cell::{ActorCell, Control, DesiredState, RunMode};
use crate::dead_letters::{DeadLetter, DeadLetters};
use crate::erased::Envelope;
use crate::reference::SendError;
use crate::spec::{ChildPolicy, Overflow};
use crate::stats::{ActorStats, ActorStatus};

pub(crate) struct ActorSlot {
    pub(crate) path: String,
    pub(crate) policy: ChildPolicy,
    pub(crate) stats: Arc<ActorStats>,
    pub(crate) address: ArcSwapOption<Addr<ActorCell>>,
    pub(crate) wanted: watch::Sender<DesiredState>,
    pub(crate) at_rest: watch::Sender<bool>,
    pub(crate) life: ArcSwapOption<GenerationHandle>,
    dead_letters: DeadLetters,
}

/// What is needed to cut off one generation.
#[derive(Debug)]
pub(crate) struct GenerationHandle {
    pub(crate) generation: u64,
    pub(crate) ended: CancellationToken,
}

impl ActorSlot {
    pub(crate) fn new(path: String, policy: ChildPolicy, dead_letters: DeadLetters) -> ActorSlot {
        let idle = DesiredState { mode: RunMode::Down(ActorStatus::Waiting), start: 0, drain: false };
        ActorSlot {
            path,
            policy,
            stats: Arc::new(ActorStats::default()),
            address: ArcSwapOption::empty(),
            wanted: watch::Sender::new(idle),
            at_rest: watch::Sender::new(true),
            life: ArcSwapOption::empty(),
            dead_letters,
        }
    }

    /// Orders of the runtime itself: few, never refused for lack of room.
    pub(crate) fn control(&self, order: Control) {
        if let Some(address) = self.address.load_full() {
            address.do_send(order);
        }
    }

    fn bury(&self, message: &'static str, error: SendError) -> SendError {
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
        self.place()?.do_send(envelope);
        Ok(())
    }

    /// Reserves room in the mailbox and returns its address.
    fn place(&self) -> Result<Arc<Addr<ActorCell>>, SendError> {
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
            Overflow::Refuse => self.put_or_bury(envelope),
        }
    }

    /// A question is refused at once while the child is down.
    pub(crate) fn ask(&self, envelope: Envelope) -> Result<(), SendError> {
        if !self.stats.status().takes_messages() {
            return Err(self.down_reason());
        }
        self.put_or_bury(envelope)
    }

    fn put_or_bury(&self, envelope: Envelope) -> Result<(), SendError> {
        let message = envelope.0.message_name();
        self.put(envelope).map_err(|error| self.bury(message, error))
    }

    pub(crate) fn want(&self, wanted: DesiredState) {
        self.wanted.send_replace(wanted);
        self.control(Control::Attend);
    }

    /// Abort the given generation at once.
    pub(crate) fn cut(&self, generation: u64) {
        if let Some(life) = self.life.load_full().filter(|life| life.generation == generation) {
            life.ended.cancel();
        }
    }

    /// Whether the child may be asked for its state: no other request is pending, and it would answer soon.
    pub(crate) fn may_be_observed(&self) -> bool {
        self.stats.status() == ActorStatus::Running && !self.stats.being_observed.swap(true, Ordering::AcqRel)
    }
}
