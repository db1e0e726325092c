//! The archive of documents that this node sent and had acknowledged, or received. A peer that is restored from a
//! backup recovers its lost documents from here.
//!
//! They are stored in compressed blocks, in the order of the link. Invariants:
//! - LK-7 A document leaves the outbox in the transaction that archives it; a received document is archived in the
//!   transaction that applies it.

use std::time::Duration;

use chrono::TimeDelta;
use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::writes::Writes;
use db::{Executor, QueryExt, SelectExt};
use messages::codec::stored;
use migrations::link::document_block;
use runtime::clock::{Clock, TrustedTime};
use sea_orm::{ColumnTrait, Condition, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

use crate::chain::{ChainHash, ChainPosition, signed};
use crate::document::{
    BATCH_BYTES_MAX, BATCH_DOCUMENTS_MAX, DOCUMENTS, ENVELOPE_BYTES_MAX, NumberedDocument, ReceivedDocument,
};
use crate::frame::batch;

/// The peer name under which this node's own sent documents are archived.
pub(crate) const OWN: &str = "";
/// A node that goes back further gets copies of stored documents instead (`gaps`).
pub(crate) const RETENTION: TimeDelta = TimeDelta::days(35);
const PRUNE_INTERVAL: Duration = Duration::from_secs(3_600);
/// Twice what accumulates between two runs, so that a node that was switched off for a long time catches up.
const PRUNE_AT_ONCE: TimeDelta = TimeDelta::hours(2);

const DOCUMENT_BLOCK: UpsertSpec =
    UpsertSpec::new("document_block", &["peer", "channel", "seq_from", "seq_to", "kept_ms", "raw_bytes", "body"]);

/// Archives `documents`, which must be consecutive, under `peer`.
pub(crate) async fn save(
    transaction: &DatabaseTransaction,
    peer: &str,
    documents: &[NumberedDocument],
    now_ms: i64,
) -> Result<(), DbErr> {
    let mut writes = Writes::new(transaction);
    add(&mut writes, peer, documents, now_ms).await?;
    writes.flush().await
}

/// Like [`save`], as part of a batch of writes.
pub(crate) async fn add(
    writes: &mut Writes<'_>,
    peer: &str,
    documents: &[NumberedDocument],
    now_ms: i64,
) -> Result<(), DbErr> {
    let block = ArchiveBlock::new(peer, documents.iter().map(|numbered| (numbered.place, &numbered.document)));
    add_blocks(writes, block.as_ref().as_slice(), now_ms).await
}

/// Consecutive documents of one peer, compressed together.
pub(crate) struct ArchiveBlock {
    peer: String,
    first_sequence: u64,
    last_sequence: u64,
    raw_bytes: usize,
    body: Vec<u8>,
}

impl ArchiveBlock {
    /// Returns `None` if there are no documents.
    pub(crate) fn new<'a>(
        peer: &str,
        documents: impl Iterator<Item = (ChainPosition, &'a ReceivedDocument)> + Clone,
    ) -> Option<ArchiveBlock> {
        let (first, _) = documents.clone().next()?;
        let (last, _) = documents.clone().last()?;
        let raw = batch::placed_documents_to_bytes(documents);
        Some(ArchiveBlock {
            peer: peer.to_owned(),
            first_sequence: first.sequence,
            last_sequence: last.sequence,
            raw_bytes: raw.len(),
            body: stored::compress(&raw),
        })
    }
}

pub(crate) async fn add_blocks(writes: &mut Writes<'_>, blocks: &[&ArchiveBlock], now_ms: i64) -> Result<(), DbErr> {
    let mut rows = Vec::with_capacity(blocks.len() * DOCUMENT_BLOCK.width());
    for block in blocks {
        let raw_bytes =
            i32::try_from(block.raw_bytes).map_err(|_| DbErr::Type("a block of documents is too large".to_owned()))?;
        rows.extend([
            block.peer.as_str().into(),
            i32::from(DOCUMENTS).into(),
            signed(block.first_sequence)?.into(),
            signed(block.last_sequence)?.into(),
            now_ms.into(),
            raw_bytes.into(),
            block.body.clone().into(),
        ]);
    }
    bulk::add(writes, &DOCUMENT_BLOCK, rows).await
}

/// The archived documents of `peer` after `sequence`, in order: as many as fit a frame, and at least one if there are
/// any. The first need not directly follow `sequence`: earlier ones may have been deleted.
pub(crate) async fn after(db: &dyn Executor, peer: &str, sequence: u64) -> Result<Vec<NumberedDocument>, DbErr> {
    let mut found = Vec::new();
    let mut from = sequence;
    let mut bytes = 0;
    while let Some(block) = first_block_after(db, peer, from).await? {
        for numbered in decode_block(&block)? {
            if numbered.place.sequence <= sequence {
                continue;
            }
            bytes += numbered.document.body.len() + ENVELOPE_BYTES_MAX;
            if found.len() >= BATCH_DOCUMENTS_MAX || (bytes > BATCH_BYTES_MAX && !found.is_empty()) {
                return Ok(found);
            }
            from = numbered.place.sequence;
            found.push(numbered);
        }
    }
    Ok(found)
}

/// Delete the archived documents of `peer` after `sequence`.
pub(crate) async fn truncate(db: &DatabaseTransaction, peer: &str, sequence: u64) -> Result<(), DbErr> {
    let Some(block) = first_block_after(db, peer, sequence).await? else { return Ok(()) };
    document_block::Entity::delete_many().filter(blocks_after(peer, sequence)?).execute(db).await?;
    let mut earlier = decode_block(&block)?;
    earlier.retain(|numbered| numbered.place.sequence <= sequence);
    save(db, peer, &earlier, block.kept_ms).await
}

pub(crate) async fn clear(db: &DatabaseTransaction, peer: &str) -> Result<(), DbErr> {
    document_block::Entity::delete_many().filter(blocks_after(peer, 0)?).execute(db).await.map(drop)
}

/// The chain at `sequence`, if that document is still kept.
pub(crate) async fn chain_at(db: &dyn Executor, peer: &str, sequence: u64) -> Result<Option<ChainHash>, DbErr> {
    let Some(before) = sequence.checked_sub(1) else { return Ok(Some(crate::chain::START)) };
    let Some(block) = first_block_after(db, peer, before).await? else { return Ok(None) };
    let found = decode_block(&block)?.into_iter().find(|numbered| numbered.place.sequence == sequence);
    Ok(found.map(|numbered| numbered.place.chain))
}

/// Whose documents an actor archives and deletes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ArchiveScope {
    /// Those that this node sent up.
    Own,
    /// Those that it received.
    Received,
}

