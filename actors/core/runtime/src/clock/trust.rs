//! Decides from one reading of the machine's clock to the next whether it can still be trusted. Pure.
//!
//! Times are milliseconds since 1970.

use messages::v1::receipt::ClockNote;
use serde::{Deserialize, Serialize};

use super::{DAY_MS, MINUTE_MS};

/// A smaller step is a correction, such as of summer time that was set by hand.
pub(super) const STEP_MAX_MS: i64 = 90 * MINUTE_MS;
/// A machine may be switched off for a long weekend without anybody being asked.
const STOP_MAX_MS: i64 = 4 * DAY_MS;
/// A clock that is further behind has lost its battery. The trusted time is then closer to the truth.
const LOST_FROM_MS: i64 = 30 * DAY_MS;
/// People are told for so long that the clock has been wrong.
pub const LEAP_NOTICE_MS: i64 = 3 * DAY_MS;
const CONFIRMATION_MS: i64 = 8 * DAY_MS;

/// Says what has happened between two readings.
#[derive(Clone, Copy, Debug)]
pub(super) enum Interval {
    /// The program was not running, for a time that nobody knows.
    Stopped,
    /// The machine's timer has counted this long, and it cannot be set.
    Ran { passed_ms: i64 },
    /// The same just after the machine was switched on. One without a battery learns the time from the network then.
    Booting { passed_ms: i64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ClockTrust {
    /// During a leap it goes on by the machine's timer, so it is never later than the true time.
    trusted_ms: i64,
    machine_ms: i64,
    last_leap: Option<EndedLeap>,
    /// The clock has run steadily since it leapt to this time. It is `None` once that has turned out to be wrong.
    #[serde(default)]
    leapt_to_ms: Option<i64>,
    /// The trusted time is the true one, because a server has told it since the start.
    #[serde(skip)]
    is_borrowed: bool,
    #[serde(default)]
    believed_stop: BelievedStop,
}

/// Nobody is asked about a short stop, although a clock that is some days ahead looks just the same.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct BelievedStop {
    length_ms: i64,
    ended_ms: i64,
}

/// Says how the doubt about a clock has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedLeap {
    pub ended_ms: i64,
    /// The clock was set back by this much at the end. It is negative if it was set forward, and 0 if it was confirmed.
    #[serde(default)]
    pub set_back_ms: i64,
    /// By how much the clock was wrong. It is `None` if the clock was right.
    pub error_ms: Option<i64>,
}

impl ClockTrust {
    /// A machine without a history is believed.
    pub(super) fn first(machine_ms: i64) -> ClockTrust {
        let believed_stop = BelievedStop::default();
        ClockTrust {
            trusted_ms: machine_ms,
            machine_ms,
            last_leap: None,
            leapt_to_ms: None,
            is_borrowed: false,
            believed_stop,
        }
    }

