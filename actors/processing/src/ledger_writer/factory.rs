//! Where an account book is kept and how an empty machine is made.

use std::path::PathBuf;
use std::sync::Arc;

use futures_util::future::BoxFuture;

use crate::book_lease::LeaseCandidate;
use crate::head_note::HeadNote;
use crate::store::index::RUN_IDS;
use crate::store::{BookStore, DatabaseStore, StoreError};

pub type OpenBookStore = dyn Fn() -> BoxFuture<'static, Result<Arc<dyn BookStore>, StoreError>> + Send + Sync;

/// Where a book is kept.
#[derive(Clone)]
pub enum BookLocation {
    /// No other process opens it.
    Own(Arc<OpenBookStore>),
    /// Owned by whichever process holds the lease.
    InTurn(LeaseCandidate),
}

/// How to open the store and make an empty machine, at every start.
pub struct LedgerFactory<M> {
    pub book: BookLocation,
    pub machine: Arc<dyn Fn() -> M + Send + Sync>,
    /// Called before the first request if the book was restored from a backup.
    pub restored: Arc<dyn Fn(&mut M) + Send + Sync>,
    pub seen: Option<HeadNote>,
    /// Transfers per index run. They leave memory together once the run is on disk.
    pub run_ids: usize,
}

impl<M> LedgerFactory<M> {
    /// A restore is not detected; the operator must declare it.
    pub fn new(
        book: BookLocation,
        machine: impl Fn() -> M + Send + Sync + 'static,
        restored: impl Fn(&mut M) + Send + Sync + 'static,
    ) -> LedgerFactory<M> {
        LedgerFactory { book, machine: Arc::new(machine), restored: Arc::new(restored), seen: None, run_ids: RUN_IDS }
    }

    /// A book in a SQLite file.
    pub fn in_file(
        file: PathBuf,
        machine: impl Fn() -> M + Send + Sync + 'static,
        restored: impl Fn(&mut M) + Send + Sync + 'static,
    ) -> LedgerFactory<M> {
        let seen = Some(HeadNote::beside(&file));
        let opening: Arc<OpenBookStore> = Arc::new(move || {
            let file = file.clone();
            Box::pin(async move { Ok(Arc::new(DatabaseStore::open_sqlite(&file).await?) as Arc<dyn BookStore>) })
        });
        LedgerFactory { seen, ..LedgerFactory::new(BookLocation::Own(opening), machine, restored) }
    }

    /// A book shared by several processes: each waits for the lease and then loads it.
    pub fn in_turn(
        candidate: LeaseCandidate,
        machine: impl Fn() -> M + Send + Sync + 'static,
        restored: impl Fn(&mut M) + Send + Sync + 'static,
    ) -> LedgerFactory<M> {
        LedgerFactory::new(BookLocation::InTurn(candidate), machine, restored)
    }
}

impl<M> Clone for LedgerFactory<M> {
    fn clone(&self) -> LedgerFactory<M> {
        LedgerFactory {
            book: self.book.clone(),
            machine: self.machine.clone(),
            restored: self.restored.clone(),
            seen: self.seen.clone(),
            run_ids: self.run_ids,
        }
    }
}
