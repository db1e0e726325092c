//! Commits a batch of documents: their effects, chain positions and parked documents in one transaction.
//!
//! Invariants:
//! - LK-4 Effects, the cursor of the peer and the heads of the tills move together or not at all.
//! - LK-5 While a document is parked, no later document of the same till is applied.
//! - LK-6 Two sessions of one peer cannot both move its cursor: the later transaction finds it moved and rolls back.

pub(crate) mod incarnations;
pub mod parked;
mod planning;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chrono::Utc;
use db::database::Database;
use db::lease::{Fence, FenceError, LeaseLost};
use db::writes::Writes;
use db::{Executor, QueryExt, SelectExt};
use domain::ids::{StoreId, TillId};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use migrations::link::{inbox_cursor, origin_head};
use sea_orm::sea_query::{Expr, InsertStatement, OnConflict};
use sea_orm::{
    ActiveValue::Set, ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, FromQueryResult, QueryFilter, QuerySelect,
    QueryTrait,
};

use crate::apply::{Apply, ApplyOutcome, Peer};
use crate::archive;
use crate::chain::{ChainPosition, signed};
use crate::document::{DOCUMENTS, NumberedDocument, ReceivedDocument};
use crate::recovery::RestoreDocuments;
use crate::session::{LinkIncident, fork};
use planning::{BatchPlan, ReasonsByIndex, has_followers, plan_batch, select_documents, tally_outcomes};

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
    take_under(database, None, apply, peer, before, batch).await
}

/// Like [`take`], but with a `fence` it commits only while that lease is held.
pub async fn take_under(
    database: &Database,
    fence: Option<&Fence>,
    apply: &dyn Apply,
    peer: &Peer,
    before: ChainPosition,
    batch: &[NumberedDocument],
) -> Result<CommittedBatch, TakeError> {
    let Some(last) = batch.last() else { return Ok(CommittedBatch { place: before, ..CommittedBatch::default() }) };
    check_origins(peer, batch)?;
    let documents: Vec<ReceivedDocument> = batch.iter().map(|numbered| numbered.document.clone()).collect();

    // These are collected over the attempts.
    let mut refused = ReasonsByIndex::new();
    loop {
        let transaction = database.begin().await?;
        if let Some(fence) = fence {
            fence.check(&transaction).await?;
        }
        move_cursor(&transaction, peer, before, last.place).await?;
        let FollowedOrigins { heads, known } =
            follow_origins(&transaction, &peer.name, &documents, ChainStart::AtTheHead).await?;
        let blocked_tills = parked::tills_with_parked(&transaction, heads.keys()).await?;
        let BatchPlan { to_apply, mut to_park } = plan_batch(&documents, &known, &blocked_tills, &refused);

        let offered = select_documents(&documents, &to_apply);
        let outcomes = if offered.is_empty() { Vec::new() } else { apply.apply(&transaction, peer, &offered).await? };
        let tally = tally_outcomes(&documents, &to_apply, outcomes)?;
        if has_followers(&documents, &to_apply, &tally.refused) {
            // Documents after a refused one were applied. Roll back, and retry with the refused ones set aside.
            transaction.rollback().await?;
            refused.extend(tally.refused);
            continue;
        }

        to_park.extend(tally.refused);
        let to_park: Vec<_> = to_park.into_iter().map(|(index, reason)| (&documents[index], reason)).collect();
        parked::park(&transaction, peer, &to_park).await?;

        let mut writes = Writes::new(&transaction);
        writes.add(upsert_heads(heads)?).await?;
        archive::add(&mut writes, &peer.name, batch, Utc::now().timestamp_millis()).await?;
        writes.flush().await?;
        transaction.commit().await?;
        return Ok(CommittedBatch {
            place: last.place,
            applied: tally.applied,
            duplicate: known.len() as u64 + tally.duplicate,
            parked: to_park.len() as u64,
        });
    }
}

/// Fails if `peer` delivers a document of a till that it may not speak for.
fn check_origins(peer: &Peer, batch: &[NumberedDocument]) -> Result<(), LinkIncident> {
    for numbered in batch {
        let origin = &numbered.document.origin;
        if !peer.speaks_for(origin) {
            let origin = format!("{}/{}", origin.store, origin.till);
            return Err(LinkIncident::NotItsOwn { whose: peer.name.clone(), origin });
        }
    }
    Ok(())
}

