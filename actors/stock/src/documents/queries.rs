//! Finds documents and their history.

use chrono::NaiveDate;
use db::filter::SqlFilter;
use db::{Executor, QueryExt, SelectExt};
use domain::stock::document::{DocumentState, StockDocument, StockDocumentKind};
use domain::word::word_of;
use migrations::stock::stock_change;
use migrations::stock::stock_document::{Column, Entity};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, Condition, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect, QueryTrait,
    Select,
};

use super::body;
use crate::StockError;
use crate::rules::movements::HANDOVER;

/// At most this many of a store's open documents or drafts are looked at, newest first.
const OPEN_MAX: u64 = 2_000;
const RELATED_MAX: u64 = 50;
/// An invoice is compared with at most this many of its supplier's, newest first.
const INVOICES_MAX: u64 = 20_000;

#[derive(FromQueryResult)]
pub(crate) struct StockDocumentSummary {
    pub(crate) id: i64,
    pub(crate) store: String,
    pub(crate) kind: String,
    pub(crate) number: i64,
    pub(crate) state: String,
    pub(crate) day: NaiveDate,
    pub(crate) party: String,
    pub(crate) reference: String,
    pub(crate) is_open: bool,
    pub(crate) lines: i64,
    pub(crate) amount: i64,
}

fn in_state(state: DocumentState) -> Select<Entity> {
    Entity::find().filter(Column::State.eq(word_of(&state)))
}

fn not_deleted() -> Select<Entity> {
    Entity::find().filter(Column::State.ne(word_of(&DocumentState::Deleted)))
}

/// Selects the orders and transfers that still wait for goods. The condition is the bare column, because a comparison
/// with a bound value would not use the partial index.
fn still_open() -> Select<Entity> {
    Entity::find().filter(Expr::col(Column::IsOpen))
}

fn is_kind(kind: StockDocumentKind) -> Expr {
    Column::Kind.eq(word_of(&kind))
}

async fn find(db: &dyn Executor, query: Select<Entity>) -> Result<Vec<StockDocument>, DbErr> {
    let bodies: Vec<String> = query.select_only().column(Column::Body).fetch_column(db).await?;
    bodies.iter().map(|text| body::decode(text)).collect()
}

pub(crate) async fn get(db: &dyn Executor, id: i64) -> Result<StockDocument, StockError> {
    find(db, Entity::find_by_id(id)).await?.pop().ok_or(StockError::Unknown)
}

pub(crate) async fn posted(db: &dyn Executor, id: i64) -> Result<Option<StockDocument>, DbErr> {
    Ok(find(db, in_state(DocumentState::Posted).filter(Column::Id.eq(id))).await?.pop())
}

/// Returns the documents in the order of their days.
pub(crate) async fn by_ids(db: &dyn Executor, ids: &[i64]) -> Result<Vec<StockDocument>, DbErr> {
    let query = Entity::find().filter(Column::Id.is_in(ids.iter().copied()));
    find(db, query.order_by_asc(Column::Day).order_by_asc(Column::Id)).await
}

/// Returns the posted deliveries of an order, the arrivals of a transfer, or a delivery's credit notes, landed
/// costs and returns.
pub(crate) async fn answers(db: &dyn Executor, id: i64) -> Result<Vec<StockDocument>, DbErr> {
    find(db, in_state(DocumentState::Posted).filter(Column::Basis.eq(id)).order_by_asc(Column::Id)).await
}

/// Finds a draft of this kind that is based on a document. Drafts of corrections are left out.
pub(super) async fn draft_answer(
    db: &dyn Executor,
    id: i64,
    kind: StockDocumentKind,
) -> Result<Option<StockDocument>, DbErr> {
    let query = in_state(DocumentState::Draft).filter(Column::Basis.eq(id)).filter(Column::Replaces.eq(0_i64));
    Ok(find(db, query.filter(is_kind(kind))).await?.pop())
}

