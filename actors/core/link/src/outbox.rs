//! The outbox: documents that wait for the other node, appended in the transaction of the change they report.
//!
//! The number is taken by an UPDATE that holds the head row until the commit, so numbers follow commits and have no
//! gaps. A till appends its own documents: its place in the outbox *is* its place in the till's chain. A server relays
//! those of its tills under numbers of its own and leaves origin, id and body as they are. One database does one of the
//! two.

use std::collections::BTreeSet;

use db::writes::Writes;
use db::{Executor, QueryExt, SelectExt};
use domain::ids::{StoreId, TillAddress, TillId};
use futures_util::TryStreamExt;
use futures_util::stream::BoxStream;
use messages::codec::stored;
use messages::v1::document::Document;
use migrations::link::{out_head, outbox};
use sea_orm::sea_query::{Expr, ExprTrait, OnConflict};
use sea_orm::{
    ActiveValue::Set, ColumnTrait, DatabaseConnection, DatabaseTransaction, DbErr, EntityTrait, QueryFilter,
    QueryOrder, QuerySelect, QueryTrait, Select, UpdateMany,
};
use uuid::Uuid;

use crate::archive;
use crate::chain::{self, ChainHash, ChainPosition, number, signed};
use crate::document::{
    BATCH_BYTES_MAX, BATCH_DOCUMENTS_MAX, DOCUMENT_BYTES_MAX, DOCUMENTS, ENVELOPE_BYTES_MAX, NumberedDocument, Origin,
    ReceivedDocument, SCHEMA,
};

/// Rows of one INSERT: twelve columns each, and SQLite takes 32,766 values.
const INSERT_ROWS_MAX: usize = 2_000;
/// Blocks that are archived in one transaction.
const BLOCKS_AT_ONCE_MAX: usize = 4;

/// Append a document of this till: takes its place in the till's chain and in the outbox to the store.
pub async fn append(
    writes: &mut Writes<'_>,
    store: &StoreId,
    till: TillId,
    created_ms: i64,
    document: &Document,
) -> Result<Origin, DbErr> {
    let body = document.to_body();
    if body.len() > DOCUMENT_BYTES_MAX {
        return Err(DbErr::Custom(format!(
            "the document has {} bytes, more than the {DOCUMENT_BYTES_MAX} a link carries",
            body.len()
        )));
    }

    // Flush first, so that the head includes any document appended earlier in this transaction.
    writes.flush().await?;
    let transaction = writes.transaction();
    let head = allocate_numbers(transaction, 1, Some((store, till))).await?;
    if !belongs_to(&head, store, till) {
        return Err(DbErr::Custom(format!(
            "this database holds the documents of {}, not of {store}/{till}: every till has a database of its own",
            owner_name(&head)
        )));
    }

    let id = Uuid::now_v7();
    let place = position_before(&head, 1)?.next(id, &body);
    let origin = Origin { store: store.clone(), till, sequence: place.sequence, chain: place.chain };
    let type_id = document.type_id();
    let row =
        outbox_row(place, &ReceivedDocument { id, type_id, schema: SCHEMA, origin: origin.clone(), created_ms, body })?;

    writes.add(outbox::Entity::insert(row)).await?;
    writes.add(save_chain(place.chain)).await?;
    Ok(origin)
}

fn outbox_row(place: ChainPosition, document: &ReceivedDocument) -> Result<outbox::ActiveModel, DbErr> {
    Ok(outbox::ActiveModel {
        channel: Set(i32::from(DOCUMENTS)),
        seq: Set(signed(place.sequence)?),
        id: Set(document.id),
        type_id: Set(i64::from(document.type_id)),
        schema: Set(i32::from(document.schema)),
        store: Set(document.origin.store.as_str().to_owned()),
        till: Set(i64::from(document.origin.till.0)),
        sequence: Set(signed(document.origin.sequence)?),
        origin_chain: Set(document.origin.chain.to_vec()),
        created_ms: Set(document.created_ms),
        body: Set(stored::compress(&document.body)),
        chain: Set(place.chain.to_vec()),
    })
}

