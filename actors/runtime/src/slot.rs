//! A child's slot in its node. References point at it, whether or not the child is running.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use actix::prelude::Addr;
use arc_swap::ArcSwapOption;
use chrono::Utc;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::dead_letters::{DeadLetter, DeadLetters};
use crate::erased::Envelope;
use crate::host::{Control, Host, Mode, Wanted};
use crate::reference::SendError;
use crate::spec::{Overflow, Policy};
use crate::stats::{Stats, Status};

pub(crate) struct Slot {
    pub(crate) path: String,
    pub(crate) policy: Policy,
    pub(crate) stats: Arc<Stats>,
    pub(crate) address: ArcSwapOption<Addr<Host>>,
    pub(crate) wanted: watch::Sender<Wanted>,
    pub(crate) at_rest: watch::Sender<bool>,
    pub(crate) life: ArcSwapOption<Life>,
    dead_letters: DeadLetters,
}

/// What is needed to cut off one generation.
#[derive(Debug)]
pub(crate) struct Life {
    pub(crate) generation: u64,
    pub(crate) ended: CancellationToken,
}

impl Slot {
    pub(crate) fn new(path: String, policy: Policy, dead_letters: DeadLetters) -> Slot {
        let idle = Wanted { mode: Mode::Down(Status::Waiting), start: 0, drain: false };
        Slot {
            path,
            policy,
            stats: Arc::new(Stats::default()),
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
    fn place(&self) -> Result<Arc<Addr<Host>>, SendError> {
        let address = self.address.load_full().filter(|address| address.connected());
        match address {
            Some(address) if self.stats.status().keeps_messages() => {
                if self.stats.reserve(self.policy.mailbox.capacity) { Ok(address) } else { Err(SendError::Full) }
            }
            _ => Err(self.down_reason()),
        }
    }

    /// A message that finds no room is counted and dropped.
    pub(crate) fn nudge(&self, envelope: Envelope) -> Result<(), SendError> {
        self.put(envelope).inspect_err(|_| self.stats.counts().refused += 1)
    }

    /// A message that finds no room is treated as the mailbox's policy says.
    pub(crate) fn tell(&self, envelope: Envelope) -> Result<(), SendError> {
        match self.policy.mailbox.overflow {
            Overflow::DropNewest => self.nudge(envelope),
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

    pub(crate) fn want(&self, wanted: Wanted) {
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
        self.stats.status() == Status::Running && !self.stats.being_observed.swap(true, Ordering::AcqRel)
    }
}
