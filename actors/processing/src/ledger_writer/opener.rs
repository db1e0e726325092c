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
    pub(super) state: watch::Sender<KeeperState>,
    pub(super) lease: ArcSwapOption<BookLease>,
}

impl<M: LedgerMachine + Send + 'static> LedgerOpener<M> {
    /// Return the writer, ready to run.
    pub(super) async fn open(
        self: &Arc<Self>,
        store: Arc<dyn BookStore>,
        lease: Option<Arc<BookLease>>,
    ) -> Result<WriteLoop<M>, StoreError> {
        let (queue, jobs) = mpsc::channel(QUEUE_MAX);
        let writing = WriteLoop::load(self.clone(), store, jobs).await?;
        let ledger = OpenLedger { queue, store: writing.store.clone(), blocks: writing.blocks.clone(), lease };
        self.handle.ledger.store(Some(Arc::new(ledger)));
        Ok(writing)
    }

    /// # Panics
    /// If the lease is lost or the book cannot be read. After the restart the process waits for the lease again.
    pub(super) async fn in_turn(self: Arc<Self>, candidate: LeaseCandidate) {
        let lease = Arc::new(candidate.wait().await);
        self.lease.store(Some(lease.clone()));
        let renewed = lease.clone();
        let serving = async {
            let opened = self.open(Arc::new(lease.store()), Some(lease.clone())).await;
            opened.unwrap_or_else(|error| panic!("the account book was not loaded: {error}")).run().await;
        };
        tokio::select! {
            () = serving => {}
            () = renewed.renew_until_lost() => panic!("another process has taken over the account book"),
        }
    }
}
