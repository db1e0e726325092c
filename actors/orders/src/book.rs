//! The book of orders: its lock, and how a changed order is written (OD-1).

use chrono::{DateTime, FixedOffset};
use db::QueryExt;
use db::database::Database;
use db::json::to_json;
use domain::customer_order::{CustomerOrder, CustomerOrderView, OrderEntry, OrderEntryKind};
use domain::sale_error::SaleError;
use domain::validation::ValidationError;
use program::books::PostingAge;
use program::directory::DirectoryCache;
use program::events::{Event, EventKind, EventPublisher};
use runtime::clock::Clock;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::Serialize;

use crate::ports::{OwedUntil, StockOnHand};
use crate::records::{self, OrderStage};
use crate::{customers, reservations};
use program::customers::CustomerFinder;

#[derive(Debug)]
pub enum OrderBookError {
    Invalid(Vec<ValidationError>),
    /// The order's own rules forbid it, as they would at a till.
    Refused(SaleError),
    /// There is no such order or invoice, or it is another store's.
    Unknown,
    Database(DbErr),
}

impl From<ValidationError> for OrderBookError {
    fn from(invalid: ValidationError) -> OrderBookError {
        OrderBookError::Invalid(vec![invalid])
    }
}

impl From<SaleError> for OrderBookError {
    fn from(refusal: SaleError) -> OrderBookError {
        OrderBookError::Refused(refusal)
    }
}

impl From<DbErr> for OrderBookError {
    fn from(error: DbErr) -> OrderBookError {
        OrderBookError::Database(error)
    }
}

/// It has no actor: every change is a transaction that first takes the lock, so any process may make it.
#[derive(Clone)]
pub(crate) struct OrderBook {
    pub(crate) database: Database,
    pub(crate) clock: Clock,
    pub(crate) events: EventPublisher,
    pub(crate) directory: DirectoryCache,
    pub(crate) on_hand: StockOnHand,
    pub(crate) owed_until: OwedUntil,
    pub(crate) find_customer: CustomerFinder,
}

#[derive(Serialize)]
struct OrderChanged(CustomerOrderView);

impl Event for OrderChanged {
    const KIND: EventKind = EventKind::OrderChanged;

    fn store(&self) -> Option<&str> {
        Some(self.0.summary.store.as_str())
    }
}

pub(crate) async fn lock(transaction: &DatabaseTransaction) -> Result<(), DbErr> {
    db::sql("UPDATE customer_order_lock SET id = 1", []).execute(transaction).await.map(drop)
}

/// Reports tell money that moved outside the tills from the rest.
pub(crate) fn stored_kind(entry: &OrderEntry) -> &'static str {
    match (entry.kind, &entry.receipt) {
        (OrderEntryKind::Deposit, _) if entry.corrects.is_some() => "deposit_corrected",
        (OrderEntryKind::Deposit, Some(_)) => "deposit",
        (OrderEntryKind::Deposit, None) => "deposit_outside",
        (OrderEntryKind::Refund, Some(_)) => "refund",
        (OrderEntryKind::Refund, None) => "refund_outside",
        (OrderEntryKind::Collection, _) => "collection",
    }
}

impl OrderBook {
    pub(crate) async fn begin(&self) -> Result<DatabaseTransaction, DbErr> {
        let transaction = self.database.begin().await?;
        lock(&transaction).await?;
        Ok(transaction)
    }

    pub(crate) fn now_at(&self, store: &str) -> DateTime<FixedOffset> {
        self.clock.of_store(store).now()
    }

    /// Adds the entry, unless the order has it.
    pub(crate) async fn add_entry(
        &self,
        transaction: &DatabaseTransaction,
        order: &mut CustomerOrder,
        entry: OrderEntry,
    ) -> Result<(), DbErr> {
        let insert = "INSERT INTO customer_order_entry (id, order_id, at_ms, day, store, kind, amount, body) \
            VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT DO NOTHING";
        let values = [
            entry.id.to_string().into(),
            order.id.to_string().into(),
            entry.at.timestamp_millis().into(),
            entry.day.into(),
            entry.store.as_str().into(),
            stored_kind(&entry).into(),
            entry.amount.minor().into(),
            to_json(&entry).into(),
        ];
        if db::sql(insert, values).execute(transaction).await? > 0 {
            order.entries.push(entry);
            order.entries.sort_by_key(|entry| (entry.at, entry.id));
            self.save(transaction, order).await?;
        }
        Ok(())
    }

    /// Writes the order's terms and all that follows from them and its entries, and tells the webhooks.
    pub(crate) async fn save(&self, transaction: &DatabaseTransaction, order: &CustomerOrder) -> Result<(), DbErr> {
        let mut order = order.clone();
        let customer_key = customers::follow_record(transaction, &mut order).await?;
        let order = &order;
        let view = order.view();
        let upsert = "INSERT INTO customer_order \
            (id, number, store, stage, placed_ms, due, deposit, words, fingerprint, body, summary, customer, customer_key) \
            VALUES ($1, $2, $3, $4, $5, $6, $7, $8, '', $9, $10, $11, $12) ON CONFLICT (id) DO UPDATE SET \
            customer = excluded.customer, customer_key = excluded.customer_key, \
            number = excluded.number, store = excluded.store, stage = excluded.stage, placed_ms = excluded.placed_ms, \
            due = excluded.due, deposit = excluded.deposit, words = excluded.words, body = excluded.body, \
            summary = excluded.summary";
        let values = [
            order.id.to_string().into(),
            order.number.as_str().into(),
            order.terms.store.as_str().into(),
            OrderStage::of(&view.summary).as_str().into(),
            order.placed_at.timestamp_millis().into(),
            order.terms.due.into(),
            view.summary.deposit.minor().into(),
            records::search_words(&[&order.number, &order.terms.reference], &order.terms.customer).into(),
            to_json(&records::without_entries(order)).into(),
            to_json(&view.summary).into(),
            order.terms.customer.id.as_str().into(),
            customer_key.into(),
        ];
        db::sql(upsert, values).execute(transaction).await?;
        reservations::replace(transaction, order).await?;
        self.post(transaction, order, PostingAge::New).await?;
        self.events.publish(transaction, &[OrderChanged(view)]).await
    }
}
