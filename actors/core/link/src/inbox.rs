//! Commits a batch of documents: their effects, chain positions and parked documents in one transaction.
//!
//! Invariants:
//! - LK-4 Effects, the cursor of the peer and the heads of the tills move together or not at all.
//! - LK-5 While a document is parked, no later document of the same till is applied.
//! - LK-6 Two sessions of one peer cannot both move its cursor: the later transaction finds it moved and rolls back.

pub(crate) mod group;
pub mod incarnations;
mod origins;
pub mod parked;
mod planning;

use std::collections::BTreeMap;
use std::sync::Arc;

use db::database::Database;
use db::lease::{FenceError, LeaseLost};
use db::partitions::PartitionShare;
use db::writes::Writes;
use db::{Executor, QueryExt, SelectExt};
use domain::ids::{StoreId, TillAddress, TillId};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use migrations::link::inbox_cursor;
use runtime::clock::Clock;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ActiveValue::Set, DatabaseTransaction, DbErr, EntityTrait, FromQueryResult, Value};

use crate::apply::{Apply, ApplyOutcome, Peer};
use crate::archive;
use crate::chain::{ChainPosition, signed};
use crate::document::{DOCUMENTS, NumberedDocument, ReceivedDocument};
use crate::incoming::IncomingDocument;
use crate::recovery::{RecoveryError, RestoreDocuments};
use crate::session::LinkIncident;
use group::{PeerBatch, take_group};
use origins::OriginHeads;

/// Why a batch was not committed.
#[derive(Debug, thiserror::Error)]
pub enum TakeError {
    #[error(transparent)]
    Incident(#[from] LinkIncident),
    #[error("another session of the same node has gone on: this one ends")]
    Overtaken,
    #[error(transparent)]
    Fenced(#[from] LeaseLost),
    /// No process can ingest the batch now. It is retried until one can.
    #[error("nobody takes documents just now: {0}")]
    Nobody(String),
    #[error("the database refused the batch: {0}")]
    Database(#[from] DbErr),
}

impl From<FenceError> for TakeError {
    fn from(error: FenceError) -> TakeError {
        match error {
            FenceError::Fenced(fenced) => fenced.into(),
            FenceError::Database(error) => error.into(),
        }
    }
}

/// The result of a committed batch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CommittedBatch {
    pub place: ChainPosition,
    pub applied: u64,
    pub duplicate: u64,
    pub parked: u64,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, FromQueryResult)]
struct TillKey {
    store: String,
    till: i64,
}

impl TillKey {
    fn values(&self) -> [Value; 2] {
        [self.store.as_str().into(), self.till.into()]
    }
}

fn till_key(store: &StoreId, till: TillId) -> TillKey {
    TillKey { store: store.as_str().to_owned(), till: i64::from(till.0) }
}

fn key_of(document: &ReceivedDocument) -> TillKey {
    till_key(&document.origin.store, document.origin.till)
}

/// An operator says that a machine which was refused as replaced is the right one. The next machine of `peer` that
/// connects and is not the current one takes its place.
pub async fn trust_another(database: &Database, peer: &str) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    incarnations::trust_another(&transaction, peer).await?;
    transaction.commit().await
}

/// How far the documents of a peer have been applied here, and when the last ones were.
#[derive(Clone, Debug, PartialEq, Eq, sea_orm::FromQueryResult)]
pub struct PeerProgress {
    pub peer: String,
    pub applied_seq: i64,
    pub updated_ms: i64,
}

/// Lists every peer that has delivered documents.
pub async fn progress(db: &dyn Executor) -> Result<Vec<PeerProgress>, DbErr> {
    inbox_cursor::Entity::find().fetch_rows(db).await
}

/// How far the documents of `peer` are committed here.
pub async fn cursor(db: &dyn Executor, peer: &str) -> Result<ChainPosition, DbErr> {
    match inbox_cursor::Entity::find_by_id((peer.to_owned(), i32::from(DOCUMENTS))).fetch_optional(db).await? {
        Some(row) => ChainPosition::from_row(row.applied_seq, &row.chain),
        None => Ok(ChainPosition::default()),
    }
}

/// Apply `batch`, which follows directly on `before`, and commit it.
pub async fn take(
    database: &Database,
    apply: &dyn Apply,
    peer: &Peer,
    before: ChainPosition,
    batch: &[NumberedDocument],
) -> Result<CommittedBatch, TakeError> {
    if batch.is_empty() {
        return Ok(CommittedBatch { place: before, ..CommittedBatch::default() });
    }
    let group = vec![PeerBatch::new(peer, before, batch)?];
    Ok(take_group(database, &PartitionShare::Whole, apply, group).await?.remove(0))
}

/// Moves the cursor of `peer` from `applied` across a gap.
pub(crate) async fn skip(
    transaction: &DatabaseTransaction,
    peer: &Peer,
    applied: ChainPosition,
    place: ChainPosition,
) -> Result<(), TakeError> {
    if cursor(transaction, &peer.name).await? != applied {
        return Err(TakeError::Overtaken);
    }
    if let Some(till) = peer.till() {
        skip_origin(transaction, &till, place).await?;
    }
    Ok(begin_again_at(transaction, &peer.name, place).await?)
}

/// A till that has lost its own database must go on from here too, or its new documents would be taken for old ones.
pub(crate) async fn skip_till(
    transaction: &DatabaseTransaction,
    till: &TillAddress,
    place: ChainPosition,
) -> Result<(), DbErr> {
    if skip_origin(transaction, till, place).await? {
        begin_again_at(transaction, &till.to_string(), place).await?;
    }
    Ok(())
}

