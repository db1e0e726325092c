//! Where an account book is kept and how an empty machine is made.

use std::path::PathBuf;
use std::sync::Arc;

use futures_util::future::BoxFuture;

use crate::seen::Seen;
use crate::store::index::RUN_IDS;
use crate::store::{DatabaseStore, Store, StoreError};
use crate::turn::Queue;

pub type Opening = dyn Fn() -> BoxFuture<'static, Result<Arc<dyn Store>, StoreError>> + Send + Sync;

/// Where a book is kept.
#[derive(Clone)]
pub enum Book {
    /// No other process opens it.
    Own(Arc<Opening>),
    /// Owned by whichever process holds the lease.
    InTurn(Queue),
}

/// How to open the store and make an empty machine, at every start.
pub struct Making<M> {
    pub book: Book,
    pub machine: Arc<dyn Fn() -> M + Send + Sync>,
    /// Called before the first request if the book was restored from a backup.
    pub restored: Arc<dyn Fn(&mut M) + Send + Sync>,
    pub seen: Option<Seen>,
    /// Transfers per index run. They leave memory together once the run is on disk.
    pub run_ids: usize,
}

impl<M> Making<M> {
    /// A restore is not detected; the operator must declare it.
    pub fn new(
        book: Book,
        machine: impl Fn() -> M + Send + Sync + 'static,
        restored: impl Fn(&mut M) + Send + Sync + 'static,
    ) -> Making<M> {
        Making { book, machine: Arc::new(machine), restored: Arc::new(restored), seen: None, run_ids: RUN_IDS }
    }

    /// A book in a SQLite file.
    pub fn in_file(
        file: PathBuf,
        machine: impl Fn() -> M + Send + Sync + 'static,
        restored: impl Fn(&mut M) + Send + Sync + 'static,
    ) -> Making<M> {
        let seen = Some(Seen::beside(&file));
        let opening: Arc<Opening> = Arc::new(move || {
            let file = file.clone();
            Box::pin(async move { Ok(Arc::new(DatabaseStore::open_sqlite(&file).await?) as Arc<dyn Store>) })
        });
        Making { seen, ..Making::new(Book::Own(opening), machine, restored) }
    }

    /// A book shared by several processes: each waits for the lease and then loads it.
    pub fn in_turn(
        queue: Queue,
        machine: impl Fn() -> M + Send + Sync + 'static,
        restored: impl Fn(&mut M) + Send + Sync + 'static,
    ) -> Making<M> {
        Making::new(Book::InTurn(queue), machine, restored)
    }
}

impl<M> Clone for Making<M> {
    fn clone(&self) -> Making<M> {
        Making {
            book: self.book.clone(),
            machine: self.machine.clone(),
            restored: self.restored.clone(),
            seen: self.seen.clone(),
            run_ids: self.run_ids,
        }
    }
}
