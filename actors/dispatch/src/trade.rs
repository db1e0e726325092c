//! Queues the events of closed receipts and shifts, in the transaction that applies them.

use futures_util::future::BoxFuture;
use link::apply::DocumentHook;
use link::incoming::IncomingDocument;
use messages::v1::document::{Document, RECEIPT_CLOSED, SHIFT_CLOSED};
use program::events::EventKind;
use sea_orm::{DatabaseTransaction, DbErr};

use crate::DeliveryQueue;
use crate::events::event_data;
use crate::packs::{self, EventOfStore, PackedData, PackedEvent};

impl DocumentHook for DeliveryQueue {
    fn applied<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [&'a IncomingDocument],
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        Box::pin(async move {
            let settings = self.channels.complete_settings(transaction).await?;
            for (kind, type_id) in [(EventKind::ReceiptClosed, RECEIPT_CLOSED), (EventKind::ShiftClosed, SHIFT_CLOSED)]
            {
                if settings.wants(kind.name()) {
                    let events = events_of(documents, type_id);
                    packs::queue(transaction, &settings.webhooks, kind.name(), &events, &self.recent).await?;
                }
            }
            Ok(())
        })
    }
}

fn events_of<'a>(documents: &[&'a IncomingDocument], type_id: u32) -> Vec<EventOfStore<'a>> {
    let mut events = Vec::new();
    for &received in documents.iter().filter(|document| document.type_id == type_id) {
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
