//! A bell: rung after a commit, it wakes the sessions that may have something to send. It carries no data: the work is
//! read from the database, so a missed ring costs a few seconds and never a document.
//!
//! Listeners are woken in the order in which they began to listen, so that a run on simulated time is reproducible.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::Notify;

/// How often sessions poll when the bell does not ring.
pub const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// Cheap to clone, usable on every thread.
#[derive(Clone, Debug, Default)]
pub struct Notifier {
    inside: Arc<NotifierInner>,
}

#[derive(Debug, Default)]
struct NotifierInner {
    rings: AtomicU64,
    listeners: Notify,
}

impl Notifier {
    pub fn new() -> Notifier {
        Notifier::default()
    }

    pub fn notify(&self) {
        self.inside.rings.fetch_add(1, Ordering::AcqRel);
        self.inside.listeners.notify_waiters();
    }

    pub fn listen(&self) -> Listener {
        Listener { heard: self.inside.rings.load(Ordering::Acquire), notifier: self.clone() }
    }
}

/// A listener that never misses a ring. Several rings since its last wake-up count as one.
#[derive(Debug)]
pub struct Listener {
    heard: u64,
    notifier: Notifier,
}

impl Listener {
    pub async fn notified(&mut self) {
        loop {
            // Subscribe first, so that a ring right after the check is not missed.
            let rung = self.notifier.inside.listeners.notified();
            let rings = self.notifier.inside.rings.load(Ordering::Acquire);
            if rings != self.heard {
                self.heard = rings;
                return;
            }
            rung.await;
        }
    }
}
