//! Congestion control for bulk data: keeps as much in flight as the connection carries without delaying other traffic.
//!
//! A reply queues behind whatever is already in flight. So the window starts small, doubles while acknowledgements come
//! quickly, halves when they come much later than on an idle connection, and grows slowly from then on. On a bad
//! connection a reply waits about a second; on a good one only memory limits the window.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

/// The initial and minimum window: one second at 20 kbit/s, allowing for compression.
pub const WINDOW_BYTES_MIN: usize = 4 * 1024;
/// The widest window, in bytes: more only fills memory.
pub const WINDOW_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Applies whatever the size of the chunks.
pub const CHUNKS_IN_FLIGHT_MAX: usize = 8;
/// If rows are acknowledged this much later than the best round trip, the connection or a disk is saturated.
pub const ROWS_WAIT_MAX: Duration = Duration::from_millis(300);
/// The same for documents, which are acknowledged only after their commit.
pub const DOCUMENTS_WAIT_MAX: Duration = Duration::from_secs(1);
/// Each slower sample moves the best round trip 1/`FORGET` of the way towards itself, because connections change.
const FORGET: u32 = 256;
/// Once it has been halved, the window grows by 1/`GROW` per round trip.
const GROW: usize = 8;

#[derive(Clone, Debug)]
pub struct FlowControl {
    window: usize,
    /// The send time and uncompressed size of each chunk in flight.
    sent: VecDeque<(Instant, usize)>,
    quickest: Option<Duration>,
    /// When the window was last halved. Chunks sent before then do not halve it again.
    halved: Option<Instant>,
    wait_max: Duration,
}

impl FlowControl {
    /// An acknowledgement that takes `wait_max` longer than the best round trip signals congestion.
    pub fn new(wait_max: Duration) -> FlowControl {
        FlowControl { window: WINDOW_BYTES_MIN, sent: VecDeque::new(), quickest: None, halved: None, wait_max }
    }

    /// The uncompressed size of the next chunk; `None` while the window is full.
    pub fn room(&self) -> Option<usize> {
        let on_the_way: usize = self.sent.iter().map(|(_, bytes)| bytes).sum();
        let chunk = self.window / CHUNKS_IN_FLIGHT_MAX;
        let free = self.sent.len() < CHUNKS_IN_FLIGHT_MAX && on_the_way + chunk <= self.window;
        (free || self.sent.is_empty()).then_some(chunk)
    }

    /// The size limit for a frame that is not acknowledged.
    pub fn chunk_bytes(&self) -> usize {
        self.window / CHUNKS_IN_FLIGHT_MAX
    }

    pub fn sent(&mut self, bytes: usize, now: Instant) {
        self.sent.push_back((now, bytes));
    }

    /// Forget the newest chunk: it will be retransmitted, so no acknowledgement comes for it.
    pub fn lost(&mut self) {
        self.sent.pop_back();
    }

    /// The oldest chunk was acknowledged.
    pub fn receipted(&mut self, now: Instant) {
        let Some((sent, bytes)) = self.sent.pop_front() else { return };
        let took = now.saturating_duration_since(sent);
        let quickest = self.quickest.map_or(took, |quickest| {
            let creeping = quickest + took.saturating_sub(quickest) / FORGET;
            creeping.min(took)
        });
        self.quickest = Some(quickest);
        if took <= quickest + self.wait_max {
            let more = if self.halved.is_none() { bytes } else { bytes / GROW };
            self.window = (self.window + more.max(1)).min(WINDOW_BYTES_MAX);
        } else if self.halved.is_none_or(|halved| sent >= halved) {
            self.window = (self.window / 2).max(WINDOW_BYTES_MIN);
            self.halved = Some(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A line that carries `rate` bytes a second and has a round trip of `trip`: how long what is put on it waits when
    /// it has settled, and the share of the line that rows get.
    fn settled(rate: u64, trip: Duration) -> (Duration, f64) {
        let mut pace = FlowControl::new(ROWS_WAIT_MAX);
        let begun = Instant::now();
        let mut now = begun;
        let mut free = begun;
        let mut on_the_way: VecDeque<(Instant, usize)> = VecDeque::new();
        let settled = begun + Duration::from_secs(300);
        let mut longest = Duration::ZERO;
        let mut carried = 0;
        while now < begun + Duration::from_secs(600) {
            while let Some(bytes) = pace.room() {
                pace.sent(bytes, now);
                free = free.max(now) + Duration::from_secs_f64(bytes as f64 / rate as f64);
                on_the_way.push_back((free + trip, bytes));
                if now > settled {
                    longest = longest.max(free - now);
                }
            }
            let (receipt, bytes) = on_the_way.pop_front().unwrap();
            now = receipt;
            pace.receipted(now);
            if now > settled {
                carried += bytes;
            }
        }
        (longest, carried as f64 / 300.0 / rate as f64)
    }

    #[test]
    fn what_is_on_the_way_fits_the_line() {
        for (what, rate, trip_ms) in [
            ("20 kbit/s, two seconds", 2_500, 2_000),
            ("256 kbit/s over a satellite", 32_000, 600),
            ("1 Mbit/s", 125_000, 80),
            ("a fibre", 12_500_000, 10),
        ] {
            let (wait, share) = settled(rate, Duration::from_millis(trip_ms));
            assert!(wait < Duration::from_secs(1), "{what}: an answer waits {wait:?} behind rows");
            assert!(share > 0.75, "{what}: rows get {share} of the line");
        }
    }

    #[test]
    fn a_window_never_closes() {
        let mut pace = FlowControl::new(ROWS_WAIT_MAX);
        let mut now = Instant::now();
        for _ in 0..100 {
            let bytes = pace.room().unwrap();
            assert!(bytes >= WINDOW_BYTES_MIN / CHUNKS_IN_FLIGHT_MAX);
            pace.sent(bytes, now);
            now += Duration::from_secs(40);
            pace.receipted(now);
            pace.sent(bytes, now);
            now += Duration::from_millis(1);
            pace.receipted(now);
        }
        assert_eq!(FlowControl::new(ROWS_WAIT_MAX).room(), Some(WINDOW_BYTES_MIN / CHUNKS_IN_FLIGHT_MAX));
    }
}
