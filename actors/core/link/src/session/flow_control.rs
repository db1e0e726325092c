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
/// Each slower sample adds this fraction of the difference to the best round trip, because connections change.
const DRIFT_DIVISOR: u32 = 256;
/// Once it has been halved, the window grows by 1/`GROWTH_DIVISOR` per round trip.
const GROWTH_DIVISOR: usize = 8;

#[derive(Clone, Debug)]
pub struct FlowControl {
    window: usize,
    in_flight: VecDeque<SentChunk>,
    best_round_trip: Option<Duration>,
    /// When the window was last halved. Chunks sent before then do not halve it again.
    halved_at: Option<Instant>,
    wait_max: Duration,
}

#[derive(Clone, Debug)]
struct SentChunk {
    sent_at: Instant,
    /// This is its size before compression.
    bytes: usize,
}

impl FlowControl {
    /// An acknowledgement that takes `wait_max` longer than the best round trip signals congestion.
    pub fn new(wait_max: Duration) -> FlowControl {
        FlowControl {
            window: WINDOW_BYTES_MIN,
            in_flight: VecDeque::new(),
            best_round_trip: None,
            halved_at: None,
            wait_max,
        }
    }

    /// The uncompressed size of the next chunk; `None` while the window is full.
    pub fn room(&self) -> Option<usize> {
        let unacknowledged: usize = self.in_flight.iter().map(|chunk| chunk.bytes).sum();
        let chunk = self.chunk_bytes();
        let free = self.in_flight.len() < CHUNKS_IN_FLIGHT_MAX && unacknowledged + chunk <= self.window;
        (free || self.in_flight.is_empty()).then_some(chunk)
    }

    /// The size limit for a frame that is not acknowledged.
    pub fn chunk_bytes(&self) -> usize {
        self.window / CHUNKS_IN_FLIGHT_MAX
    }

    pub fn on_sent(&mut self, bytes: usize, now: Instant) {
        self.in_flight.push_back(SentChunk { sent_at: now, bytes });
    }

    /// Forget the newest chunk: it will be retransmitted, so no acknowledgement comes for it.
    pub fn on_lost(&mut self) {
        self.in_flight.pop_back();
    }

    /// The oldest chunk was acknowledged.
    pub fn on_acknowledged(&mut self, now: Instant) {
        let Some(SentChunk { sent_at, bytes }) = self.in_flight.pop_front() else { return };
        let round_trip = now.saturating_duration_since(sent_at);
        let best_round_trip = self.best_round_trip.map_or(round_trip, |best_round_trip| {
            let drifted = best_round_trip + round_trip.saturating_sub(best_round_trip) / DRIFT_DIVISOR;
            drifted.min(round_trip)
        });
        self.best_round_trip = Some(best_round_trip);

        if round_trip <= best_round_trip + self.wait_max {
            let growth = if self.halved_at.is_none() { bytes } else { bytes / GROWTH_DIVISOR };
            self.window = (self.window + growth.max(1)).min(WINDOW_BYTES_MAX);
        } else if self.halved_at.is_none_or(|halved_at| sent_at >= halved_at) {
            self.window = (self.window / 2).max(WINDOW_BYTES_MIN);
            self.halved_at = Some(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A line that carries `rate` bytes a second and has a round trip of `trip`: how long what is put on it waits when
    /// it has settled, and the share of the line that rows get.
    fn settled(rate: u64, trip: Duration) -> (Duration, f64) {
        let mut flow = FlowControl::new(ROWS_WAIT_MAX);
        let begun = Instant::now();
        let mut now = begun;
        let mut free = begun;
        let mut unacknowledged: VecDeque<(Instant, usize)> = VecDeque::new();
        let settled = begun + Duration::from_secs(300);
        let mut longest = Duration::ZERO;
        let mut carried = 0;
        while now < begun + Duration::from_secs(600) {
            while let Some(bytes) = flow.room() {
                flow.on_sent(bytes, now);
                free = free.max(now) + Duration::from_secs_f64(bytes as f64 / rate as f64);
                unacknowledged.push_back((free + trip, bytes));
                if now > settled {
                    longest = longest.max(free - now);
                }
            }
            let (receipt, bytes) = unacknowledged.pop_front().unwrap();
            now = receipt;
            flow.on_acknowledged(now);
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
        let mut flow = FlowControl::new(ROWS_WAIT_MAX);
        let mut now = Instant::now();
        for _ in 0..100 {
            let bytes = flow.room().unwrap();
            assert!(bytes >= WINDOW_BYTES_MIN / CHUNKS_IN_FLIGHT_MAX);
            flow.on_sent(bytes, now);
            now += Duration::from_secs(40);
            flow.on_acknowledged(now);
            flow.on_sent(bytes, now);
            now += Duration::from_millis(1);
            flow.on_acknowledged(now);
        }
        assert_eq!(FlowControl::new(ROWS_WAIT_MAX).room(), Some(WINDOW_BYTES_MIN / CHUNKS_IN_FLIGHT_MAX));
    }
}
