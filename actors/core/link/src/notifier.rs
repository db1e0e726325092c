//! Wakes the sessions that may have something to send after a commit. A notification carries no data: the work is read
//! from the database, so a missed one costs a few seconds and never a document.
//!
//! Listeners are woken in the order in which they began to listen, so that a run on simulated time is reproducible.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::Notify;

/// How often sessions poll when they are not notified.
pub const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// Cheap to clone, usable on every thread.
#[derive(Clone, Debug, Default)]
pub struct Notifier {
    inner: Arc<NotifierInner>,
}

#[derive(Debug, Default)]
struct NotifierInner {
    count: AtomicU64,
    listeners: Notify,
}

impl Notifier {
    pub fn new() -> Notifier {
        Notifier::default()
    }

    pub fn notify(&self) {
        self.inner.count.fetch_add(1, Ordering::AcqRel);
        self.inner.listeners.notify_waiters();
    }

    pub fn listen(&self) -> Listener {
        Listener { last_count: self.inner.count.load(Ordering::Acquire), notifier: self.clone() }
    }
}

/// A listener that never misses a notification. Several since its last wake-up count as one.
#[derive(Debug)]
pub struct Listener {
    last_count: u64,
    notifier: Notifier,
}

impl Listener {
    pub async fn notified(&mut self) {
        loop {
            // Subscribe first, so that a notification right after the check is not missed.
            let next_notification = self.notifier.inner.listeners.notified();
            let count = self.notifier.inner.count.load(Ordering::Acquire);
            if count != self.last_count {
                self.last_count = count;
                return;
            }
            next_notification.await;
        }
    }
}