/// Recovers documents of tills that this node had applied and sent up before it was restored from an older copy. If
/// nothing of a till is left here, its documents may start at any sequence number.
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
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        self.apply_again(transaction, documents).boxed()
    }
}

impl ApplyAgain {
    async fn apply_again(
        &self,
        transaction: &DatabaseTransaction,
        documents: &[ReceivedDocument],
    ) -> Result<(), DbErr> {
        if documents.is_empty() {
            return Ok(());
        }
        let followed = follow_origins(transaction, &self.me.name, documents, ChainStart::Anywhere).await;
        let FollowedOrigins { heads, known } = match followed {
            Ok(followed) => followed,
            Err(TakeError::Database(error)) => return Err(error),
            Err(other) => return Err(DbErr::Custom(other.to_string())),
        };

        let mut blocked_tills = parked::tills_with_parked(transaction, heads.keys()).await?;
        for (index, document) in documents.iter().enumerate() {
            if known.contains(&index) {
                continue;
            }

            let reason = if blocked_tills.contains(&key_of(document)) {
                parked::blocked_reason()
            } else {
                match self.apply.apply(transaction, &self.me, std::slice::from_ref(document)).await?.pop() {
                    Some(ApplyOutcome::Applied | ApplyOutcome::Duplicate) => continue,
                    Some(ApplyOutcome::Park { reason }) => reason,
                    Some(ApplyOutcome::Unsupported) => parked::unsupported_reason(document),
                    None => return Err(DbErr::Custom("no outcome came for a document".to_owned())),
                }
            };
            blocked_tills.insert(key_of(document));
            parked::park(transaction, &self.me, &[(document, reason)]).await?;
        }

        let lost = documents.iter().enumerate().filter(|(index, _)| !known.contains(index));
        record_as_received(transaction, lost.map(|(_, document)| document)).await?;
        upsert_heads(heads)?.execute(transaction).await.map(drop)
    }
}