/// Returns false if the head of the till's chain is at `place` already, or further.
async fn skip_origin(
    transaction: &DatabaseTransaction,
    till: &TillAddress,
    place: ChainPosition,
) -> Result<bool, DbErr> {
    let key = till_key(&till.store, till.till);
    let mut heads = OriginHeads::lock_tills(transaction, [key.clone()]).await?;
    let is_behind = heads.skip_to(key, place);
    let mut writes = Writes::new(transaction);
    heads.write(&mut writes).await?;
    writes.flush().await?;
    Ok(is_behind)
}

/// An archive has no holes, so what it has from before a gap is deleted.
async fn begin_again_at(transaction: &DatabaseTransaction, peer: &str, place: ChainPosition) -> Result<(), DbErr> {
    archive::clear(transaction, peer).await?;
    move_cursor(transaction, peer, place).await
}

async fn move_cursor(transaction: &DatabaseTransaction, peer: &str, place: ChainPosition) -> Result<(), DbErr> {
    let advance = OnConflict::columns([inbox_cursor::Column::Peer, inbox_cursor::Column::Channel])
        .update_columns([
            inbox_cursor::Column::AppliedSeq,
            inbox_cursor::Column::Chain,
            inbox_cursor::Column::UpdatedMs,
        ])
        .to_owned();
    let row = cursor_row(peer, place, Clock::system().now_ms())?;
    inbox_cursor::Entity::insert(row).on_conflict(advance).execute(transaction).await.map(drop)
}

/// Recovers documents of tills that this node had applied and sent up before it was restored from an older copy.
pub struct ApplyAgain {
    pub me: Peer,
    /// Must not pass anything on: the node above already has it.
    pub apply: Arc<dyn Apply>,
}

impl RestoreDocuments for ApplyAgain {
    fn restore<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [ReceivedDocument],
    ) -> BoxFuture<'a, Result<(), RecoveryError>> {
        self.apply_again(transaction, documents).boxed()
    }
}

impl ApplyAgain {
    async fn apply_again(
        &self,
        transaction: &DatabaseTransaction,
        documents: &[ReceivedDocument],
    ) -> Result<(), RecoveryError> {
        if documents.is_empty() {
            return Ok(());
        }
        let documents: Vec<IncomingDocument> = documents.iter().map(IncomingDocument::from).collect();
        let mut heads = OriginHeads::lock(transaction, &documents).await?;
        let followed = heads.follow(&self.me, &documents);
        let is_known = followed.map_err(|incident| match incident {
            LinkIncident::Fork { .. } => RecoveryError::Forked,
            other => DbErr::Custom(other.to_string()).into(),
        })?;
        let lost = documents.iter().zip(is_known).filter_map(|(document, is_known)| (!is_known).then_some(document));
        let lost: Vec<&IncomingDocument> = lost.collect();

        let mut blocked_tills = parked::tills_with_parked(transaction, heads.keys()).await?;
        for &document in &lost {
            let reason = if blocked_tills.contains(&key_of(document)) {
                parked::blocked_reason()
            } else {
                match self.apply.apply(transaction, std::slice::from_ref(document)).await?.pop() {
                    Some(ApplyOutcome::Applied | ApplyOutcome::Duplicate) => continue,
                    Some(ApplyOutcome::Park { reason }) => reason,
                    Some(ApplyOutcome::Unsupported) => parked::unsupported_reason(document),
                    None => return Err(DbErr::Custom("no outcome came for a document".to_owned()).into()),
                }
            };
            blocked_tills.insert(key_of(document));
            parked::park(transaction, &self.me, &[(document, reason)]).await?;
        }

        record_as_received(transaction, &lost).await?;
        let mut writes = Writes::new(transaction);
        heads.write(&mut writes).await?;
        Ok(writes.flush().await?)
    }
}

/// Documents of tills that are recovered from above count as received from the tills: a till that lost its own database
/// too recovers them from here, and never reuses their numbers. A till's place in its own chain is its place in its
/// outbox.
async fn record_as_received(transaction: &DatabaseTransaction, documents: &[&IncomingDocument]) -> Result<(), DbErr> {
    let mut by_till: BTreeMap<TillKey, Vec<NumberedDocument>> = BTreeMap::new();
    for document in documents.iter().filter(|document| !document.origin.is_copy()) {
        let place = ChainPosition { sequence: document.origin.sequence, chain: document.origin.chain };
        by_till
            .entry(key_of(document))
            .or_default()
            .push(NumberedDocument::new(place, ReceivedDocument::clone(document)));
    }

    let now_ms = Clock::system().now_ms();
    for (TillKey { store, till }, documents) in by_till {
        let peer = format!("{store}/{till}");
        for run in documents.chunk_by(|one, next| one.place.sequence + 1 == next.place.sequence) {
            let Some((first, last)) = run.first().zip(run.last()) else { continue };
            if cursor(transaction, &peer).await?.sequence + 1 != first.place.sequence {
                archive::clear(transaction, &peer).await?;
            }
            archive::save(transaction, &peer, run, now_ms).await?;
            move_cursor(transaction, &peer, last.place).await?;
        }
    }
    Ok(())
}

fn cursor_row(peer: &str, place: ChainPosition, now_ms: i64) -> Result<inbox_cursor::ActiveModel, DbErr> {
    Ok(inbox_cursor::ActiveModel {
        peer: Set(peer.to_owned()),
        channel: Set(i32::from(DOCUMENTS)),
        applied_seq: Set(signed(place.sequence)?),
        chain: Set(place.chain.to_vec()),
        updated_ms: Set(now_ms),
    })
}