/// Queue received documents for the node above, in the transaction that applies them.
pub async fn relay(transaction: &DatabaseTransaction, documents: &[&ReceivedDocument]) -> Result<(), DbErr> {
    if documents.is_empty() {
        return Ok(());
    }
    let head = allocate_numbers(transaction, documents.len(), None).await?;
    if head.store.is_some() {
        return Err(DbErr::Custom(format!(
            "this database holds the documents of {}: a till passes nothing on",
            owner_name(&head)
        )));
    }

    let mut place = position_before(&head, documents.len())?;
    let mut writes = Writes::new(transaction);
    for part in documents.chunks(INSERT_ROWS_MAX) {
        let mut rows = Vec::with_capacity(part.len());
        for document in part {
            place = place.next(document.id, &document.body);
            rows.push(outbox_row(place, document)?);
        }
        writes.add(outbox::Entity::insert_many(rows).into_query()).await?;
    }
    writes.add(save_chain(place.chain)).await?;
    writes.flush().await
}

/// Queues copies of stored documents. At a till they take their places in its chain, as all its documents do.
pub(crate) async fn append_copies(
    transaction: &DatabaseTransaction,
    copies: Vec<ReceivedDocument>,
    till: Option<&TillAddress>,
) -> Result<(), DbErr> {
    let Some(till) = till else { return relay(transaction, &Vec::from_iter(&copies)).await };
    let head = allocate_numbers(transaction, copies.len(), Some((&till.store, till.till))).await?;
    let mut place = position_before(&head, copies.len())?;
    let mut rows = Vec::with_capacity(copies.len());
    for mut copy in copies {
        place = place.next(copy.id, &copy.body);
        copy.origin = Origin { sequence: place.sequence, chain: place.chain, ..copy.origin };
        rows.push(outbox_row(place, &copy)?);
    }
    db::insert_all(transaction, rows, None).await?;
    save_chain(place.chain).execute(transaction).await.map(drop)
}

/// The backlog, as shown to the cashier.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct UnsentBacklog {
    pub count: u64,
    pub oldest_created_ms: Option<i64>,
}

/// The unacknowledged documents. Costs two key look-ups, whatever the size of the backlog.
pub async fn unsent(db: &dyn Executor) -> Result<UnsentBacklog, DbErr> {
    unsent_at(db, heads(db).await?).await
}

/// The same, for heads that were just read.
pub(crate) async fn unsent_at(db: &dyn Executor, heads: OutboxHeads) -> Result<UnsentBacklog, DbErr> {
    let count = heads.last.sequence.saturating_sub(heads.acked.sequence);
    if count == 0 {
        return Ok(UnsentBacklog::default());
    }
    let oldest_created_ms = outbox::Entity::find()
        .select_only()
        .column(outbox::Column::CreatedMs)
        .filter(outbox::Column::Channel.eq(i32::from(DOCUMENTS)))
        .filter(outbox::Column::Seq.gt(signed(heads.acked.sequence)?))
        .order_by_asc(outbox::Column::Seq)
        .limit(1)
        .fetch_value(db)
        .await?;
    Ok(UnsentBacklog { count, oldest_created_ms })
}

/// Counts the documents that the node above has not confirmed. It reads only columns that every release has had.
pub async fn count_unconfirmed(db: &dyn Executor) -> Result<i64, DbErr> {
    let by_channel: Vec<i64> = db::sql("SELECT seq - acked_seq FROM out_head", []).fetch_column(db).await?;
    Ok(by_channel.iter().sum())
}

/// The last document of this till and its chain; `None` if it has made none, or the database belongs to another till.
pub async fn chain_head(db: &dyn Executor, store: &StoreId, till: TillId) -> Result<Option<(u64, ChainHash)>, DbErr> {
    let head = out_head::Entity::find_by_id(i32::from(DOCUMENTS)).fetch_optional(db).await?;
    let Some(head) = head else { return Ok(None) };
    if !belongs_to(&head, store, till) {
        return Ok(None);
    }
    let place = ChainPosition::from_row(head.seq, &head.chain)?;
    Ok((place.sequence > 0).then_some((place.sequence, place.chain)))
}

/// Where the outbox ends and how far it has been acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct OutboxHeads {
    pub(crate) last: ChainPosition,
    pub(crate) acked: ChainPosition,
}

pub(crate) async fn heads(db: &dyn Executor) -> Result<OutboxHeads, DbErr> {
    match out_head::Entity::find_by_id(i32::from(DOCUMENTS)).fetch_optional(db).await? {
        None => Ok(OutboxHeads::default()),
        Some(row) => Ok(OutboxHeads {
            last: ChainPosition::from_row(row.seq, &row.chain)?,
            acked: ChainPosition::from_row(row.acked_seq, &row.acked_chain)?,
        }),
    }
}

