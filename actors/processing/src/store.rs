//! The account book on disk: blocks in order, the rows of the machine, and pages of accounts for a quick start.
//!
//! Invariants:
//! - Blocks are numbered from 1 without holes, and each carries the hash of the one before it.
//! - A block, its rows and its pages are written all or none, and are durable when [`BookStore::append`] returns.
//! - Rows are always as of the last block. Pages may be older and record their block; they are derived, never queried.
//!
//! Must never: change or remove a block.

pub mod block;
pub mod database;
pub mod export;
mod filter;
pub mod index;
pub mod rounds;
pub mod run;
pub mod verify;

use async_trait::async_trait;
use db::lease::LeaseLost;
use sea_orm::{DbErr, RuntimeErr, sqlx};

pub use block::{AccountPage, Block, BookHead, StateRow};
pub use database::DatabaseStore;
pub use index::TransferIndex;
pub use rounds::Rounds;
use run::{RunHead, RunPage};

/// Most bytes of blocks read at once: room for two of the largest usual ones, and little enough for a phone.
const READ_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A page as it was saved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SavedPage {
    pub page: AccountPage,
    /// The block after which it was saved.
    pub as_of: u64,
}

#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    #[error("block {got} does not follow block {head} of the account book")]
    OutOfOrder { head: u64, got: u64 },
    #[error("block {block} was made for another book: was the book restored, or does another process write to it?")]
    OtherBook { block: u64 },
    #[error("block {block} does not hash to what it says")]
    HashWrong { block: u64 },
    #[error("the account book is damaged: {what}; verify it, and restore it from a copy or from the other nodes")]
    Damaged { what: String },
    #[error("the disk of the account book is full: make room, then go on")]
    Full,
    #[error("it is not known whether block {block} was written: load the account book again")]
    Unsure { block: u64, cause: String },
    #[error(transparent)]
    Fenced(#[from] LeaseLost),
    #[error("the account book could not be read or written")]
    Database(#[source] DbErr),
    #[error("the account book cannot be loaded: {0}")]
    Refused(String),
}

impl From<DbErr> for StoreError {
    fn from(error: DbErr) -> StoreError {
        match &error {
            DbErr::Query(RuntimeErr::SqlxError(cause)) if matches!(**cause, sqlx::Error::ColumnDecode { .. }) => {
                StoreError::damaged(cause.to_string())
            }
            DbErr::Type(_) | DbErr::TryIntoErr { .. } => StoreError::damaged(error.to_string()),
            _ => StoreError::Database(error),
        }
    }
}

impl StoreError {
    pub fn damaged(what: impl Into<String>) -> StoreError {
        StoreError::Damaged { what: what.into() }
    }
}

/// Receives a book's contents in this order: pages, rows, blocks.
pub trait BookSink: Send {
    /// Spaces whose rows are not needed.
    fn leaves_out(&self) -> &'static [u16] {
        &[]
    }
    /// Pages come by number.
    fn page(&mut self, page: SavedPage) -> Result<(), StoreError>;
    /// Rows come ordered by space and key, and always have a value.
    fn row(&mut self, row: StateRow) -> Result<(), StoreError>;
    /// The first block that is needed, asked after pages and rows. `oldest` is the oldest `as_of` of the pages.
    ///
    /// Implementations that save pages in rotation override it with [`Rounds::replay_from`]: accounts that were opened
    /// in a block may be on a page that was never saved.
    fn replay_from(&mut self, oldest: Option<u64>) -> u64 {
        oldest.map_or(1, |block| block + 1)
    }
    /// Blocks come in order, up to the last.
    fn block(&mut self, block: Block) -> Result<(), StoreError>;
}

/// One node's account book. It is shared: reading goes on while a block is written.
#[async_trait]
pub trait BookStore: Send + Sync {
    /// Write the next block, with the pages saved as of it. Repeating the last block changes nothing.
    async fn append(&self, block: Block, pages: Vec<AccountPage>) -> Result<(), StoreError>;

    /// Stream everything needed to resume after the last block, using little memory.
    async fn load(&self, into: &mut dyn BookSink) -> Result<BookHead, StoreError>;

    /// Rows with `from <= key < to`, by key, at most `limit`.
    async fn rows(&self, space: u16, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<StateRow>, StoreError>;

    /// The spaces that have rows.
    async fn spaces(&self) -> Result<Vec<u16>, StoreError>;

    /// Blocks from number `from`, in order: at most `limit` (fewer when they are big; none only after the last).
    async fn blocks(&self, from: u64, limit: usize) -> Result<Vec<Block>, StoreError>;

    /// Pages from number `from`, in order, at most `limit`.
    async fn pages(&self, from: u32, limit: usize) -> Result<Vec<SavedPage>, StoreError>;

    /// The last block.
    async fn head(&self) -> Result<BookHead, StoreError>;

    // Runs of the index of old transfers: derived, see [`index`].

    /// Save part of a new run. The run takes effect only when its head is saved.
    async fn save_run_pages(&self, pages: Vec<RunPage>) -> Result<(), StoreError>;
    async fn save_run(&self, run: RunHead) -> Result<(), StoreError>;
    async fn runs(&self) -> Result<Vec<RunHead>, StoreError>;
    async fn run_page(&self, run: u32, page: u32) -> Result<Option<Vec<u8>>, StoreError>;
    async fn forget_runs(&self) -> Result<(), StoreError>;
}
