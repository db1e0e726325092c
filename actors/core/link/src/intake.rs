//! Where sessions hand received documents: to this process's database, or to the process that owns their partition.

mod group_commit;

use std::sync::Arc;

use db::database::Database;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;

use crate::apply::{Apply, Peer};
use crate::chain::ChainPosition;
use crate::document::NumberedDocument;
use crate::inbox::{self, CommittedBatch, TakeError};

pub use group_commit::{GroupIntake, POSTGRES_GROUPS_MAX};

/// Commits documents to the node's database.
pub trait DocumentIntake: Send + Sync + 'static {
    /// Apply `batch`, which follows directly on `before`, and answer when it is committed. A batch that was offered
    /// before may have been committed meanwhile.
    fn take<'a>(
        &'a self,
        peer: &'a Peer,
        before: ChainPosition,
        batch: &'a [NumberedDocument],
    ) -> BoxFuture<'a, Result<CommittedBatch, TakeError>>;
}

/// Commits each batch at once, in a transaction of its own.
pub struct LocalIntake {
    pub database: Database,
    pub apply: Arc<dyn Apply>,
}

impl DocumentIntake for LocalIntake {
    fn take<'a>(
        &'a self,
        peer: &'a Peer,
        before: ChainPosition,
        batch: &'a [NumberedDocument],
    ) -> BoxFuture<'a, Result<CommittedBatch, TakeError>> {
        inbox::take(&self.database, self.apply.as_ref(), peer, before, batch).boxed()
    }
}