/// Documents that were read, in order.
#[derive(Debug, Default)]
pub(crate) struct OutboxPage {
    pub(crate) documents: Vec<NumberedDocument>,
    /// The end of the outbox was reached, rather than a limit.
    pub(crate) is_all: bool,
}

/// The documents after `sequence`, in order: as many as stay within both limits, and at least one if there are any.
/// Those up to `archived` come from the archive: a node above that was restored from an older copy wants them again.
pub(crate) async fn after(
    db: &DatabaseConnection,
    sequence: u64,
    archived: u64,
    documents_max: usize,
    bytes_max: usize,
) -> Result<OutboxPage, DbErr> {
    let rows = pending_after(sequence, documents_max)?.fetch_stream(db);
    let waiting = read_page(rows, documents_max, bytes_max).await?;
    if sequence >= archived || waiting.documents.first().is_some_and(|first| first.place.sequence == sequence + 1) {
        return Ok(waiting);
    }

    let mut documents = archive::after(db, archive::OWN, sequence).await?;
    if documents.is_empty() {
        return Ok(waiting);
    }
    documents.truncate(documents_max);
    Ok(OutboxPage { documents, is_all: false })
}

/// Lists a batch of the documents after `sequence` that the node above has not confirmed.
pub async fn unconfirmed_after(db: &DatabaseConnection, sequence: u64) -> Result<Vec<NumberedDocument>, DbErr> {
    Ok(after(db, sequence, 0, BATCH_DOCUMENTS_MAX, BATCH_BYTES_MAX).await?.documents)
}

fn pending_after(sequence: u64, documents_max: usize) -> Result<Select<outbox::Entity>, DbErr> {
    Ok(outbox::Entity::find()
        .filter(outbox::Column::Channel.eq(i32::from(DOCUMENTS)))
        .filter(outbox::Column::Seq.gt(signed(sequence)?))
        .order_by_asc(outbox::Column::Seq)
        .limit(documents_max as u64))
}

/// The rows are streamed, so that those beyond `bytes_max` are not all loaded.
async fn read_page(
    mut rows: BoxStream<'_, Result<outbox::Model, DbErr>>,
    documents_max: usize,
    bytes_max: usize,
) -> Result<OutboxPage, DbErr> {
    let mut documents = Vec::new();
    let mut bytes = 0;
    while let Some(row) = rows.try_next().await? {
        let numbered = numbered_from(row)?;
        bytes += numbered.document.body.len() + ENVELOPE_BYTES_MAX;
        if bytes > bytes_max && !documents.is_empty() {
            return Ok(OutboxPage { documents, is_all: false });
        }
        documents.push(numbered);
    }
    let is_all = documents.len() < documents_max;
    Ok(OutboxPage { documents, is_all })
}

fn numbered_from(row: outbox::Model) -> Result<NumberedDocument, DbErr> {
    Ok(NumberedDocument {
        body_hash: None,
        place: ChainPosition::from_row(row.seq, &row.chain)?,
        document: ReceivedDocument {
            id: row.id,
            type_id: narrow(row.type_id)?,
            schema: narrow(i64::from(row.schema))?,
            origin: Origin {
                store: StoreId::new(&row.store).map_err(|error| DbErr::Type(error.to_string()))?,
                till: TillId(narrow(row.till)?),
                sequence: number(row.sequence)?,
                chain: chain::hash(&row.origin_chain)?,
            },
            created_ms: row.created_ms,
            body: stored::decompress_chained(&row.body),
        },
    })
}

/// The chain at `sequence`, if that document is still here.
pub(crate) async fn chain_at(db: &DatabaseConnection, sequence: u64) -> Result<Option<ChainHash>, DbErr> {
    let waiting: Option<Vec<u8>> = outbox::Entity::find()
        .select_only()
        .column(outbox::Column::Chain)
        .filter(outbox::Column::Channel.eq(i32::from(DOCUMENTS)))
        .filter(outbox::Column::Seq.eq(signed(sequence)?))
        .fetch_value(db)
        .await?;
    match waiting {
        Some(chain) => chain::hash(&chain).map(Some),
        None => archive::chain_at(db, archive::OWN, sequence).await,
    }
}

