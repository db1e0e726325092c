//! Opens a book: at once if only this process uses it, otherwise after acquiring the lease.

use std::sync::Arc;

use arc_swap::ArcSwapOption;
use runtime::clock::Clock;
use tokio::sync::{mpsc, watch};

use super::{Door, Inside, KeeperState, Making, QUEUE_MAX, Writing};
use crate::machine::Machine;
use crate::store::{Store, StoreError};
use crate::turn::{Queue, Turn};

/// Loads the book and connects the [`Door`] to it.
pub(super) struct Opener<M> {
    pub(super) making: Making<M>,
    pub(super) door: Door<M>,
    pub(super) clock: Clock,
    pub(super) see: watch::Sender<KeeperState>,
    pub(super) turn: ArcSwapOption<Turn>,
}

impl<M: Machine + Send + 'static> Opener<M> {
    /// Return the writer, ready to run.
    pub(super) async fn open(
        self: &Arc<Self>,
        store: Arc<dyn Store>,
        turn: Option<Arc<Turn>>,
    ) -> Result<Writing<M>, StoreError> {
        let (queue, jobs) = mpsc::channel(QUEUE_MAX);
        let writing = Writing::load(self.clone(), store, jobs).await?;
        let inside = Inside { queue, store: writing.store.clone(), blocks: writing.blocks.clone(), turn };
        self.door.inside.store(Some(Arc::new(inside)));
        Ok(writing)
    }

    /// # Panics
    /// If the lease is lost or the book cannot be read. After the restart the process waits for the lease again.
    pub(super) async fn in_turn(self: Arc<Self>, queue: Queue) {
        let turn = Arc::new(queue.wait().await);
        self.turn.store(Some(turn.clone()));
        let keeping = turn.clone();
        let serving = async {
            let opened = self.open(Arc::new(turn.store()), Some(turn.clone())).await;
            opened.unwrap_or_else(|error| panic!("the account book was not loaded: {error}")).run().await;
        };
        tokio::select! {
            () = serving => {}
            () = keeping.keep() => panic!("another process has taken over the account book"),
        }
    }
}
