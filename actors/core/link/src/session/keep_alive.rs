//! Keep-alive: pings the peer periodically, and declares it dead after a long silence.

use std::time::Duration;

use tokio::time::Instant;

/// Below the 30 seconds after which the strictest routers drop an idle connection.
pub const PING_INTERVAL: Duration = Duration::from_secs(20);
/// Two and a half ping intervals.
pub const DEAD_AFTER: Duration = Duration::from_secs(50);

/// How long the other side may be silent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SilenceLimits {
    pub ping_every: Duration,
    pub dead_after: Duration,
}

impl Default for SilenceLimits {
    fn default() -> SilenceLimits {
        SilenceLimits { ping_every: PING_INTERVAL, dead_after: DEAD_AFTER }
    }
}

#[derive(Clone, Copy, Debug)]
pub struct KeepAlive {
    limits: SilenceLimits,
    last_frame_at: Instant,
    last_ping_at: Instant,
    number: u64,
    round_trip: Option<Duration>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeepAliveAction {
    Nothing,
    Ping(u64),
    Dead,
}

impl KeepAlive {
    pub fn new(now: Instant, limits: SilenceLimits) -> KeepAlive {
        KeepAlive { limits, last_frame_at: now, last_ping_at: now, number: 0, round_trip: None }
    }

    /// Record that a frame arrived.
    pub fn on_frame(&mut self, now: Instant) {
        self.last_frame_at = now;
    }

    pub fn pong(&mut self, number: u64, now: Instant) {
        if number == self.number {
            self.round_trip = Some(now - self.last_ping_at);
        }
    }

    pub fn round_trip(&self) -> Option<Duration> {
        self.round_trip
    }

    pub fn due(&mut self, now: Instant) -> KeepAliveAction {
        if now >= self.last_frame_at + self.limits.dead_after {
            return KeepAliveAction::Dead;
        }
        if now >= self.last_ping_at + self.limits.ping_every {
            return KeepAliveAction::Ping(self.begin_ping(now));
        }
        KeepAliveAction::Nothing
    }

    /// Record that a ping is being sent, and return its number.
    pub fn begin_ping(&mut self, now: Instant) -> u64 {
        self.last_ping_at = now;
        self.number += 1;
        self.number
    }

    /// When to call [`KeepAlive::due`] next.
    pub fn next(&self) -> Instant {
        (self.last_frame_at + self.limits.dead_after).min(self.last_ping_at + self.limits.ping_every)
    }
}