/// The node above has committed everything up to `acked`: record that, and archive the documents. A long backlog takes
/// several calls, so that a receipt never waits long; returns the position reached.
pub(crate) async fn acknowledge(
    transaction: &DatabaseTransaction,
    acked: ChainPosition,
    now_ms: i64,
) -> Result<ChainPosition, DbErr> {
    let heads = heads(transaction).await?;
    let mut archived_upto = heads.acked;
    let mut writes = Writes::new(transaction);
    for _ in 0..BLOCKS_AT_ONCE_MAX {
        let rows = pending_after(archived_upto.sequence, BATCH_DOCUMENTS_MAX)?.fetch_stream(transaction);
        let mut block = read_page(rows, BATCH_DOCUMENTS_MAX, BATCH_BYTES_MAX).await?.documents;
        block.retain(|numbered| numbered.place.sequence <= acked.sequence);
        let Some(last) = block.last() else { break };
        archived_upto = last.place;
        archive::add(&mut writes, archive::OWN, &block, now_ms).await?;
        if archived_upto.sequence == acked.sequence {
            break;
        }
    }

    let sequence = signed(archived_upto.sequence)?;
    let advance = out_head::Entity::update_many()
        .col_expr(out_head::Column::AckedSeq, Expr::value(sequence))
        .col_expr(out_head::Column::AckedChain, Expr::value(archived_upto.chain.to_vec()))
        .filter(out_head::Column::Channel.eq(i32::from(DOCUMENTS)))
        .filter(out_head::Column::AckedSeq.lt(sequence));
    let remove = outbox::Entity::delete_many()
        .filter(outbox::Column::Channel.eq(i32::from(DOCUMENTS)))
        .filter(outbox::Column::Seq.lte(sequence));
    writes.add(advance).await?;
    writes.add(remove).await?;
    writes.flush().await?;
    Ok(archived_upto)
}

/// Make the documents after `place` pending again: the node above no longer has them. Fails if one of them has left the
/// archive.
pub(crate) async fn unacknowledge(transaction: &DatabaseTransaction, place: ChainPosition) -> Result<(), DbErr> {
    let acked = heads(transaction).await?.acked;
    let mut last = place.sequence;
    while last < acked.sequence {
        let documents = archive::after(transaction, archive::OWN, last).await?;
        let expected_end = last + documents.len() as u64;
        if documents.last().is_none_or(|end| end.place.sequence != expected_end) {
            return Err(DbErr::RecordNotFound(format!("the archive has a gap after document {last}")));
        }
        last = expected_end;
        let rows = documents.into_iter().map(|numbered| outbox_row(numbered.place, &numbered.document));
        db::insert_all(transaction, rows.collect::<Result<Vec<_>, _>>()?, None).await?;
    }

    archive::truncate(transaction, archive::OWN, place.sequence).await?;
    out_head::Entity::update_many()
        .col_expr(out_head::Column::AckedSeq, Expr::value(signed(place.sequence)?))
        .col_expr(out_head::Column::AckedChain, Expr::value(place.chain.to_vec()))
        .filter(out_head::Column::Channel.eq(i32::from(DOCUMENTS)))
        .execute(transaction)
        .await?;
    Ok(())
}

/// Rebase the outbox onto `place`, the end of our history at the node above. Pending documents are renumbered to follow
/// it; on a till their origin chain is recomputed too.
pub(crate) async fn rebase(
    transaction: &DatabaseTransaction,
    place: ChainPosition,
    till: Option<(&StoreId, TillId)>,
) -> Result<u64, DbErr> {
    let rows = outbox::Entity::find()
        .filter(outbox::Column::Channel.eq(i32::from(DOCUMENTS)))
        .order_by_asc(outbox::Column::Seq)
        .fetch_all(transaction)
        .await?;
    // A new database has no head yet.
    allocate_numbers(transaction, 0, till).await?;
    outbox::Entity::delete_many().filter(outbox::Column::Channel.eq(i32::from(DOCUMENTS))).execute(transaction).await?;

    let mut last = place;
    let count = rows.len() as u64;
    let mut renumbered = Vec::with_capacity(rows.len());
    for row in rows {
        last = last.next(row.id, &stored::decompress_chained(&row.body));
        let mut row =
            outbox::ActiveModel { seq: Set(signed(last.sequence)?), chain: Set(last.chain.to_vec()), ..row.into() };
        if till.is_some() {
            row.sequence = Set(signed(last.sequence)?);
            row.origin_chain = Set(last.chain.to_vec());
        }
        renumbered.push(row);
    }
    db::insert_all(transaction, renumbered, None).await?;
    out_head::Entity::update_many()
        .col_expr(out_head::Column::Seq, Expr::value(signed(last.sequence)?))
        .col_expr(out_head::Column::Chain, Expr::value(last.chain.to_vec()))
        .col_expr(out_head::Column::AckedSeq, Expr::value(signed(place.sequence)?))
        .col_expr(out_head::Column::AckedChain, Expr::value(place.chain.to_vec()))
        .filter(out_head::Column::Channel.eq(i32::from(DOCUMENTS)))
        .execute(transaction)
        .await?;
    Ok(count)
}

