//! Documents that were received and could not be applied: kept in order, shown to the operator, retried.

use std::collections::{BTreeMap, BTreeSet};

use chrono::Utc;
use db::database::Database;
use db::incidents;
use db::lookup::LookupSpec;
use db::{Executor, QueryExt, SelectExt};
use domain::ids::{StoreId, TillAddress, TillId};
use migrations::link::{parked, parked_away};
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{
    ActiveValue::Set, ColumnTrait, Condition, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QueryOrder,
    QuerySelect, Value,
};
use serde::Serialize;
use uuid::Uuid;

use super::TillKey;
use super::origins::OriginHeads;
use crate::apply::{Apply, ApplyOutcome, Peer};
use crate::chain::{hash, number, signed};
use crate::document::{Origin, ReceivedDocument};
use crate::incoming::IncomingDocument;
use crate::outbox::narrow;

/// The most documents that one call of [`retry`] applies: no store can link while it runs.
const RETRY_MAX: u64 = 200;
const PARKED_TILLS: LookupSpec = LookupSpec::new("parked", &["store", "till"], "DISTINCT store, till");

/// A parked document as an operator sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ParkedDocument {
    pub origin: TillAddress,
    pub sequence: u64,
    pub id: Uuid,
    pub type_id: u32,
    pub peer: String,
    pub reason: String,
    pub parked_ms: i64,
    pub tries: u32,
}

/// The result of retrying parked documents.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RetrySummary {
    pub applied: u64,
    /// Documents still parked, across all tills.
    pub left: u64,
    /// For each till that is still held up: the document and why.
    pub held_up: Vec<(TillAddress, u64, String)>,
}

impl RetrySummary {
    /// There may be more that can be applied right away.
    pub(crate) fn has_more(&self) -> bool {
        self.applied == RETRY_MAX && self.left > 0
    }
}

pub(super) fn blocked_reason() -> String {
    "it waits behind a parked document of the same till".to_owned()
}

pub(super) fn unsupported_reason(document: &ReceivedDocument) -> String {
    format!("document type {} is newer than this version: it is applied after the upgrade", document.type_id)
}

/// Parked documents by till and number, of `stores` or of all.
pub async fn list(db: &dyn Executor, stores: Option<Vec<&str>>, limit: u64) -> Result<Vec<ParkedDocument>, DbErr> {
    let of_stores = Condition::all().add_option(stores.map(|codes| parked::Column::Store.is_in(codes)));
    let rows = in_order().filter(of_stores).limit(limit).fetch_all(db).await?;
    rows.into_iter()
        .map(|row| {
            Ok(ParkedDocument {
                origin: address(&row)?,
                sequence: number(row.sequence)?,
                id: row.id,
                type_id: narrow(row.type_id)?,
                peer: row.peer,
                reason: row.reason,
                parked_ms: row.parked_ms,
                tries: narrow(i64::from(row.tries))?,
            })
        })
        .collect()
}

pub async fn count(db: &dyn Executor) -> Result<u64, DbErr> {
    parked::Entity::find().fetch_count(db).await
}

pub async fn count_by_store(db: &dyn Executor) -> Result<BTreeMap<String, i64>, DbErr> {
    #[derive(sea_orm::FromQueryResult)]
    struct CountRow {
        store: String,
        documents: i64,
    }
    let select = "SELECT store, COUNT(*) AS documents FROM parked GROUP BY store";
    let rows: Vec<CountRow> = db::sql(select, []).fetch_rows(db).await?;
    Ok(rows.into_iter().map(|row| (row.store, row.documents)).collect())
}

/// Says why the documents of a till are held up, if they are.
pub async fn first_reason(db: &dyn Executor, till: &TillAddress) -> Result<Option<String>, DbErr> {
    parked::Entity::find()
        .select_only()
        .column(parked::Column::Reason)
        .filter(parked::Column::Store.eq(till.store.as_str()))
        .filter(parked::Column::Till.eq(i64::from(till.till.0)))
        .order_by_asc(parked::Column::Sequence)
        .limit(1)
        .fetch_value(db)
        .await
}

