//! The orders that a supervisor gives to the cell of an actor, and the reports that the cell sends back.

use actix::{Message, Recipient};

use crate::stats::ActorStatus;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RunMode {
    Run,
    Pause,
    /// The cell holds no actor, and is shown with this status.
    Down(ActorStatus),
    /// The node is shutting down: the cell itself ends.
    Gone,
}

/// The supervisor wants a child to be in this state.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DesiredState {
    pub(crate) mode: RunMode,
    /// Permissions to start are numbered, and this is the last. An actor that an earlier one started is replaced.
    pub(crate) permit: u64,
    /// The actor handles its queued messages before it goes down.
    pub(crate) drain: bool,
}

#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) enum Control {
    /// The [`DesiredState`] has changed.
    Reconcile,
    /// A task of the given generation unwound.
    TaskPanicked {
        generation: u64,
        text: String,
    },
    /// The actor fails on purpose, for tests of the supervision.
    PanicInHandler,
    PanicInTask,
}

#[derive(Debug)]
pub(crate) enum FailureCause {
    Panicked(String),
    NotStarted(String),
    CellLost,
}

/// The actor that was started with `permit` is gone.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Down {
    pub(crate) path: String,
    pub(crate) permit: u64,
    pub(crate) cause: FailureCause,
}

/// The actor that was started with `permit` is running.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Up {
    pub(crate) path: String,
    pub(crate) permit: u64,
}

/// A cell sends its reports here. Both recipients share the supervisor's mailbox, so the reports keep their order.
#[derive(Clone)]
pub(crate) struct SupervisorRecipients {
    pub(crate) up: Recipient<Up>,
    pub(crate) down: Recipient<Down>,
}
