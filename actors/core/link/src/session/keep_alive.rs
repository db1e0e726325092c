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
    patience: SilenceLimits,
    heard: Instant,
    pinged: Instant,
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
    pub fn new(now: Instant, patience: SilenceLimits) -> KeepAlive {
        KeepAlive { patience, heard: now, pinged: now, number: 0, round_trip: None }
    }

    /// Record that a frame arrived.
    pub fn on_frame(&mut self, now: Instant) {
        self.heard = now;
    }

    pub fn pong(&mut self, number: u64, now: Instant) {
        if number == self.number {
            self.round_trip = Some(now - self.pinged);
        }
    }

    pub fn round_trip(&self) -> Option<Duration> {
        self.round_trip
    }

    pub fn due(&mut self, now: Instant) -> KeepAliveAction {
        if now >= self.heard + self.patience.dead_after {
            return KeepAliveAction::Dead;
        }
        if now >= self.pinged + self.patience.ping_every {
            return KeepAliveAction::Ping(self.ask(now));
        }
        KeepAliveAction::Nothing
    }

    /// Record that a ping is being sent, and return its number.
    pub fn ask(&mut self, now: Instant) -> u64 {
        self.pinged = now;
        self.number += 1;
        self.number
    }

    /// When to call [`KeepAlive::due`] next.
    pub fn next(&self) -> Instant {
        (self.heard + self.patience.dead_after).min(self.pinged + self.patience.ping_every)
    }
}