/// Delete expired documents every hour, for ever. The first run is after an hour, so that a node in a restart loop
/// deletes nothing.
pub(crate) async fn prune_hourly(database: Database, scope: ArchiveScope) {
    loop {
        tokio::time::sleep(PRUNE_INTERVAL).await;
        if let Err(error) = prune(&database, scope, Clock::system().trusted()).await {
            tracing::warn!(%error, "old documents cannot be deleted");
        }
    }
}

/// A clock that is ahead must not empty the archive, so each run deletes only the oldest hours.
async fn prune(database: &Database, scope: ArchiveScope, now: TrustedTime) -> Result<u64, DbErr> {
    let in_scope = match scope {
        ArchiveScope::Own => document_block::Column::Peer.eq(OWN),
        ArchiveScope::Received => document_block::Column::Peer.ne(OWN),
    };
    let oldest: Option<i64> = document_block::Entity::find()
        .select_only()
        .column_as(document_block::Column::KeptMs.min(), "oldest")
        .filter(in_scope.clone())
        .fetch_value(&database.reader)
        .await?;
    let Some(oldest_ms) = oldest else { return Ok(0) };

    let expired_ms = (now.local() - RETENTION).timestamp_millis();
    let before_ms = expired_ms.min(oldest_ms.saturating_add(PRUNE_AT_ONCE.num_milliseconds()));
    let delete =
        document_block::Entity::delete_many().filter(in_scope).filter(document_block::Column::KeptMs.lt(before_ms));
    delete.execute(&database.writer).await
}