fn distinct_tills() -> sea_orm::Select<parked::Entity> {
    parked::Entity::find().select_only().columns([parked::Column::Store, parked::Column::Till]).distinct()
}

fn in_order() -> sea_orm::Select<parked::Entity> {
    parked::Entity::find()
        .order_by_asc(parked::Column::Store)
        .order_by_asc(parked::Column::Till)
        .order_by_asc(parked::Column::Sequence)
}

pub(super) async fn tills_with_parked(
    transaction: &DatabaseTransaction,
    till_keys: Vec<Value>,
) -> Result<BTreeSet<TillKey>, DbErr> {
    let rows: Vec<TillKey> = PARKED_TILLS.fetch(transaction, till_keys).await?;
    Ok(rows.into_iter().collect())
}

pub(super) async fn park(
    transaction: &DatabaseTransaction,
    peer: &Peer,
    documents: &[(&ReceivedDocument, String)],
) -> Result<(), DbErr> {
    let parked_ms = Utc::now().timestamp_millis();
    let mut rows = Vec::with_capacity(documents.len());
    for (document, reason) in documents {
        let Origin { store, till, sequence, chain } = &document.origin;
        tracing::warn!(peer = peer.name, origin = %format_args!("{store}/{till}"), sequence, reason, "document parked");
        rows.push(parked::ActiveModel {
            store: Set(store.as_str().to_owned()),
            till: Set(i64::from(till.0)),
            sequence: Set(signed(*sequence)?),
            id: Set(document.id),
            type_id: Set(i64::from(document.type_id)),
            schema: Set(i32::from(document.schema)),
            origin_chain: Set(chain.to_vec()),
            created_ms: Set(document.created_ms),
            body: Set(document.body.clone()),
            peer: Set(peer.name.clone()),
            peer_role: Set(peer.role.as_str().to_owned()),
            reason: Set(reason.clone()),
            parked_ms: Set(parked_ms),
            tries: Set(0),
        });
    }
    db::insert_all(transaction, rows, None).await?;
    Ok(())
}

/// Retry parked documents, those of each till in order and each in a transaction of its own, until one of them is
/// refused again.
pub async fn retry(database: &Database, apply: &dyn Apply) -> Result<RetrySummary, DbErr> {
    let mut summary = RetrySummary::default();
    let tills: Vec<TillKey> = distinct_tills().fetch_rows(&database.reader).await?;
    for till in tills {
        while summary.applied < RETRY_MAX {
            match retry_first(database, apply, &till).await? {
                FirstParked::Applied => summary.applied += 1,
                FirstParked::Refused { origin, sequence, reason } => {
                    summary.held_up.push((origin, sequence, reason));
                    break;
                }
                FirstParked::None => break,
            }
        }
    }

    summary.left = count(&database.reader).await?;
    tracing::info!(applied = summary.applied, left = summary.left, "parked documents retried");
    Ok(summary)
}