    pub(super) fn after(self, interval: Interval, machine_ms: i64) -> ClockTrust {
        let passed_ms = match interval {
            Interval::Ran { passed_ms } | Interval::Booting { passed_ms } if passed_ms <= STOP_MAX_MS => {
                passed_ms.max(0)
            }
            _ => 0,
        };
        let expected_ms = self.trusted_ms.saturating_add(passed_ms);
        let ahead_ms = machine_ms.saturating_sub(expected_ms);
        let may_have_stopped = self.leap_ms().is_some() || !matches!(interval, Interval::Ran { .. });
        let is_still_ahead = self.machine_ms > self.trusted_ms && machine_ms > self.machine_ms - STEP_MAX_MS;
        let ahead_max_ms = if may_have_stopped && !is_still_ahead { STOP_MAX_MS } else { STEP_MAX_MS };
        if !(-STEP_MAX_MS..=ahead_max_ms).contains(&ahead_ms) {
            let step_max_ms = if matches!(interval, Interval::Stopped) { STOP_MAX_MS } else { STEP_MAX_MS };
            let step_ms = machine_ms.saturating_sub(self.machine_ms).saturating_sub(passed_ms);
            let is_same_leap = self.leap_ms().is_some() && (-STEP_MAX_MS..=step_max_ms).contains(&step_ms);
            let leapt_to_ms = self.leapt_to_ms.filter(|_| is_same_leap).or(Some(machine_ms));
            return ClockTrust { trusted_ms: expected_ms, machine_ms, leapt_to_ms, ..self };
        }

        let is_late_setting = matches!(interval, Interval::Booting { .. }) && self.machine_ms < self.trusted_ms;
        let error_ms = self.leap_ms().filter(|_| !is_late_setting);
        let set_back_ms = self.machine_ms.saturating_add(passed_ms).saturating_sub(machine_ms);
        let ended = error_ms.map(|_| EndedLeap { ended_ms: machine_ms, set_back_ms, error_ms });
        let leapt_to_ms = self.leapt_to_ms.filter(|_| self.leap_ms().is_none());
        let is_longest = ahead_ms > STEP_MAX_MS.max(self.unproven_ms(machine_ms));
        let believed_stop =
            if is_longest { BelievedStop { length_ms: ahead_ms, ended_ms: machine_ms } } else { self.believed_stop };
        ClockTrust {
            trusted_ms: machine_ms,
            machine_ms,
            last_leap: ended.or(self.last_leap),
            leapt_to_ms,
            is_borrowed: false,
            believed_stop,
        }
    }

    fn unproven_ms(self, at_ms: i64) -> i64 {
        let BelievedStop { length_ms, ended_ms } = self.believed_stop;
        if (0..STOP_MAX_MS).contains(&at_ms.saturating_sub(ended_ms)) { length_ms } else { 0 }
    }

    /// It has come even if the longest stop of the last days was a wrong date.
    pub(super) fn settled_ms(self) -> i64 {
        self.trusted_ms() - self.unproven_ms(self.trusted_ms)
    }

    /// Somebody else says that it is `agreed_ms`. That ends a leap if the machine's clock says so too.
    pub(super) fn confirmed(self, agreed_ms: i64) -> ClockTrust {
        if self.leap_ms().is_none() || !self.agrees_with(agreed_ms) {
            return self;
        }
        let last_leap = Some(EndedLeap { ended_ms: self.machine_ms, set_back_ms: 0, error_ms: None });
        // Documents have not followed a clock that was taken for lost.
        let leapt_to_ms = self.leapt_to_ms.filter(|_| !self.is_lost());
        ClockTrust { trusted_ms: self.machine_ms, last_leap, leapt_to_ms, ..self }
    }

    fn is_lost(self) -> bool {
        self.trusted_ms.saturating_sub(self.machine_ms) > LOST_FROM_MS
    }

    pub(super) fn needs_time(self) -> bool {
        self.is_lost() && !self.is_borrowed
    }

    pub(super) fn with_borrowed(self, lent_ms: i64) -> ClockTrust {
        if self.is_lost() { ClockTrust { trusted_ms: lent_ms, is_borrowed: true, ..self } } else { self }
    }

    fn shows_borrowed_time(self) -> bool {
        self.is_lost() && self.is_borrowed
    }

    /// A confirmation is told for long enough that each till of the machine makes a receipt meanwhile.
    pub(super) fn note(self) -> Option<ClockNote> {
        let leap = self.leapt_to_ms.filter(|_| !self.shows_borrowed_time())?;
        if self.leap_ms().is_some() {
            return Some(ClockNote::Doubted(leap));
        }
        (self.trusted_ms - self.last_leap?.ended_ms < CONFIRMATION_MS).then_some(ClockNote::Confirmed(leap))
    }

    pub(super) fn is_vouched_for_since(self, at_ms: i64) -> bool {
        let has_leap_ended = self.leap_ms().is_none() && self.last_leap.is_some_and(|leap| at_ms < leap.ended_ms);
        has_leap_ended || self.disowns(at_ms) || self.shows_borrowed_time()
    }

    pub(super) fn agrees_with(self, other_ms: i64) -> bool {
        self.machine_ms.abs_diff(other_ms) <= STEP_MAX_MS.unsigned_abs()
    }

