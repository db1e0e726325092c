//! Queues webhook calls for closed receipts and shifts, in the transaction that applies them.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use link::apply::{Apply, Outcome, Peer};
use link::document::Received;
use messages::v1::document::{Document, RECEIPT_CLOSED, SHIFT_CLOSED};
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr};
use serde_json::json;

use crate::Outbox;
use crate::outbox::Event;

const RECEIPT: &str = "receipt.closed";
const SHIFT: &str = "shift.closed";

struct Watching {
    outbox: Outbox,
    next: Arc<dyn Apply>,
}

/// `next` itself if no webhook wants these events.
pub(crate) fn watching(outbox: &Outbox, next: Arc<dyn Apply>) -> Arc<dyn Apply> {
    let is_wanted = outbox.settings.webhooks.iter().any(|hook| hook.wants(RECEIPT) || hook.wants(SHIFT));
    if is_wanted { Arc::new(Watching { outbox: outbox.clone(), next }) } else { next }
}

impl Apply for Watching {
    fn apply<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        from: &'a Peer,
        batch: &'a [Received],
    ) -> BoxFuture<'a, Result<Vec<Outcome>, DbErr>> {
        Box::pin(async move {
            let outcomes = self.next.apply(transaction, from, batch).await?;
            for (received, outcome) in batch.iter().zip(&outcomes) {
                if *outcome != Outcome::Applied || ![RECEIPT_CLOSED, SHIFT_CLOSED].contains(&received.type_id) {
                    continue;
                }
                let (event, data) = match Document::from_body(received.type_id, &received.body) {
                    Ok(Document::ReceiptClosed(receipt)) => (RECEIPT, json!(receipt)),
                    Ok(Document::ShiftClosed(shift)) => (SHIFT, json!(shift)),
                    _ => continue,
                };
                let event = Event { kind: event, cause: received.id, data: &data };
                for call in self.outbox.calls(&event, received.origin.store.as_str()) {
                    transaction.execute_raw(self.outbox.queued(call)).await?;
                }
            }
            Ok(outcomes)
        })
    }
}
