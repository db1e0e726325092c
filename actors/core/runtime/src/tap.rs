//! Samples the messages of one actor as they are handled: type, duration and outcome.
//!
//! It never holds the actor up: a limited number per second is shown, the others are counted, and nobody waits for a
//! viewer who does not read. The contents of messages are not shown.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU32, AtomicU64};

use serde::Serialize;
use tokio::sync::mpsc;
use tokio::time::Instant;

use crate::clock::Clock;

/// Messages per second: the default, and the maximum.
pub const RATE: u32 = 200;
pub const RATE_MAX: u32 = 1_000;
const SECOND_MS: u64 = 1_000;

/// One message.
#[derive(Clone, Debug, Serialize)]
pub struct TappedMessage {
    pub at_ms: i64,
    pub message: &'static str,
    pub took_us: u64,
    /// Messages that waited behind it.
    pub waiting: usize,
    pub outcome: HandlingOutcome,
    /// Messages skipped since the previous sample.
    pub left_out: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum HandlingOutcome {
    Done,
    Panicked,
    CutOff,
}

/// The actor's end. One message at a time is seen, so that nothing here needs a lock.
#[derive(Debug)]
pub(crate) struct Tap {
    sender: mpsc::Sender<TappedMessage>,
    rate: u32,
    created_at: Instant,
    /// The current window of one second began this long after `created_at`.
    window_start_ms: AtomicU64,
    sent_in_window: AtomicU32,
    left_out: AtomicU64,
}

impl Tap {
    /// `rate` is capped at [`RATE_MAX`].
    pub(crate) fn new(rate: u32) -> (Tap, mpsc::Receiver<TappedMessage>) {
        let rate = rate.clamp(1, RATE_MAX);
        let (sender, receiver) = mpsc::channel(rate as usize);
        let tap = Tap {
            sender,
            rate,
            created_at: Instant::now(),
            window_start_ms: AtomicU64::new(0),
            sent_in_window: AtomicU32::new(0),
            left_out: AtomicU64::new(0),
        };
        (tap, receiver)
    }

    /// Samples or counts a message. Returns false when nobody is watching any more.
    pub(crate) fn record(
        &self,
        message: &'static str,
        started_at: Option<Instant>,
        waiting: impl FnOnce() -> usize,
        outcome: HandlingOutcome,
    ) -> bool {
        // Reuses the message's start time: reading the clock again would be most of the tap's cost.
        let at = started_at.unwrap_or_else(Instant::now).saturating_duration_since(self.created_at);
        let at_ms = u64::try_from(at.as_millis()).unwrap_or(u64::MAX);
        if at_ms >= self.window_start_ms.load(Relaxed) + SECOND_MS {
            self.window_start_ms.store(at_ms, Relaxed);
            self.sent_in_window.store(0, Relaxed);
        }

        let sent_in_window = self.sent_in_window.load(Relaxed);
        let left_out = self.left_out.load(Relaxed);
        if sent_in_window >= self.rate {
            self.left_out.store(left_out + 1, Relaxed);
            return !self.sender.is_closed();
        }

        let took = started_at.map(|at| at.elapsed()).unwrap_or_default();
        let sample = TappedMessage {
            at_ms: Clock::system().now_ms(),
            message,
            took_us: u64::try_from(took.as_micros()).unwrap_or(u64::MAX),
            waiting: waiting(),
            outcome,
            left_out,
        };
        match self.sender.try_send(sample) {
            Ok(()) => {
                self.sent_in_window.store(sent_in_window + 1, Relaxed);
                self.left_out.store(0, Relaxed);
            }
            Err(mpsc::error::TrySendError::Full(_)) => self.left_out.store(left_out + 1, Relaxed),
            Err(mpsc::error::TrySendError::Closed(_)) => return false,
        }
        true
    }
}
