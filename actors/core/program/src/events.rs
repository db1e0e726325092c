//! What a node tells webhooks. A feature publishes a typed [`Event`] within the transaction of its change.

mod datasets;

use std::sync::Arc;

use db::Executor;
use db::trail::{self, Redo, TrailAction};
use futures_util::future::BoxFuture;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

pub use self::datasets::{ChangedRows, RowsEvent, follow_dataset};
use crate::feature::NodeContext;
use crate::recovery::RedoOutcome;

const REDO: &str = "retold_event";

/// A webhook chooses among these. Their names are public, and never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
pub enum EventKind {
    #[strum(serialize = "alarm.raised")]
    AlarmRaised,
    #[strum(serialize = "alarm.cleared")]
    AlarmCleared,
    #[strum(serialize = "receipt.closed")]
    ReceiptClosed,
    #[strum(serialize = "shift.closed")]
    ShiftClosed,
    #[strum(serialize = "items.changed")]
    ItemsChanged,
    #[strum(serialize = "prices.changed")]
    PricesChanged,
    #[strum(serialize = "customers.changed")]
    CustomersChanged,
    #[strum(serialize = "stock.changed")]
    StockChanged,
    #[strum(serialize = "order.changed")]
    OrderChanged,
    #[strum(serialize = "menu.changed")]
    MenuChanged,
    #[strum(serialize = "online_order.changed")]
    OnlineOrderChanged,
    #[strum(serialize = "reservation.changed")]
    ReservationChanged,
    #[strum(serialize = "ticket_order.changed")]
    TicketOrderChanged,
    #[strum(serialize = "setting.changed")]
    SettingChanged,
    #[strum(serialize = "business.changed")]
    BusinessChanged,
    #[strum(serialize = "till_settings.changed")]
    TillSettingsChanged,
    #[strum(serialize = "server.restored")]
    ServerRestored,
}

impl EventKind {
    pub fn name(self) -> &'static str {
        self.into()
    }

    pub fn names() -> Vec<&'static str> {
        EventKind::VARIANTS.iter().copied().map(EventKind::name).collect()
    }
}

/// Its JSON is the `data` of a webhook's call.
pub trait Event: Serialize + Sync {
    const KIND: EventKind;

    /// An event without a store concerns all of them, so a webhook that is bound to stores gets it too.
    fn store(&self) -> Option<&str>;

    /// Returns the `data` to send if a restore goes back to before this event. It is for an event that names records
    /// which a restore may take back without a change, as it does with what was imported.
    fn after_restore(&self) -> Option<serde_json::Value> {
        None
    }
}

#[derive(Serialize, Deserialize)]
pub struct EncodedEvent {
    pub store: Option<String>,
    pub data: serde_json::Value,
}

/// The queue behind [`EventPublisher`].
pub trait EventQueue: Send + Sync {
    fn is_wanted<'a>(&'a self, db: &'a dyn Executor, kind: EventKind) -> BoxFuture<'a, Result<bool, DbErr>>;

    fn queue<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        kind: EventKind,
        events: Vec<EncodedEvent>,
    ) -> BoxFuture<'a, Result<(), DbErr>>;
}

/// The default one drops every event, as a store server does.
#[derive(Clone, Default)]
pub struct EventPublisher(Option<Arc<dyn EventQueue>>);

impl EventPublisher {
    pub fn new(queue: Arc<dyn EventQueue>) -> EventPublisher {
        EventPublisher(Some(queue))
    }

    /// Tells whether any webhook could ever hear from this publisher.
    pub fn has_queue(&self) -> bool {
        self.0.is_some()
    }

    /// Tells whether a webhook wants this kind now, so that nothing need be read for it otherwise.
    pub async fn is_wanted(&self, db: &dyn Executor, kind: EventKind) -> Result<bool, DbErr> {
        Ok(self.queue_for(db, kind).await?.is_some())
    }

    /// The events are sent if `transaction` is committed. They are encoded only if a webhook wants their kind.
    pub async fn publish<E: Event>(&self, transaction: &DatabaseTransaction, events: &[E]) -> Result<(), DbErr> {
        if events.is_empty() {
            return Ok(());
        }
        let Some(queue) = self.queue_for(transaction, E::KIND).await? else { return Ok(()) };
        let encode =
            |event: &E| EncodedEvent { store: event.store().map(str::to_owned), data: serde_json::json!(event) };
        for event in events {
            if let Some(data) = event.after_restore() {
                let event = EncodedEvent { store: event.store().map(str::to_owned), data };
                let redo = Redo::step(REDO, &RetoldEvent { kind: E::KIND.name().to_owned(), event });
                trail::write(transaction, &TrailAction::unlisted(redo.compressed())).await?;
            }
        }
        queue.queue(transaction, E::KIND, events.iter().map(encode).collect()).await
    }

    async fn queue_for(&self, db: &dyn Executor, kind: EventKind) -> Result<Option<&dyn EventQueue>, DbErr> {
        let Some(queue) = self.0.as_deref() else { return Ok(None) };
        Ok(queue.is_wanted(db, kind).await?.then_some(queue))
    }
}

/// The trail keeps this for [`Event::after_restore`].
#[derive(Serialize, Deserialize)]
struct RetoldEvent {
    kind: String,
    event: EncodedEvent,
}

/// After the loss of a disk nobody knows what was told since the backup, so a receiver has to read everything again.
#[derive(Serialize)]
struct ServerRestored {}

impl Event for ServerRestored {
    const KIND: EventKind = EventKind::ServerRestored;

    fn store(&self) -> Option<&str> {
        None
    }
}

pub(crate) fn take_part_in_restores(context: &NodeContext) {
    let database = context.database.clone();
    let events = context.events.clone();
    context.restore_steps.prepare(REDO, async move || {
        let transaction = database.begin().await?;
        events.publish(&transaction, &[ServerRestored {}]).await?;
        Ok(transaction.commit().await?)
    });

    let database = context.database.clone();
    let events = context.events.clone();
    context.restore_steps.redo(REDO, async move |retold: RetoldEvent| {
        let kind = EventKind::VARIANTS.iter().copied().find(|kind| kind.name() == retold.kind);
        let Some(kind) = kind else { return Ok(RedoOutcome::Lost) };
        let transaction = database.begin().await?;
        if let Some(queue) = events.queue_for(&transaction, kind).await? {
            queue.queue(&transaction, kind, vec![retold.event]).await?;
        }
        transaction.commit().await?;
        Ok(RedoOutcome::Done)
    });
}