/// Documents of tills that are recovered from above count as received from the tills: a till that lost its own database
/// too recovers them from here, and never reuses their numbers. A till's place in its own chain is its place in its
/// outbox.
async fn record_as_received(
    transaction: &DatabaseTransaction,
    documents: impl Iterator<Item = &ReceivedDocument>,
) -> Result<(), DbErr> {
    let mut by_till: BTreeMap<TillKey, Vec<NumberedDocument>> = BTreeMap::new();
    for document in documents {
        let place = ChainPosition { sequence: document.origin.sequence, chain: document.origin.chain };
        by_till.entry(key_of(document)).or_default().push(NumberedDocument { place, document: document.clone() });
    }

    let now_ms = Utc::now().timestamp_millis();
    for (TillKey { store, till }, documents) in by_till {
        let Some(last) = documents.last() else { continue };
        let peer = format!("{store}/{till}");
        archive::save(transaction, &peer, &documents, now_ms).await?;
        let advance = OnConflict::columns([inbox_cursor::Column::Peer, inbox_cursor::Column::Channel])
            .update_columns([
                inbox_cursor::Column::AppliedSeq,
                inbox_cursor::Column::Chain,
                inbox_cursor::Column::UpdatedMs,
            ])
            .to_owned();
        let row = cursor_row(&peer, last.place, now_ms)?;
        inbox_cursor::Entity::insert(row).on_conflict(advance).execute(transaction).await?;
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

/// Compare-and-set: the cursor moves only if it is still at `before`.
async fn move_cursor(
    transaction: &DatabaseTransaction,
    peer: &Peer,
    before: ChainPosition,
    to: ChainPosition,
) -> Result<(), TakeError> {
    use inbox_cursor::Column;
    let now_ms = Utc::now().timestamp_millis();
    if before.sequence == 0 {
        let row = cursor_row(&peer.name, to, now_ms)?;
        let unless_present = OnConflict::columns([Column::Peer, Column::Channel]).do_nothing().to_owned();
        let inserted = inbox_cursor::Entity::insert(row).on_conflict(unless_present).execute(transaction).await?;
        return if inserted == 1 { Ok(()) } else { Err(TakeError::Overtaken) };
    }

    let moved = inbox_cursor::Entity::update_many()
        .col_expr(Column::AppliedSeq, Expr::value(signed(to.sequence)?))
        .col_expr(Column::Chain, Expr::value(to.chain.to_vec()))
        .col_expr(Column::UpdatedMs, Expr::value(now_ms))
        .filter(Column::Peer.eq(peer.name.as_str()))
        .filter(Column::Channel.eq(i32::from(DOCUMENTS)))
        .filter(Column::AppliedSeq.eq(signed(before.sequence)?))
        .execute(transaction)
        .await?;
    if moved == 1 { Ok(()) } else { Err(TakeError::Overtaken) }
}

/// Where a till's chain may start when this database has none of its documents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ChainStart {
    /// The first document of a till only.
    AtTheHead,
    /// Any document, because earlier ones may have left the archive.
    Anywhere,
}

struct FollowedOrigins {
    /// These are the tills' positions after the batch.
    heads: BTreeMap<TillKey, ChainPosition>,
    /// The documents at these indexes are already here.
    known: BTreeSet<usize>,
}

/// Each document must be the next in its till's own chain, or one that is already here: then it came by another route,
/// while one of the nodes recovered what it had lost.
async fn follow_origins(
    transaction: &DatabaseTransaction,
    peer: &str,
    documents: &[ReceivedDocument],
    start: ChainStart,
) -> Result<FollowedOrigins, TakeError> {
    let mut heads: BTreeMap<TillKey, ChainPosition> = BTreeMap::new();
    let mut known = BTreeSet::new();
    for (index, document) in documents.iter().enumerate() {
        let key = key_of(document);
        let head = match heads.get(&key) {
            Some(head) => *head,
            None => lock_origin_head(transaction, &key).await?,
        };

        let origin = &document.origin;
        let theirs = ChainPosition { sequence: origin.sequence, chain: origin.chain };
        let whose = || format!("{}/{} (brought by {peer})", origin.store, origin.till);
        let next = head.next(document.id, &document.body);
        let place = if theirs.sequence < head.sequence || theirs == head {
            known.insert(index);
            head
        } else if theirs.sequence == head.sequence {
            return Err(fork(&whose(), head, theirs).into());
        } else if theirs == next || (start == ChainStart::Anywhere && head.sequence == 0) {
            theirs
        } else if theirs.sequence == next.sequence {
            return Err(fork(&whose(), next, theirs).into());
        } else {
            return Err(LinkIncident::Hole { whose: whose(), expected: next.sequence, theirs: theirs.sequence }.into());
        };
        heads.insert(key, place);
    }
    Ok(FollowedOrigins { heads, known })
}

async fn lock_origin_head(transaction: &DatabaseTransaction, key: &TillKey) -> Result<ChainPosition, DbErr> {
    // The lock keeps a retry of parked documents of the same till out; SQLite has one writer anyway.
    let head = origin_head::Entity::find_by_id((key.store.clone(), key.till)).lock_exclusive();
    match head.fetch_optional(transaction).await? {
        Some(row) => ChainPosition::from_row(row.sequence, &row.chain),
        None => Ok(ChainPosition::default()),
    }
}

/// The statement that stores the tills' new heads. There must be at least one.
fn upsert_heads(heads: BTreeMap<TillKey, ChainPosition>) -> Result<InsertStatement, DbErr> {
    let mut rows = Vec::with_capacity(heads.len());
    for (TillKey { store, till }, place) in heads {
        rows.push(origin_head::ActiveModel {
            store: Set(store),
            till: Set(till),
            sequence: Set(signed(place.sequence)?),
            chain: Set(place.chain.to_vec()),
        });
    }
    let replace = OnConflict::columns([origin_head::Column::Store, origin_head::Column::Till])
        .update_columns([origin_head::Column::Sequence, origin_head::Column::Chain])
        .to_owned();
    Ok(origin_head::Entity::insert_many(rows).on_conflict(replace).into_query())
}
