//! Commits the batches of one or more peers in one transaction. The number of statements does not depend on the number
//! of peers.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::lookup::{self, LookupSpec};
use db::partitions::PartitionShare;
use db::writes::Writes;
use runtime::clock::Clock;
use sea_orm::{DatabaseTransaction, FromQueryResult, Value};

use super::origins::OriginHeads;
use super::planning::{BatchPlan, ReasonsByIndex, has_followers, plan_batch, tally_outcomes};
use super::{CommittedBatch, TakeError, cursor_row, parked};
use crate::apply::{Apply, Peer};
use crate::archive::{self, ArchiveBlock};
use crate::chain::{ChainPosition, signed};
use crate::document::{DOCUMENTS, NumberedDocument};
use crate::incoming::IncomingDocument;
use crate::session::LinkIncident;

/// From this many documents on, preparing them takes much longer than waking another thread.
const LARGE_GROUP_DOCUMENTS: usize = 64;
/// Preparing this many takes about a tenth of a millisecond.
const DOCUMENTS_PER_TURN: usize = 8;

const LOCK_CURSORS: LookupSpec =
    LookupSpec::new("inbox_cursor", &["peer", "channel"], "peer, applied_seq, chain").for_update();
const MOVE_CURSORS: UpsertSpec = UpsertSpec {
    key: &["peer", "channel"],
    replace: &["applied_seq", "chain", "updated_ms"],
    ..UpsertSpec::new("inbox_cursor", &[])
};

/// Consecutive documents of one peer, which follow directly on `before`.
pub(crate) struct PeerBatch {
    peer: Peer,
    before: ChainPosition,
    places: Vec<ChainPosition>,
    pub(crate) documents: Vec<IncomingDocument>,
    block: OnceLock<Option<ArchiveBlock>>,
}

impl PeerBatch {
    /// Fails if `peer` delivers a document of a till that it may not speak for.
    pub(crate) fn new(
        peer: &Peer,
        before: ChainPosition,
        batch: &[NumberedDocument],
    ) -> Result<Arc<PeerBatch>, LinkIncident> {
        let mut origins = batch.iter().map(|numbered| &numbered.document.origin);
        if let Some(foreign) = origins.find(|origin| !peer.speaks_for(origin)) {
            let origin = format!("{}/{}", foreign.store, foreign.till);
            return Err(LinkIncident::NotItsOwn { whose: peer.name.clone(), origin });
        }
        Ok(Arc::new(PeerBatch {
            peer: peer.clone(),
            before,
            places: batch.iter().map(|numbered| numbered.place).collect(),
            documents: batch
                .iter()
                .map(|numbered| IncomingDocument::new(numbered.document.clone(), numbered.body_hash))
                .collect(),
            block: OnceLock::new(),
        }))
    }

    fn last_place(&self) -> ChainPosition {
        self.places.last().copied().unwrap_or(self.before)
    }

    fn block(&self) -> Option<&ArchiveBlock> {
        let documents = self.places.iter().copied().zip(self.documents.iter().map(|document| &**document));
        self.block.get_or_init(|| ArchiveBlock::new(&self.peer.name, documents)).as_ref()
    }
}

/// Commits all batches or none, and returns a result for each. None may be empty, and two of one peer are `Overtaken`.
pub(crate) async fn take_group(
    database: &Database,
    share: &PartitionShare,
    apply: &dyn Apply,
    group: Vec<Arc<PeerBatch>>,
) -> Result<Vec<CommittedBatch>, TakeError> {
    let documents: Vec<IncomingDocument> = group.iter().flat_map(|batch| &batch.documents).cloned().collect();
    if is_large(&group) {
        let group = group.clone();
        tokio::task::spawn_blocking(move || prepare_ahead(&group));
    }
    let spans = spans_of(&group);
    let peers: Vec<&str> = group.iter().map(|batch| batch.peer.name.as_str()).collect();

    // Every further attempt has set at least one more document aside.
    let mut refused = ReasonsByIndex::new();
    loop {
        let transaction = database.begin().await?;
        lookup::prefer_indexes(&transaction).await?;
        share.check(&transaction, &peers).await?;
        let now_ms = Clock::system().now_ms();
        let cursor_rows = claim_cursors(&transaction, &group, now_ms).await?;
        let mut heads = OriginHeads::lock(&transaction, &documents).await?;
        let mut is_known = Vec::with_capacity(documents.len());
        for batch in &group {
            is_known.extend(heads.follow(&batch.peer, &batch.documents)?);
        }
        let blocked_tills = parked::tills_with_parked(&transaction, heads.keys()).await?;
        let BatchPlan { to_apply, mut to_park } = plan_batch(&documents, &is_known, &blocked_tills, &refused);

        let offered: Vec<IncomingDocument> = to_apply.iter().map(|index| documents[*index].clone()).collect();
        let outcomes = if offered.is_empty() { Vec::new() } else { apply.apply(&transaction, &offered).await? };
        let tally = tally_outcomes(&documents, &to_apply, outcomes)?;
        if has_followers(&documents, &to_apply, &tally.refused) {
            // Documents after a refused one were applied. Roll back, and retry with the refused ones set aside.
            transaction.rollback().await?;
            refused.extend(tally.refused);
            continue;
        }
        to_park.extend(tally.refused);

        let mut committed = Vec::with_capacity(group.len());
        for (batch, span) in group.iter().zip(spans) {
            let own = to_park.range(span.clone()).map(|(index, reason)| (&*documents[*index], reason.clone()));
            let own = Vec::from_iter(own);
            parked::park(&transaction, &batch.peer, &own).await?;
            let duplicate = span.filter(|index| is_known[*index] || tally.duplicates.contains(index)).count() as u64;
            let parked = own.len() as u64;
            let applied = batch.documents.len() as u64 - duplicate - parked;
            committed.push(CommittedBatch { place: batch.last_place(), applied, duplicate, parked });
        }

        let mut writes = Writes::new(&transaction);
        bulk::add(&mut writes, &MOVE_CURSORS, cursor_rows).await?;
        heads.write(&mut writes).await?;
        let blocks: Vec<&ArchiveBlock> = group.iter().filter_map(|batch| batch.block()).collect();
        archive::add_blocks(&mut writes, &blocks, now_ms).await?;
        writes.flush().await?;
        drop((offered, documents));
        release_group(group);
        transaction.commit().await?;
        return Ok(committed);
    }
}