pub(super) async fn correction_of(
    db: &dyn Executor,
    id: i64,
    state: DocumentState,
) -> Result<Option<StockDocument>, DbErr> {
    Ok(find(db, in_state(state).filter(Column::Replaces.eq(id))).await?.pop())
}

pub(crate) async fn latest_correction(db: &dyn Executor, id: i64) -> Result<Option<StockDocument>, DbErr> {
    Ok(find(db, not_deleted().filter(Column::Replaces.eq(id)).order_by_desc(Column::Id).limit(1)).await?.pop())
}

/// Returns the documents that this one is based on or corrects, and those that are based on it or correct it.
pub(crate) async fn related(db: &dyn Executor, document: &StockDocument) -> Result<Vec<StockDocument>, DbErr> {
    let is_related = Condition::any()
        .add(Column::Id.is_in([document.basis, document.replaces]))
        .add(Column::Basis.eq(document.id))
        .add(Column::Replaces.eq(document.id));
    find(db, not_deleted().filter(is_related).order_by_asc(Column::Id).limit(RELATED_MAX)).await
}

/// Returns the store's open orders, and the open transfers to it.
pub(crate) async fn incoming(db: &dyn Executor, store: &str) -> Result<Vec<StockDocument>, DbErr> {
    let ordered = Condition::all().add(Column::Store.eq(store)).add(is_kind(StockDocumentKind::Order));
    let sent = Condition::all().add(Column::Party.eq(store)).add(is_kind(StockDocumentKind::Transfer));
    let query = still_open().filter(Condition::any().add(ordered).add(sent));
    find(db, query.order_by_desc(Column::Id).limit(OPEN_MAX)).await
}

/// Returns the drafts that would bring goods into the store.
pub(crate) async fn incoming_drafts(db: &dyn Executor, store: &str) -> Result<Vec<StockDocument>, DbErr> {
    let kinds = [StockDocumentKind::Delivery, StockDocumentKind::Arrival, StockDocumentKind::Production];
    let query = in_state(DocumentState::Draft)
        .filter(Column::Store.eq(store))
        .filter(Column::Kind.is_in(kinds.iter().map(word_of)));
    find(db, query.order_by_desc(Column::Id).limit(OPEN_MAX)).await
}

pub(crate) async fn draft_order(
    db: &dyn Executor,
    store: &str,
    supplier: &str,
) -> Result<Option<StockDocument>, DbErr> {
    let query = in_state(DocumentState::Draft)
        .filter(Column::Store.eq(store))
        .filter(is_kind(StockDocumentKind::Order))
        .filter(Column::Number.eq(0_i64))
        .filter(Column::Party.eq(supplier))
        .order_by_asc(Column::Id)
        .limit(1);
    Ok(find(db, query).await?.pop())
}

/// Returns the newest posted documents of a kind. `None` stands for any store or party.
pub(crate) async fn newest_posted(
    db: &dyn Executor,
    kind: StockDocumentKind,
    store: Option<&str>,
    party: Option<&str>,
    limit: u64,
) -> Result<Vec<StockDocument>, DbErr> {
    let query = in_state(DocumentState::Posted)
        .filter(is_kind(kind))
        .apply_if(store, |query, store| query.filter(Column::Store.eq(store)))
        .apply_if(party, |query, party| query.filter(Column::Party.eq(party)));
    find(db, query.order_by_desc(Column::Id).limit(limit)).await
}

pub(crate) async fn count_drafts(db: &dyn Executor) -> Result<u64, DbErr> {
    in_state(DocumentState::Draft).fetch_count(db).await
}

#[derive(FromQueryResult)]
pub(super) struct PostedInvoice {
    /// The store has given its delivery this number.
    pub(super) number: i64,
    pub(super) reference: String,
}