/// Takes a till's first parked document out of the way for good, so that those behind it can be applied. It is kept in
/// `parked_away` and becomes an incident. With `relay` it is still passed on, so that the node above has it too.
/// False if `sequence` is not the first.
pub async fn put_away(
    database: &Database,
    (till, sequence): (&TillAddress, u64),
    relay: bool,
    note: &str,
) -> Result<bool, DbErr> {
    let transaction = database.begin().await?;
    let key = super::till_key(&till.store, till.till);
    OriginHeads::lock_tills(&transaction, [key.clone()]).await?;
    let first = of_till(&key).order_by_asc(parked::Column::Sequence).fetch_optional(&transaction).await?;
    let Some(row) = first.filter(|row| u64::try_from(row.sequence) == Ok(sequence)) else { return Ok(false) };

    let copy = parked_away::ActiveModel {
        store: Set(key.store.clone()),
        till: Set(key.till),
        sequence: Set(row.sequence),
        id: Set(row.id.to_string()),
        type_id: Set(row.type_id),
        body: Set(row.body.clone()),
    };
    parked_away::Entity::insert(copy).on_conflict(db::keep_existing()).execute(&transaction).await?;
    parked::Entity::delete_many().filter(document_at(&key, row.sequence)).execute(&transaction).await?;

    let text = format!("Document {sequence} ({}) was put away by {note}", row.reason);
    let incident =
        incidents::row("document_put_away", row.id, (key.store, key.till), Utc::now().timestamp_millis(), "", text);
    incidents::write(&transaction, incident.into()).await?;

    if relay {
        let document = document_of(row)?;
        crate::outbox::relay(&transaction, &[&document]).await?;
    }
    transaction.commit().await?;
    Ok(true)
}

enum FirstParked {
    Applied,
    Refused { origin: TillAddress, sequence: u64, reason: String },
    None,
}

async fn retry_first(database: &Database, apply: &dyn Apply, till: &TillKey) -> Result<FirstParked, DbErr> {
    let transaction = database.begin().await?;
    OriginHeads::lock_tills(&transaction, [till.clone()]).await?;
    let row = of_till(till).order_by_asc(parked::Column::Sequence).fetch_optional(&transaction).await?;
    let Some(row) = row else {
        transaction.rollback().await?;
        return Ok(FirstParked::None);
    };

    let origin = address(&row)?;
    let sequence = row.sequence;
    let document = IncomingDocument::from(document_of(row)?);
    let outcomes = apply.apply(&transaction, std::slice::from_ref(&document)).await?;
    let reason = match outcomes.into_iter().next() {
        Some(ApplyOutcome::Applied | ApplyOutcome::Duplicate) => {
            parked::Entity::delete_many().filter(document_at(till, sequence)).execute(&transaction).await?;
            transaction.commit().await?;
            return Ok(FirstParked::Applied);
        }
        Some(ApplyOutcome::Park { reason }) => reason,
        Some(ApplyOutcome::Unsupported) => unsupported_reason(&document),
        None => "no outcome came for it".to_owned(),
    };

    parked::Entity::update_many()
        .col_expr(parked::Column::Reason, Expr::value(reason.as_str()))
        .col_expr(parked::Column::Tries, Expr::col(parked::Column::Tries).add(1))
        .filter(document_at(till, sequence))
        .execute(&transaction)
        .await?;
    transaction.commit().await?;
    Ok(FirstParked::Refused { origin, sequence: number(sequence)?, reason })
}

fn of_till(till: &TillKey) -> sea_orm::Select<parked::Entity> {
    parked::Entity::find()
        .filter(parked::Column::Store.eq(till.store.as_str()))
        .filter(parked::Column::Till.eq(till.till))
}

fn document_at(till: &TillKey, sequence: i64) -> Condition {
    Condition::all()
        .add(parked::Column::Store.eq(till.store.as_str()))
        .add(parked::Column::Till.eq(till.till))
        .add(parked::Column::Sequence.eq(sequence))
}

fn address(row: &parked::Model) -> Result<TillAddress, DbErr> {
    let store = StoreId::new(&row.store).map_err(|error| DbErr::Type(error.to_string()))?;
    Ok(TillAddress { store, till: TillId(narrow(row.till)?) })
}

fn document_of(row: parked::Model) -> Result<ReceivedDocument, DbErr> {
    let TillAddress { store, till } = address(&row)?;
    Ok(ReceivedDocument {
        id: row.id,
        type_id: narrow(row.type_id)?,
        schema: narrow(i64::from(row.schema))?,
        origin: Origin { store, till, sequence: number(row.sequence)?, chain: hash(&row.origin_chain)? },
        created_ms: row.created_ms,
        body: row.body,
    })
}
