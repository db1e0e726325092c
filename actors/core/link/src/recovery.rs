//! A database that was restored from an older copy recovers from the node above what it had sent up and lost.
//!
//! The recovery begins after the last document that was acknowledged and ends at the cursor of the node above. Each
//! batch is committed together with a progress record, so that an interruption loses nothing.
//! Pending outbox documents that are not among the recovered ones follow at the end, under new numbers: a number is
//! never used twice.

use std::time::Duration;

use db::database::Database;
use db::{QueryExt, SelectExt};
use futures_util::future::BoxFuture;
use migrations::link::recovery;
use runtime::clock::Clock;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ActiveValue::Set, ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter};

use crate::apply::Peer;
use crate::chain::{ChainPosition, signed};
use crate::document::{DOCUMENTS, NumberedDocument, ReceivedDocument};
use crate::session::LinkIncident;
use crate::{archive, identity, outbox};

/// How long the node above has to send the next batch of what was lost.
pub(crate) const BACKFILL_TIMEOUT: Duration = Duration::from_secs(30);

/// Says why documents could not be put back into this database.
#[derive(Debug, thiserror::Error)]
pub enum RecoveryError {
    #[error("the database of this node failed: {0}")]
    Database(#[from] DbErr),
    /// Two series of receipts cannot be merged, because each number is on a customer's paper.
    #[error(
        "this machine and another one have both sold as the same till. Give a new code to the other one, or to this one \
         in an empty folder; then take the receipts of this data folder with `store-node salvage` at the store's server"
    )]
    Forked,
}

/// Recovers what this node had sent up and lost.
pub trait RestoreDocuments: Send + Sync + 'static {
    /// `documents` are those that are missing in this database, in the order of the link; none at all if it was
    /// compared and nothing was missing. Must have no side effects outside this database, because those have already
    /// happened. An error aborts the batch, which is then requested again.
    fn restore<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [ReceivedDocument],
    ) -> BoxFuture<'a, Result<(), RecoveryError>>;
}

/// Mark a new or restored database as compared when there is nothing to recover.
pub(crate) async fn finish_without_recovery(
    database: &Database,
    restore: Option<&dyn RestoreDocuments>,
) -> Result<(), RecoveryError> {
    let transaction = database.begin().await?;
    if let Some(restore) = restore {
        restore.restore(&transaction, &[]).await?;
    }
    identity::mark_compared(&transaction).await?;
    Ok(transaction.commit().await?)
}

/// End an interrupted recovery where it stopped. The node above may have been restored since, so the rest is left to
/// the next comparison, which also sends it the recovered documents again if it has lost them.
pub(crate) async fn end_interrupted(database: &Database, me: &Peer) -> Result<(), DbErr> {
    let Some(row) = recovery::Entity::find_by_id(i32::from(DOCUMENTS)).fetch_optional(&database.reader).await? else {
        return Ok(());
    };
    let transaction = database.begin().await?;
    end_at(&transaction, ChainPosition::from_row(row.seq, &row.chain)?, me).await?;
    transaction.commit().await
}

/// Count everything up to `place` as acknowledged, and renumber the pending documents to follow it. Returns how many.
async fn end_at(transaction: &DatabaseTransaction, place: ChainPosition, me: &Peer) -> Result<u64, DbErr> {
    recovery::Entity::delete_many()
        .filter(recovery::Column::Channel.eq(i32::from(DOCUMENTS)))
        .execute(transaction)
        .await?;
    let till = me.till();
    outbox::rebase(transaction, place, till.as_ref().map(|address| (&address.store, address.till))).await
}

/// The progress of a recovery.
pub(crate) struct RecoveryProgress {
    peer: String,
    pub(crate) place: ChainPosition,
    upto: ChainPosition,
    documents: u64,
}

impl RecoveryProgress {
    /// Begins to recover the documents after `place`.
    pub(crate) fn begin(peer: &str, place: ChainPosition, upto: ChainPosition) -> RecoveryProgress {
        tracing::warn!(
            above = peer,
            from = place.sequence,
            upto = upto.sequence,
            "this database is an old copy: recovering its sent documents from the node above"
        );
        RecoveryProgress { peer: peer.to_owned(), place, upto, documents: 0 }
    }

    pub(crate) fn is_done(&self) -> bool {
        self.place == self.upto
    }

    /// Commit a recovered batch. `last` is its end, as returned by [`RecoveryProgress::verify_batch`].
    pub(crate) async fn commit_batch(
        &mut self,
        database: &Database,
        restore: &dyn RestoreDocuments,
        batch: &[NumberedDocument],
        last: ChainPosition,
    ) -> Result<(), RecoveryError> {
        let transaction = database.begin().await?;
        let present_ids = outbox::remove_delivered(&transaction, batch).await?;
        let lost =
            batch.iter().map(|numbered| &numbered.document).filter(|document| !present_ids.contains(&document.id));
        let lost: Vec<ReceivedDocument> = lost.cloned().collect();
        restore.restore(&transaction, &lost).await?;
        archive::save(&transaction, archive::OWN, batch, Clock::system().now_ms()).await?;

        let documents = self.documents + batch.len() as u64;
        let row = recovery::ActiveModel {
            channel: Set(i32::from(DOCUMENTS)),
            seq: Set(signed(last.sequence)?),
            chain: Set(last.chain.to_vec()),
            documents: Set(signed(documents)?),
        };
        let advance = OnConflict::column(recovery::Column::Channel)
            .update_columns([recovery::Column::Seq, recovery::Column::Chain, recovery::Column::Documents])
            .to_owned();
        recovery::Entity::insert(row).on_conflict(advance).execute(&transaction).await?;
        transaction.commit().await?;

        self.place = last;
        self.documents = documents;
        Ok(())
    }

    /// Renumber the pending documents to follow the recovered ones, and mark the database as compared.
    pub(crate) async fn finish(self, database: &Database, me: &Peer) -> Result<(), DbErr> {
        let transaction = database.begin().await?;
        if !self.is_done() {
            // Copies have filled the rest, and an archive has no holes.
            archive::clear(&transaction, archive::OWN).await?;
        }
        let waiting = end_at(&transaction, self.upto, me).await?;
        identity::mark_compared(&transaction).await?;
        transaction.commit().await?;
        tracing::warn!(documents = self.documents, waiting, "the lost documents have been recovered");
        Ok(())
    }

    /// Verify a batch and return its end. Documents must be consecutive.
    pub(crate) fn verify_batch(&self, batch: &[NumberedDocument]) -> Result<ChainPosition, LinkIncident> {
        let mut place = self.place;
        for numbered in batch {
            let theirs = numbered.place;
            let next = place.next(numbered.document.id, &numbered.document.body);
            place = if next == theirs {
                theirs
            } else if theirs.sequence != next.sequence {
                let expected = next.sequence;
                let theirs = theirs.sequence;
                return Err(LinkIncident::Hole { whose: self.peer.clone(), expected, theirs });
            } else {
                return Err(super::session::fork(&self.peer, next, theirs));
            };
        }

        if place.sequence > self.upto.sequence || batch.is_empty() {
            let what = format!("it gives back up to document {}, where it had {}", place.sequence, self.upto.sequence);
            return Err(LinkIncident::Protocol { whose: self.peer.clone(), what });
        }
        Ok(place)
    }
}