/// Lists the invoices of posted deliveries, dated after `since`, with the same store and supplier.
pub(super) async fn posted_invoices(
    db: &dyn Executor,
    delivery: &StockDocument,
    since: NaiveDate,
) -> Result<Vec<PostedInvoice>, DbErr> {
    in_state(DocumentState::Posted)
        .select_only()
        .columns([Column::Number, Column::Reference])
        .filter(Column::Party.eq(&delivery.party))
        .filter(is_kind(StockDocumentKind::Delivery))
        .filter(Column::Store.eq(&delivery.store))
        .filter(Column::Reference.ne(""))
        .filter(Column::Day.gt(since))
        .order_by_desc(Column::Id)
        .limit(INVOICES_MAX)
        .fetch_rows(db)
        .await
}

/// Returns a document's number. It uses raw SQL for speed: an item's page runs it for every document that it lists.
pub(crate) async fn is_handover(db: &dyn Executor, id: i64) -> Result<bool, DbErr> {
    let select = "SELECT id FROM stock_document WHERE id = $1 AND kind = 'production' AND reference = $2";
    Ok(db::sql(select, [id.into(), HANDOVER.into()]).fetch_value::<i64>(db).await?.is_some())
}

pub(crate) async fn number_of(db: &dyn Executor, id: i64) -> Result<Option<i64>, DbErr> {
    db::sql("SELECT number FROM stock_document WHERE id = $1", [id.into()]).fetch_value(db).await
}

/// Lists documents without their lines, newest first.
pub(crate) async fn summaries(
    db: &dyn Executor,
    filter: SqlFilter,
    limit: usize,
) -> Result<Vec<StockDocumentSummary>, DbErr> {
    let text = format!(
        "SELECT id, store, kind, number, state, day, party, reference, is_open, lines, amount FROM stock_document \
         WHERE {} ORDER BY id DESC LIMIT {limit}",
        filter.sql
    );
    db::sql(text, filter.values).fetch_rows(db).await
}

pub(crate) async fn summary(db: &dyn Executor, id: i64) -> Result<StockDocumentSummary, StockError> {
    let mut filter = SqlFilter::default();
    filter.and("id = ?", id);
    summaries(db, filter, 1).await?.pop().ok_or(StockError::Unknown)
}

/// Lists the changes that were made to a document, newest first.
pub(crate) async fn history(db: &dyn Executor, id: i64, limit: usize) -> Result<Vec<stock_change::Model>, DbErr> {
    stock_change::Entity::find()
        .filter(stock_change::Column::Document.eq(id))
        .order_by_desc(stock_change::Column::Number)
        .limit(limit as u64)
        .fetch_all(db)
        .await
}

/// Returns the drafts and the open orders of all stores.
pub(crate) async fn unfinished(db: &dyn Executor) -> Result<Vec<StockDocument>, DbErr> {
    let drafts = Entity::find().filter(Column::State.eq(word_of(&DocumentState::Draft)));
    let mut found = find(db, drafts.order_by_desc(Column::Id).limit(OPEN_MAX)).await?;
    let orders = still_open().filter(is_kind(StockDocumentKind::Order));
    found.extend(find(db, orders.order_by_desc(Column::Id).limit(OPEN_MAX)).await?);
    Ok(found)
}

/// Lists the posted productions that have taken goods from this code of a merged item, the latest first.
pub(crate) async fn handovers(db: &dyn Executor, store: &str, item: &str) -> Result<Vec<StockDocument>, DbErr> {
    let select = "SELECT number FROM stock_movement WHERE store = $1 AND item = $2 AND till = 0 AND number IN \
                  (SELECT id FROM stock_document WHERE store = $1 AND kind = 'production' AND reference = $3)";
    let ids: Vec<i64> = db::sql(select, [store.into(), item.into(), HANDOVER.into()]).fetch_column(db).await?;
    let posted = in_state(DocumentState::Posted).filter(Column::Id.is_in(ids));
    let mut found = find(db, posted.order_by_desc(Column::Id).limit(OPEN_MAX)).await?;
    found.retain(|document| document.lines.iter().flat_map(|line| &line.parts).all(|(part, _)| part == item));
    Ok(found)
}