/// The blocks of `peer` that hold a document after `sequence`.
fn blocks_after(peer: &str, sequence: u64) -> Result<Condition, DbErr> {
    Ok(Condition::all()
        .add(document_block::Column::Peer.eq(peer))
        .add(document_block::Column::Channel.eq(i32::from(DOCUMENTS)))
        .add(document_block::Column::SeqTo.gt(signed(sequence)?)))
}

async fn first_block_after(
    db: &dyn Executor,
    peer: &str,
    sequence: u64,
) -> Result<Option<document_block::Model>, DbErr> {
    document_block::Entity::find()
        .filter(blocks_after(peer, sequence)?)
        .order_by_asc(document_block::Column::SeqTo)
        .fetch_optional(db)
        .await
}

fn decode_block(block: &document_block::Model) -> Result<Vec<NumberedDocument>, DbErr> {
    let damaged = |error: &dyn std::fmt::Display| {
        let from = block.seq_from;
        let to = block.seq_to;
        DbErr::Type(format!("the kept documents {from} to {to} of \"{}\" cannot be read: {error}", block.peer))
    };

    let raw_bytes = usize::try_from(block.raw_bytes).map_err(|error| damaged(&error))?;
    let raw = if block.body.starts_with(&stored::HEADER) {
        stored::decompress(&block.body).map_err(|error| damaged(&error))?.into_owned()
    } else {
        // Data formats 1 and 2 have a zstd frame without a dictionary.
        zstd::bulk::decompress(&block.body, raw_bytes).map_err(|error| damaged(&error))?
    };
    let count = u32::try_from(block.seq_to - block.seq_from + 1).map_err(|error| damaged(&error))?;
    batch::documents_from_bytes(&raw, count).map_err(|error| damaged(&error))
}

#[cfg(test)]
mod tests {
    use migrations::ServerMigrator;
    use sea_orm::ActiveValue::Set;

    use super::*;

    /// An empty block for each hour of `hours`, sent up by this node or received by it.
    async fn insert_blocks(database: &Database, peer: &str, hours: std::ops::Range<i64>) {
        for hour in hours {
            let block = document_block::ActiveModel {
                peer: Set(peer.to_owned()),
                channel: Set(i32::from(DOCUMENTS)),
                seq_to: Set(hour + 1),
                seq_from: Set(hour + 1),
                kept_ms: Set(TimeDelta::hours(hour).num_milliseconds()),
                raw_bytes: Set(0),
                body: Set(Vec::new()),
            };
            document_block::Entity::insert(block).execute(&database.writer).await.unwrap();
        }
    }

    #[tokio::test]
    async fn what_is_old_is_let_go_of_and_a_clock_ahead_takes_little() {
        let dir = tempfile::tempdir().unwrap();
        let database = Database::open_sqlite::<ServerMigrator>(&dir.path().join("server.db")).await.unwrap();
        insert_blocks(&database, "S1", 0..48).await;
        insert_blocks(&database, OWN, 10..20).await;
        let at = |days: i64, hours: i64| {
            let time = chrono::DateTime::UNIX_EPOCH + TimeDelta::days(days) + TimeDelta::hours(hours);
            Clock::by_hand(time.fixed_offset()).trusted()
        };
        for (now, scope, expected) in [
            (at(35, 0), ArchiveScope::Received, 0),
            (at(35, 1), ArchiveScope::Received, 1),
            // Switched off for ten days.
            (at(45, 0), ArchiveScope::Received, 2),
            // A year ahead.
            (at(400, 0), ArchiveScope::Received, 2),
            (at(400, 0), ArchiveScope::Own, 2),
        ] {
            assert_eq!(prune(&database, scope, now).await.unwrap(), expected, "{scope:?} at {now:?}");
        }
    }
}