    /// How far the machine's clock is ahead of the trusted time, while a leap lasts. It is negative if it is behind.
    pub(super) fn leap_ms(self) -> Option<i64> {
        (self.machine_ms != self.trusted_ms).then(|| self.machine_ms.saturating_sub(self.trusted_ms))
    }

    /// By how much the clock was wrong, if it has been put right in the last days.
    pub(super) fn recent_error_ms(self) -> Option<i64> {
        self.last_leap.filter(|leap| self.trusted_ms - leap.ended_ms < LEAP_NOTICE_MS)?.error_ms
    }

    /// Returns the last leap, if it has ended in the last days.
    pub(super) fn recent_leap(self) -> Option<EndedLeap> {
        self.last_leap.filter(|leap| self.leap_ms().is_none() && self.trusted_ms - leap.ended_ms < CONFIRMATION_MS)
    }

    pub(super) fn remembered_ms(self) -> i64 {
        self.trusted_ms
    }

    /// The time that documents get.
    pub(super) fn now_ms(self) -> i64 {
        if self.is_lost() { self.trusted_ms } else { self.machine_ms }
    }

    /// It is never after [`ClockTrust::now_ms`], or what has just been made would count as old.
    pub(super) fn trusted_ms(self) -> i64 {
        self.trusted_ms.min(self.now_ms())
    }

    /// Whether a stored time can only have come from a leap that has ended since.
    pub(super) fn disowns(self, at_ms: i64) -> bool {
        self.leap_ms().is_none() && self.last_leap.is_some() && at_ms > self.machine_ms + STEP_MAX_MS
    }