/// Remove pending documents that the node above already has. Returns their ids.
pub(crate) async fn remove_delivered(
    transaction: &DatabaseTransaction,
    arrived: &[NumberedDocument],
) -> Result<BTreeSet<Uuid>, DbErr> {
    let has_arrived = outbox::Column::Id.is_in(arrived.iter().map(|numbered| numbered.document.id));
    let removed_ids: Vec<Uuid> = outbox::Entity::find()
        .select_only()
        .column(outbox::Column::Id)
        .filter(has_arrived.clone())
        .fetch_column(transaction)
        .await?;
    outbox::Entity::delete_many().filter(has_arrived).execute(transaction).await?;
    Ok(removed_ids.into_iter().collect())
}

pub(crate) fn narrow<N: TryFrom<i64>>(value: i64) -> Result<N, DbErr> {
    N::try_from(value).map_err(|_| DbErr::Type(format!("a number out of its range in the link's tables: {value}")))
}

/// Allocate `count` sequence numbers. The head row stays locked until the commit, and still has the previous document's
/// hash.
async fn allocate_numbers(
    transaction: &DatabaseTransaction,
    count: usize,
    till: Option<(&StoreId, TillId)>,
) -> Result<out_head::Model, DbErr> {
    let count = i64::try_from(count).map_err(|_| DbErr::Type("too many documents at once".to_owned()))?;
    let mut add = out_head::Entity::update_many()
        .col_expr(out_head::Column::Seq, Expr::col(out_head::Column::Seq).add(count))
        .filter(out_head::Column::Channel.eq(i32::from(DOCUMENTS)))
        .into_query();
    add.returning_all();
    if let Some(head) = add.clone().fetch_rows::<out_head::Model>(transaction).await?.pop() {
        return Ok(head);
    }

    // The first document. Two writers may race here, so the head is inserted before either of them adds to it.
    let empty = out_head::ActiveModel {
        channel: Set(i32::from(DOCUMENTS)),
        seq: Set(0),
        chain: Set(chain::START.to_vec()),
        acked_seq: Set(0),
        acked_chain: Set(chain::START.to_vec()),
        store: Set(till.map(|(store, _)| store.as_str().to_owned())),
        till: Set(till.map(|(_, till)| i64::from(till.0))),
    };
    let unless_present = OnConflict::column(out_head::Column::Channel).do_nothing().to_owned();
    out_head::Entity::insert(empty).on_conflict(unless_present).execute(transaction).await?;
    let head = add.fetch_rows::<out_head::Model>(transaction).await?.pop();
    head.ok_or_else(|| DbErr::RecordNotFound("the head of the outbox was not kept".to_owned()))
}

/// The statement that stores the last document's hash in the head row.
fn save_chain(chain: ChainHash) -> UpdateMany<out_head::Entity> {
    out_head::Entity::update_many()
        .col_expr(out_head::Column::Chain, Expr::value(chain.to_vec()))
        .filter(out_head::Column::Channel.eq(i32::from(DOCUMENTS)))
}

fn position_before(head: &out_head::Model, allocated: usize) -> Result<ChainPosition, DbErr> {
    let last = number(head.seq)?;
    let sequence = last
        .checked_sub(allocated as u64)
        .ok_or_else(|| DbErr::Type("the head of the outbox is below the numbers it gave".to_owned()))?;
    Ok(ChainPosition { sequence, chain: chain::hash(&head.chain)? })
}

fn belongs_to(head: &out_head::Model, store: &StoreId, till: TillId) -> bool {
    head.store.as_deref() == Some(store.as_str()) && head.till == Some(i64::from(till.0))
}

fn owner_name(head: &out_head::Model) -> String {
    match (&head.store, head.till) {
        (Some(store), Some(till)) => format!("{store}/{till}"),
        _ => "the tills of a store".to_owned(),
    }
}
