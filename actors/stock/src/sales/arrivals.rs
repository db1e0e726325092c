//! Notes in memory which receipts this process applies, and slows their intake to the pace of posting.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use futures_util::future::BoxFuture;
use link::apply::DocumentHook;
use link::incoming::IncomingDocument;
use messages::v1::document::Document;
use sea_orm::{DatabaseTransaction, DbErr};
use tokio::sync::Notify;
use tokio::time::{Duration, Instant, timeout_at};

use super::backlog::{ArrivedReceipt, PostingBacklog, PostingStatus};

/// The intake waits while this many receipts do. They are less than two seconds of posting.
const HOLD_RECEIPTS: usize = 5_000;
/// No batch waits longer, and none waits at all once posting has stood still for this long.
const HOLD_MAX: Duration = Duration::from_secs(3);

/// The intake, the follower and the metrics of one process share this.
#[derive(Debug, Default)]
pub(crate) struct SharedBacklog {
    state: Mutex<PostingBacklog>,
    /// No store keeps stock, so arrivals are not noted.
    pub(super) is_unused: AtomicBool,
    /// It is notified when enough has arrived for a round.
    pub(super) filled: Notify,
    /// It is notified after each step.
    pub(super) drained: Notify,
}

impl SharedBacklog {
    pub(super) fn lock(&self) -> MutexGuard<'_, PostingBacklog> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn status(&self) -> PostingStatus {
        self.lock().status(Instant::now())
    }

    fn note(&self, documents: &[&IncomingDocument]) {
        if self.is_unused.load(Ordering::Relaxed) {
            return;
        }
        let at = Instant::now();
        let mut backlog = self.lock();
        for &document in documents {
            if let Ok(Document::ReceiptClosed(receipt)) = document.decoded() {
                let sequence = i64::try_from(receipt.sequence).unwrap_or(i64::MAX);
                let arrival =
                    ArrivedReceipt { at, till: receipt.till.0.into(), sequence, document: Some(document.clone()) };
                backlog.add_arrival(receipt.store.as_str(), arrival);
            }
        }
        if backlog.fills_round() {
            self.filled.notify_waiters();
        }
    }

    /// Returns until when a batch that `asked` then must wait, unless a step ends before.
    fn held_until(&self, asked: Instant) -> Option<Instant> {
        let backlog = self.lock();
        let until = backlog.advanced_at?.min(asked) + HOLD_MAX;
        (backlog.arrivals() >= HOLD_RECEIPTS && Instant::now() < until).then_some(until)
    }

    async fn wait_for_room(&self) {
        let asked = Instant::now();
        loop {
            let drained = self.drained.notified();
            let Some(until) = self.held_until(asked) else { return };
            timeout_at(until, drained).await.ok();
        }
    }
}

impl DocumentHook for SharedBacklog {
    fn ready(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.wait_for_room())
    }

    fn applied<'a>(
        &'a self,
        _: &'a DatabaseTransaction,
        documents: &'a [&'a IncomingDocument],
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        self.note(documents);
        Box::pin(async { Ok(()) })
    }
}