    /// Whether a restart would go differently than from `saved`.
    pub(super) fn differs_from(self, saved: ClockTrust) -> bool {
        self.last_leap != saved.last_leap
            || self.leapt_to_ms != saved.leapt_to_ms
            || self.believed_stop != saved.believed_stop
            || self.is_borrowed != saved.is_borrowed
            || self.leap_ms().is_some() != saved.leap_ms().is_some()
            || self.machine_ms.abs_diff(saved.machine_ms) >= (10 * MINUTE_MS).unsigned_abs()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clock::HOUR_MS;

    const NOON: i64 = 1_800_000_000_000;
    const A_MINUTE: Interval = Interval::Ran { passed_ms: MINUTE_MS };

    fn started_at(machine_ms: i64) -> ClockTrust {
        ClockTrust::first(NOON).after(Interval::Stopped, machine_ms)
    }

    #[test]
    fn a_weekend_a_sleep_and_summer_time_are_no_leaps() {
        let trust = ClockTrust::first(NOON);
        for (interval, ahead_ms) in [
            (Interval::Stopped, 3 * DAY_MS),
            (Interval::Ran { passed_ms: 14 * HOUR_MS }, 14 * HOUR_MS),
            (Interval::Booting { passed_ms: MINUTE_MS }, 14 * HOUR_MS),
            (A_MINUTE, HOUR_MS),
            (A_MINUTE, -HOUR_MS),
        ] {
            let after = trust.after(interval, NOON + ahead_ms);
            assert_eq!((after.leap_ms(), after.trusted_ms()), (None, NOON + ahead_ms), "{interval:?}");
        }
    }

    #[test]
    fn a_leap_ahead_lasts_through_restarts_until_the_clock_is_put_right() {
        for ahead_ms in [3 * HOUR_MS, DAY_MS, 31 * DAY_MS, 365 * DAY_MS] {
            let leapt = ClockTrust::first(NOON).after(A_MINUTE, NOON + ahead_ms);
            assert_eq!((leapt.now_ms(), leapt.trusted_ms()), (NOON + ahead_ms, NOON + MINUTE_MS));
            let restarted = leapt.after(Interval::Stopped, NOON + ahead_ms + HOUR_MS);
            assert_eq!(restarted.trusted_ms(), NOON + MINUTE_MS);

            let corrected = restarted.after(A_MINUTE, NOON + HOUR_MS);
            assert_eq!((corrected.leap_ms(), corrected.trusted_ms()), (None, NOON + HOUR_MS));
            assert_eq!(corrected.recent_error_ms(), restarted.leap_ms());
            assert_eq!(corrected.recent_leap().map(|leap| leap.set_back_ms), Some(ahead_ms + MINUTE_MS));
            assert!(corrected.disowns(NOON + ahead_ms) && !corrected.disowns(NOON));
            assert_eq!(corrected.after(Interval::Stopped, NOON + 4 * DAY_MS).recent_error_ms(), None);
        }
    }

    #[test]
    fn a_timer_that_leaps_with_the_clock_is_not_believed() {
        let leapt = ClockTrust::first(NOON).after(Interval::Ran { passed_ms: 365 * DAY_MS }, NOON + 365 * DAY_MS);
        assert_eq!(leapt.trusted_ms(), NOON);
    }

    #[test]
    fn a_month_away_needs_one_agreement_about_the_same_time() {
        let back = started_at(NOON + 31 * DAY_MS);
        assert_eq!(back.confirmed(NOON + 30 * DAY_MS), back);
        let confirmed = back.confirmed(NOON + 31 * DAY_MS - MINUTE_MS);
        assert_eq!((confirmed.trusted_ms(), confirmed.recent_error_ms()), (NOON + 31 * DAY_MS, None));
        assert_eq!(confirmed.after(Interval::Stopped, NOON + 32 * DAY_MS).leap_ms(), None);
    }

    #[test]
    fn a_stop_that_nobody_is_asked_about_settles_nothing_for_four_days() {
        let ahead = started_at(NOON + 3 * DAY_MS);
        assert_eq!((ahead.leap_ms(), ahead.settled_ms()), (None, NOON));
        let next_morning = ahead.after(Interval::Stopped, NOON + 3 * DAY_MS + 20 * HOUR_MS);
        assert_eq!(next_morning.settled_ms(), NOON + 20 * HOUR_MS);
        let later = ahead.after(Interval::Ran { passed_ms: 4 * DAY_MS }, NOON + 7 * DAY_MS);
        assert_eq!(later.settled_ms(), NOON + 7 * DAY_MS);
    }

    #[test]
    fn a_confirmation_covers_only_the_receipts_of_the_clock_that_was_confirmed() {
        let wrong_ms = NOON + 30 * DAY_MS;
        let right_ms = NOON + 40 * DAY_MS;
        let wrong = started_at(wrong_ms).after(Interval::Stopped, wrong_ms + DAY_MS);
        assert_eq!(wrong.note(), Some(ClockNote::Doubted(wrong_ms)));
        assert_eq!(wrong.after(A_MINUTE, NOON + HOUR_MS).note(), None);

        let right = wrong.after(A_MINUTE, right_ms);
        assert_eq!(right.note(), Some(ClockNote::Doubted(right_ms)));
        let confirmed = right.confirmed(right_ms).after(Interval::Stopped, right_ms + 4 * DAY_MS);
        assert_eq!(confirmed.note(), Some(ClockNote::Confirmed(right_ms)));
        assert_eq!(confirmed.after(Interval::Stopped, right_ms + 8 * DAY_MS).note(), None);
        assert_eq!(started_at(0).confirmed(0).note(), None);
    }

    #[test]
    fn a_lost_clock_is_replaced_and_one_that_is_a_little_behind_is_not() {
        let lost = started_at(0).after(A_MINUTE, MINUTE_MS);
        assert_eq!((lost.now_ms(), lost.trusted_ms()), (NOON + MINUTE_MS, NOON + MINUTE_MS));
        let set_by_network = lost.after(Interval::Booting { passed_ms: MINUTE_MS }, NOON + 12 * HOUR_MS);
        assert_eq!((set_by_network.leap_ms(), set_by_network.recent_error_ms()), (None, None));

        let behind = started_at(NOON - 2 * DAY_MS);
        assert_eq!(behind.leap_ms(), Some(-2 * DAY_MS));
        assert_eq!((behind.now_ms(), behind.trusted_ms()), (NOON - 2 * DAY_MS, NOON - 2 * DAY_MS));
    }
}
