//! Measures how the store's clock differs from the till's, because prices and promotions go by the store's.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use chrono::{DateTime, FixedOffset, TimeDelta};
use link::requests::{AskAbove, NilBody, StoreTimeRpc};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use tokio::time::Instant;

use crate::upstream::ask;

const ASK_TIME_INTERVAL: Duration = Duration::from_secs(10);
const ASK_TIME_TIMEOUT: Duration = Duration::from_secs(2);
/// Clocks that are closer than this agree: an answer takes time.
const AGREEMENT_TOLERANCE: TimeDelta = TimeDelta::seconds(5);

/// Clocks that are set by hand may differ by this much without an alarm.
const ALARM_FROM: TimeDelta = TimeDelta::minutes(2);

/// How the store's clock differs from the till's, as of its last answer since the till started.
#[derive(Default)]
pub(crate) struct StoreClock {
    /// This is `None` if the clocks agree.
    difference: Rc<Cell<Option<ClockDifference>>>,
    last_request: Option<Instant>,
    pub(crate) is_reported: bool,
}

#[derive(Clone, Copy)]
struct ClockDifference {
    store_ahead_by: TimeDelta,
    store_offset: FixedOffset,
}

impl StoreClock {
    pub(crate) fn is_measurement_due(&self) -> bool {
        self.last_request.is_none_or(|at| at.elapsed() >= ASK_TIME_INTERVAL)
    }

    /// Returns the task that asks the store for its time and notes the difference from `clock`.
    pub(crate) fn measure(
        &mut self,
        upstream: Option<ActorRef<AskAbove>>,
        clock: Clock,
    ) -> impl Future<Output = ()> + use<> {
        self.last_request = Some(Instant::now());
        let difference = self.difference.clone();
        async move {
            let before = clock.now();
            let answer = ask::<StoreTimeRpc>(upstream.as_ref(), &NilBody, ASK_TIME_TIMEOUT).await;
            let till_time = clock.now();
            // A clock that was set meanwhile says nothing.
            if let Some(store_time) = answer
                && times_agree(till_time, before)
            {
                let measured =
                    ClockDifference { store_ahead_by: store_time - till_time, store_offset: *store_time.offset() };
                difference.set(if times_agree(store_time, till_time) { None } else { Some(measured) });
            }
        }
    }

    /// Returns how far the till is behind the store, if the clocks differ enough for an alarm.
    pub(crate) fn alarming_lag(&self) -> Option<TimeDelta> {
        let behind = self.difference.get().map(|difference| difference.store_ahead_by);
        behind.filter(|behind| behind.abs() >= ALARM_FROM)
    }

    /// Converts a time of the till's `clock` to the store's.
    pub(crate) fn convert(&self, at: DateTime<FixedOffset>, clock: &Clock) -> DateTime<FixedOffset> {
        let Some(difference) = self.difference.get() else { return at };
        let store_time = at.checked_add_signed(difference.store_ahead_by).unwrap_or(at);
        // The store's last answer may be from before the clocks changed, so a recorded zone knows better.
        match clock.zone() {
            Some(zone) => zone.local(&store_time),
            None => store_time.with_timezone(&difference.store_offset),
        }
    }
}

fn times_agree(one: DateTime<FixedOffset>, other: DateTime<FixedOffset>) -> bool {
    (one - other).abs() < AGREEMENT_TOLERANCE && one.offset() == other.offset()
}
