//! Time that cannot be turned back by setting a clock. All values are milliseconds since 1970.

use chrono::{NaiveDate, NaiveTime};
use runtime::clock::{DAY_MS, HOUR_MS, MINUTE_MS};
use serde::{Deserialize, Serialize};

/// How far the clocks of two nodes may differ.
pub const SKEW_MS: i64 = 5 * MINUTE_MS;
/// A clock that jumps further ahead than this is taken to be wrong.
pub const LEAP_MS_MAX: i64 = 800 * DAY_MS;
/// The most that one step of a wrong clock counts for.
const STEP_MS_MAX: i64 = 45 * DAY_MS;
/// 1 January 2025. An earlier time comes from a clock that was never set, and any leap from it is believed.
const UNSET_BEFORE_MS: i64 = 1_735_689_600_000;

/// When `day` begins in UTC.
pub fn start_ms(day: NaiveDate) -> i64 {
    day.and_time(NaiveTime::MIN).and_utc().timestamp_millis()
}

/// Each node stores its own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicenceTime {
    now_ms: i64,
    /// The last reading of the node's clock.
    clock_ms: i64,
    /// The highest reading, unless the clock was since set back by more than a day.
    peak_ms: i64,
}

impl LicenceTime {
    pub fn now_ms(&self) -> i64 {
        self.now_ms
    }

    /// Takes a reading of the node's clock and returns the trusted time. A clock that is wrong still tells how much
    /// time passes, so setting it back does not even pause a licence.
    pub fn tick(&mut self, clock_ms: i64) -> i64 {
        // Two processes whose clocks differ take turns here. The difference is not time that has passed.
        let from_ms = if clock_ms >= self.peak_ms { self.peak_ms } else { self.clock_ms };
        let step_ms = clock_ms.saturating_sub(from_ms).clamp(0, STEP_MS_MAX);
        if !(0..=DAY_MS).contains(&self.peak_ms.saturating_sub(clock_ms)) {
            self.peak_ms = clock_ms;
        }

        let behind_ms = self.now_ms.saturating_sub(clock_ms);
        if behind_ms > SKEW_MS {
            // A step that nearly closes the gap is someone correcting the clock.
            self.now_ms = self.now_ms.saturating_add(step_ms.min(behind_ms));
        } else if self.is_leap(clock_ms) && self.is_leap(self.clock_ms) {
            self.now_ms += step_ms;
        } else {
            self.witness(clock_ms);
        }
        self.clock_ms = clock_ms;
        self.now_ms
    }

    /// Takes proof that `at_ms` has passed: a fiscal document or a signed heartbeat. Call [`Self::tick`] first.
    pub fn witness(&mut self, at_ms: i64) {
        if !self.is_leap(at_ms) {
            self.now_ms = self.now_ms.max(at_ms);
        }
    }

    /// Takes a time that the party above has just signed; never pass a stored one. This is the only way back from a
    /// clock that was once ahead, and it needs the node's own clock to agree to within `tolerance_ms`.
    pub fn confirm(&mut self, signed_ms: i64, clock_ms: i64, tolerance_ms: i64) {
        self.tick(clock_ms);
        let agreed_ms = signed_ms.max(clock_ms);
        let agree = signed_ms.abs_diff(clock_ms) <= tolerance_ms.unsigned_abs();
        if agree && self.now_ms.abs_diff(agreed_ms) > HOUR_MS.unsigned_abs() {
            self.now_ms = agreed_ms;
        }
        self.witness(signed_ms);
    }

    /// How far a clock with a wrong date has carried this time past one that was just [confirmed](Self::confirm).
    pub(crate) fn lead_ms(&self, signed_ms: i64) -> i64 {
        if self.clock_ms.saturating_sub(signed_ms) > DAY_MS { self.now_ms.saturating_sub(signed_ms) } else { 0 }
    }

    /// Whether the clock has moved by a minute or more, either way, since the last tick.
    pub fn is_stale(&self, clock_ms: i64) -> bool {
        clock_ms.abs_diff(self.clock_ms) >= MINUTE_MS.unsigned_abs()
    }

    fn is_leap(&self, to_ms: i64) -> bool {
        self.now_ms >= UNSET_BEFORE_MS && to_ms.saturating_sub(self.now_ms) > LEAP_MS_MAX
    }
}
