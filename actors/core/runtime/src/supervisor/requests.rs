//! The messages that a node sends to its supervisor, and the orders that an operator may give.

use std::str::FromStr;
use std::sync::Arc;

use actix::Message;

use super::child::Child;
use crate::inspection::NodeView;
use crate::slot::ActorSlot;

/// An operator's order to one child.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(prefix = "ordered_", serialize_all = "snake_case")]
pub enum SupervisorOrder {
    Restart,
    Stop,
    Start,
    Pause,
    Resume,
    /// For tests of the supervision: fail in a handler, or in a task.
    PanicInHandler,
    PanicInTask,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no order \"{0}\": use restart, stop, start, pause or resume")]
pub struct NoSuchOrder(String);

/// The orders an operator may give by name; failing on purpose is not among them.
impl FromStr for SupervisorOrder {
    type Err = NoSuchOrder;

    fn from_str(name: &str) -> Result<SupervisorOrder, NoSuchOrder> {
        match name {
            "restart" => Ok(SupervisorOrder::Restart),
            "stop" => Ok(SupervisorOrder::Stop),
            "start" => Ok(SupervisorOrder::Start),
            "pause" => Ok(SupervisorOrder::Pause),
            "resume" => Ok(SupervisorOrder::Resume),
            _ => Err(NoSuchOrder(name.to_owned())),
        }
    }
}

#[derive(Debug, Message)]
#[rtype(result = "Result<(), NoSuchActor>")]
pub(crate) struct Give {
    pub(crate) path: String,
    pub(crate) order: SupervisorOrder,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no actor \"{path}\" on this node")]
pub struct NoSuchActor {
    pub(crate) path: String,
}

/// Start one child as planned; answers when it is up, has failed once, or the plan is void.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Launch {
    pub(crate) index: usize,
    pub(crate) plan: u64,
}

#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Ping;

#[derive(Debug, Message)]
#[rtype(result = "NodeView")]
pub(crate) struct Look;

/// Start a new child. It is built on the supervisor's thread. The answer is `None` if it was not added.
#[derive(Message)]
#[rtype(result = "Option<Arc<ActorSlot>>")]
pub(crate) struct AddChild {
    pub(crate) group: String,
    pub(crate) build: Box<dyn FnOnce() -> Child + Send>,
}

/// Stop a child and forget it. The answer comes when it has stopped.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct RemoveChild {
    pub(crate) path: String,
}

/// Stop everything, last started first. Answers with the paths that did not stop in time and were cut off.
#[derive(Debug, Message)]
#[rtype(result = "Vec<String>")]
pub(crate) struct Shutdown;
