//! Opens a book: at once if only this process uses it, otherwise after acquiring the lease.

use std::sync::Arc;

use arc_swap::ArcSwapOption;
use runtime::clock::Clock;
use tokio::sync::{mpsc, watch};

use super::{KeeperState, LedgerFactory, LedgerHandle, OpenLedger, QUEUE_MAX, WriteLoop};
use crate::book_lease::{BookLease, LeaseCandidate};
use crate::machine::LedgerMachine;
use crate::store::{BookStore, StoreError};

/// Loads the book and connects the [`LedgerHandle`] to it.
pub(super) struct LedgerOpener<M> {
    pub(super) factory: LedgerFactory<M>,
    pub(super) handle: LedgerHandle<M>,
    pub(super) clock: Clock,
    pub(super) see: watch::Sender<KeeperState>,
    pub(super) turn: ArcSwapOption<BookLease>,
}

impl<M: LedgerMachine + Send + 'static> LedgerOpener<M> {
    /// Return the writer, ready to run.
    pub(super) async fn open(
        self: &Arc<Self>,
        store: Arc<dyn BookStore>,
        turn: Option<Arc<BookLease>>,
    ) -> Result<WriteLoop<M>, StoreError> {
        let (queue, jobs) = mpsc::channel(QUEUE_MAX);
        let writing = WriteLoop::load(self.clone(), store, jobs).await?;
        let inside = OpenLedger { queue, store: writing.store.clone(), blocks: writing.blocks.clone(), turn };
        self.handle.inside.store(Some(Arc::new(inside)));
        Ok(writing)
    }

    /// # Panics
    /// If the lease is lost or the book cannot be read. After the restart the process waits for the lease again.
    pub(super) async fn in_turn(self: Arc<Self>, queue: LeaseCandidate) {
        let turn = Arc::new(queue.wait().await);
        self.turn.store(Some(turn.clone()));
        let keeping = turn.clone();
        let serving = async {
            let opened = self.open(Arc::new(turn.store()), Some(turn.clone())).await;
            opened.unwrap_or_else(|error| panic!("the account book was not loaded: {error}")).run().await;
        };
        tokio::select! {
            () = serving => {}
            () = keeping.renew_until_lost() => panic!("another process has taken over the account book"),
        }
    }
}
