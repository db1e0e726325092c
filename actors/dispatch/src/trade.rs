//! Queues the events of closed receipts and shifts, in the transaction that applies them.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use link::apply::{Apply, ApplyOutcome};
use link::incoming::IncomingDocument;
use messages::v1::document::{Document, RECEIPT_CLOSED, SHIFT_CLOSED};
use sea_orm::{DatabaseTransaction, DbErr};

use crate::DeliveryQueue;
use crate::events::event_data;
use crate::packs::{self, EventOfStore, PackedData, PackedEvent};

const RECEIPT: &str = "receipt.closed";
const SHIFT: &str = "shift.closed";

struct WebhookApply {
    outbox: DeliveryQueue,
    next: Arc<dyn Apply>,
}

pub(crate) fn watching(outbox: &DeliveryQueue, next: Arc<dyn Apply>) -> Arc<dyn Apply> {
    Arc::new(WebhookApply { outbox: outbox.clone(), next })
}

impl Apply for WebhookApply {
    fn ready(&self) -> BoxFuture<'_, ()> {
        self.next.ready()
    }

    fn apply<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        batch: &'a [IncomingDocument],
    ) -> BoxFuture<'a, Result<Vec<ApplyOutcome>, DbErr>> {
        Box::pin(async move {
            let outcomes = self.next.apply(transaction, batch).await?;
            let settings = self.outbox.channels.complete_settings(transaction).await?;
            for (kind, type_id) in [(RECEIPT, RECEIPT_CLOSED), (SHIFT, SHIFT_CLOSED)] {
                if settings.wants(kind) {
                    let events = applied_events(batch, &outcomes, type_id);
                    packs::queue(transaction, &settings.webhooks, kind, &events, &self.outbox.recent).await?;
                }
            }
            Ok(outcomes)
        })
    }
}

fn applied_events<'a>(batch: &'a [IncomingDocument], outcomes: &[ApplyOutcome], type_id: u32) -> Vec<EventOfStore<'a>> {
    let mut events = Vec::new();
    for (received, outcome) in batch.iter().zip(outcomes) {
        if *outcome != ApplyOutcome::Applied || received.type_id != type_id {
            continue;
        }
        let data = match received.decoded() {
            Ok(Document::ReceiptClosed(_)) => PackedData::StoredReceipt(received.stored_body().to_vec().into()),
            Ok(Document::ShiftClosed(shift)) => PackedData::Json(event_data(shift).to_string()),
            _ => continue,
        };
        events.push(EventOfStore {
            store: received.origin.store.as_str(),
            event: PackedEvent { cause: received.id, data },
            document: Some(received),
        });
    }
    events
}