fn is_large(group: &[Arc<PeerBatch>]) -> bool {
    group.iter().map(|batch| batch.documents.len()).sum::<usize>() >= LARGE_GROUP_DOCUMENTS
}

/// Hundreds of decoded receipts take a while to free, so another thread does it, and no commit or answer waits for that.
pub(crate) fn release_group(group: Vec<Arc<PeerBatch>>) {
    if is_large(&group) {
        tokio::task::spawn_blocking(move || drop(group));
    }
}

/// Decodes and compresses while the transaction waits for the database. Nobody waits for this: the transaction does by
/// itself what is not ready. It begins with the first document, so this begins with the last.
fn prepare_ahead(group: &[Arc<PeerBatch>]) {
    let backwards = giving_way(group.iter().flat_map(|batch| &batch.documents).rev());
    let readable = Vec::from_iter(backwards.filter(|document| document.decoded().is_ok()));
    for document in giving_way(readable.into_iter()) {
        document.stored_body();
    }
    for batch in group.iter().rev() {
        batch.block();
    }
}

/// This thread yields now and then, or a thread of the transaction could wait milliseconds for a processor.
fn giving_way<T>(documents: impl Iterator<Item = T>) -> impl Iterator<Item = T> {
    documents.enumerate().map(|(index, document)| {
        if index % DOCUMENTS_PER_TURN == 0 {
            std::thread::yield_now();
        }
        document
    })
}

/// Returns the indexes of each batch's documents among those of the whole group.
fn spans_of(group: &[Arc<PeerBatch>]) -> Vec<Range<usize>> {
    let mut spans = Vec::with_capacity(group.len());
    let mut start = 0;
    for batch in group {
        spans.push(start..start + batch.documents.len());
        start += batch.documents.len();
    }
    spans
}

#[derive(FromQueryResult)]
struct LockedCursor {
    peer: String,
    applied_seq: i64,
    chain: Vec<u8>,
}

/// Locks the cursors, and fails unless each is still where its batch begins. A new peer's cursor is inserted at once,
/// because there is no row to lock. Returns the rows that move the others.
async fn claim_cursors(
    transaction: &DatabaseTransaction,
    group: &[Arc<PeerBatch>],
    now_ms: i64,
) -> Result<Vec<Value>, TakeError> {
    // All transactions lock in the order of names, so they cannot wait for each other.
    let by_peer: BTreeMap<&str, &PeerBatch> = group.iter().map(|batch| (batch.peer.name.as_str(), &**batch)).collect();
    let mut new_cursors = Vec::new();
    let mut keys = Vec::new();
    let mut moved_rows = Vec::new();
    for (peer, batch) in &by_peer {
        let place = batch.last_place();
        if batch.before.sequence == 0 {
            new_cursors.push(cursor_row(peer, place, now_ms)?);
        } else {
            let key = [Value::from(*peer), i32::from(DOCUMENTS).into()];
            keys.extend(key.clone());
            moved_rows.extend(key);
            moved_rows.extend([signed(place.sequence)?.into(), place.chain.to_vec().into(), now_ms.into()]);
        }
    }

    let mut claimed = db::insert_all(transaction, new_cursors, Some(db::keep_existing())).await?;
    for cursor in LOCK_CURSORS.fetch::<LockedCursor>(transaction, keys).await? {
        let place = ChainPosition::from_row(cursor.applied_seq, &cursor.chain)?;
        claimed += u64::from(by_peer.get(cursor.peer.as_str()).is_some_and(|batch| batch.before == place));
    }
    if claimed == group.len() as u64 { Ok(moved_rows) } else { Err(TakeError::Overtaken) }
}
