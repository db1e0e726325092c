//! A generation of an actor, and the tasks that end with it.

use std::sync::Arc;

use futures_util::future::LocalBoxFuture;
use tokio_util::sync::CancellationToken;

use crate::lifecycle::Control;
use crate::panics;
use crate::slot::ActorSlot;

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
