//! Load control for many peers: staggered reconnects, and a smaller window for each.

use std::time::Duration;

use rand::RngExt;

use crate::session::SendWindow;

/// How many nodes reconnect per second after a restart of this one: that takes a third of a processor.
const RECONNECTS_PER_SECOND: u64 = 500;
/// The longest reconnect delay that a peer is given.
const RECONNECT_DELAY_MAX: Duration = Duration::from_secs(60);
/// Documents in flight and not committed, of all nodes below together, in bytes.
const WINDOWS_BYTES_MAX: usize = 512 * 1024 * 1024;
/// The least that is granted to a node: a few receipts.
const WINDOW_BYTES_MIN: u32 = 64 * 1024;
const WINDOW_DOCUMENTS_MIN: u32 = 32;

/// A random reconnect delay for one of `linked` nodes, at most a minute.
pub(super) fn reconnect_delay(linked: usize) -> Duration {
    let longest = Duration::from_millis(linked as u64 * 1_000 / RECONNECTS_PER_SECOND).min(RECONNECT_DELAY_MAX);
    rand::rng().random_range(Duration::ZERO..=longest)
}

/// The window for a new session when `linked` nodes are already connected.
pub(super) fn window(full: SendWindow, linked: usize) -> SendWindow {
    let share = u32::try_from(WINDOWS_BYTES_MAX / linked.max(1)).unwrap_or(u32::MAX);
    if share >= full.bytes {
        return full;
    }
    let bytes = share.max(WINDOW_BYTES_MIN.min(full.bytes));
    // The number of documents shrinks in proportion to the bytes.
    let documents = u64::from(full.documents) * u64::from(bytes) / u64::from(full.bytes);
    let documents = u32::try_from(documents).unwrap_or(u32::MAX).max(WINDOW_DOCUMENTS_MIN.min(full.documents));
    SendWindow { documents, bytes }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crowd_comes_back_within_a_minute_and_few_at_once() {
        assert!(reconnect_delay(2) <= Duration::from_millis(4));
        let slots: Vec<Duration> = (0..5_000).map(|_| reconnect_delay(5_000)).collect();
        let in_second = |second: u64| slots.iter().filter(|slot| slot.as_secs() == second).count();
        assert!((0..10).all(|second| (300..700).contains(&in_second(second))), "500 in each of ten seconds");
        assert!((0..100).all(|_| reconnect_delay(1_000_000) <= RECONNECT_DELAY_MAX));
    }

    #[test]
    fn windows_share_the_memory() {
        let full = SendWindow::default();
        assert_eq!(window(full, 0), full);
        assert_eq!(window(full, 256), full);
        assert_eq!(window(full, 5_000), SendWindow { documents: 51, bytes: 107_374 });
        assert_eq!(window(full, 1_000_000), SendWindow { documents: 32, bytes: 65_536 });
        let small = SendWindow { documents: 3, bytes: 500 };
        assert_eq!(window(small, 5_000), small);
    }
}
