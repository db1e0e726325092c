//! The number of a book's last block, with a notification when it grows.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use link::notifier::{Listener, Notifier};

/// Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct BlockFeed {
    last: Arc<AtomicU64>,
    notifier: Notifier,
}

impl BlockFeed {
    pub fn from(last: u64) -> BlockFeed {
        BlockFeed { last: Arc::new(AtomicU64::new(last)), notifier: Notifier::new() }
    }

    pub fn last(&self) -> u64 {
        self.last.load(Ordering::Acquire)
    }

    /// Call once the block is durable.
    pub(crate) fn written(&self, number: u64) {
        self.last.store(number, Ordering::Release);
        self.notifier.notify();
    }

    /// Subscribe to all blocks after the current one.
    pub fn listen(&self) -> Listener {
        self.notifier.listen()
    }
}
