//! The time of the shop. Business code reads it here and nowhere else, so that a replay can say what time it is.
//!
//! The instant comes from the machine. What the wall shows at an instant comes from the zone in the record of the store
//! or the business, and from the machine's own zone only while none is recorded. Timeouts and retries run on the
//! machine's own timers.
//!
//! A machine's clock may leap. Work that expires, deletes or writes off therefore takes a [`TrustedTime`], which does
//! not follow a leap until another node or a person has agreed.

mod guard;
mod trust;

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicI32, AtomicI64, Ordering};

use chrono::{DateTime, FixedOffset, Local, NaiveDate, NaiveDateTime, NaiveTime, Offset, TimeDelta, TimeZone, Utc};
use domain::business_day::DayRule;
use domain::ids::StoreId;
use domain::validation::ValidationError;
use domain::validation_error;
use domain::zone::Zone;
use messages::v1::business::Directory;
use messages::v1::receipt::ClockNote;
use tokio::sync::watch;

pub use self::guard::{CLOCK_FILE, ClockDisagrees, ClockGuard, describe_difference};
use self::trust::ClockTrust;
pub use self::trust::{EndedLeap, LEAP_NOTICE_MS};

pub const MINUTE_MS: i64 = 60_000;
pub const HOUR_MS: i64 = 60 * MINUTE_MS;
pub const DAY_MS: i64 = 24 * HOUR_MS;

/// The clock of a node: the machine's, or one that is set by hand and never runs back. Cheap to clone.
#[derive(Clone, Default)]
pub struct Clock {
    manual: Option<Arc<ManualTime>>,
    directory: Option<watch::Receiver<Arc<Directory>>>,
    /// The clock follows the zone of this store, or that of the head office if there is none.
    store: Option<StoreId>,
    /// An offset that wins over every record, while there is one.
    forced_offset: Option<watch::Receiver<Option<FixedOffset>>>,
}

#[derive(Debug)]
struct ManualTime {
    utc_ms: AtomicI64,
    offset_s: AtomicI32,
    offset_source: OffsetSource,
}

#[derive(Debug, PartialEq, Eq)]
enum OffsetSource {
    /// A script says what the wall shows, whatever zone is recorded.
    Script,
    /// The offset only stands for the machine's own zone.
    Machine,
}

/// A time that has certainly come. Only [`Clock::trusted`] makes one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrustedTime {
    local: DateTime<FixedOffset>,
    day: NaiveDate,
    settled_day: NaiveDate,
}

impl TrustedTime {
    /// The local time in the zone of its clock.
    pub fn local(self) -> DateTime<FixedOffset> {
        self.local
    }

    /// Returns the business day of its clock.
    pub fn day(self) -> NaiveDate {
        self.day
    }

    /// Money is written off by this day. It lags for some days after a stop, which may have been a wrong date.
    pub fn settled_day(self) -> NaiveDate {
        self.settled_day
    }

    /// It counts milliseconds since 1970.
    pub fn ms(self) -> i64 {
        self.local.timestamp_millis()
    }
}

/// A wall time that no clock shows, because the clocks jump over it when summer time begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} does not exist: the clocks go forward then", .wall.format("%Y-%m-%d %H:%M"))]
pub struct SkippedTime {
    pub wall: NaiveDateTime,
    /// The same distance from midnight in real time: 04:30 for a skipped 03:30.
    pub moved_forward: DateTime<FixedOffset>,
}

impl SkippedTime {
    /// Makes the error for the person who typed the time into `field`.
    pub fn for_field(self, field: &str) -> ValidationError {
        validation_error!(field, "form-skipped-time", given = self.wall.format("%Y-%m-%d %H:%M"))
    }
}

/// Knows what a wall clock shows at any instant: a [`Clock`], or the offset that a document was written with.
pub trait WallTime {
    /// An instant outside the calendar is taken as the beginning of 1970.
    fn local(&self, at_ms: i64) -> DateTime<FixedOffset>;
}

impl WallTime for FixedOffset {
    fn local(&self, at_ms: i64) -> DateTime<FixedOffset> {
        DateTime::from_timestamp_millis(at_ms).unwrap_or_default().with_timezone(self)
    }
}

impl WallTime for &Clock {
    fn local(&self, at_ms: i64) -> DateTime<FixedOffset> {
        Clock::local(self, at_ms)
    }
}

impl Clock {
    pub fn system() -> Clock {
        Clock::default()
    }

    /// The clock of a script. It keeps the offsets that it is given, whatever zone is recorded.
    pub fn by_hand(start: DateTime<FixedOffset>) -> Clock {
        Clock::with_manual_time(start, OffsetSource::Script)
    }

    /// A machine whose time is set by hand. Like a real machine's zone, the offset gives way to a recorded zone.
    pub fn machine_at(start: DateTime<FixedOffset>) -> Clock {
        Clock::with_manual_time(start, OffsetSource::Machine)
    }

    fn with_manual_time(start: DateTime<FixedOffset>, offset_source: OffsetSource) -> Clock {
        let manual = ManualTime {
            utc_ms: AtomicI64::new(start.timestamp_millis()),
            offset_s: AtomicI32::new(start.offset().local_minus_utc()),
            offset_source,
        };
        Clock { manual: Some(Arc::new(manual)), ..Clock::default() }
    }

    /// The same clock in the zone of the business, as its record is at each reading.
    #[must_use]
    pub fn following(&self, directory: watch::Receiver<Arc<Directory>>) -> Clock {
        Clock { directory: Some(directory), ..self.clone() }
    }

    /// The same clock in the zone of the store with this code. Any other text means the zone of the business.
    #[must_use]
    pub fn of_store(&self, code: &str) -> Clock {
        Clock { store: StoreId::new(code).ok(), ..self.clone() }
    }

    /// One clock for each zone and end of the day that the business or an open store has. This clock is the first.
    pub fn of_every_zone(&self) -> Vec<Clock> {
        let directory = self.directory();
        let open = directory.stores.values().filter(|store| !store.is_closed);
        let mut by_zone = BTreeMap::new();
        for store in open.filter(|store| store.zone.is_some() || store.day_end_hour.is_some()) {
            by_zone.insert((store.zone.as_ref().map(Zone::name), store.day_end_hour.map(u8::from)), &store.code);
        }
        let of_stores = by_zone.into_values().map(|store| self.of_store(store.as_str()));
        std::iter::once(self.clone()).chain(of_stores).collect()
    }

    /// The records that it follows, as they are now; empty if it follows none.
    pub fn directory(&self) -> Arc<Directory> {
        self.directory.as_ref().map(|directory| directory.borrow().clone()).unwrap_or_default()
    }

    /// The same clock with another offset, whenever one is set.
    #[must_use]
    pub fn with_offset(&self, offset: watch::Receiver<Option<FixedOffset>>) -> Clock {
        Clock { forced_offset: Some(offset), ..self.clone() }
    }

    /// Whether it shows the machine's real time.
    pub fn is_system(&self) -> bool {
        self.manual.is_none()
    }

    /// The recorded zone that this clock follows now, if there is one.
    pub fn zone(&self) -> Option<Zone> {
        if self.manual.as_ref().is_some_and(|manual| manual.offset_source == OffsetSource::Script) {
            return None;
        }
        let directory = self.directory.as_ref()?.borrow();
        let store_zone = self.store.as_ref().and_then(|store| directory.stores.get(store)?.zone.as_ref());
        store_zone.or(directory.business.as_ref().map(|business| &business.zone)).cloned()
    }

    /// Local time with its offset, to the millisecond.
    pub fn now(&self) -> DateTime<FixedOffset> {
        self.local(self.now_ms())
    }

    /// It is the same as [`Clock::now`], and earlier while a leap ahead is in doubt. A script's time is always trusted.
    pub fn trusted(&self) -> TrustedTime {
        let trust = self.trust();
        let local = self.local(trust.map_or_else(|| self.now_ms(), ClockTrust::trusted_ms));
        let settled = trust.map_or(local, |trust| self.local(trust.settled_ms()));
        TrustedTime { local, day: self.day_of(local), settled_day: self.day_of(settled) }
    }

    /// It is the same as [`Clock::now`], and later while the clock is behind the last trusted time. Records whose order
    /// matters take it.
    pub fn latest(&self) -> DateTime<FixedOffset> {
        let latest_ms = self.trust().map(|trust| trust.now_ms().max(trust.remembered_ms()));
        self.local(latest_ms.unwrap_or_else(|| self.now_ms()))
    }

    /// Whether a stored time lies in the future because the clock was wrong when it was stored.
    pub fn disowns(&self, at_ms: i64) -> bool {
        self.trust().is_some_and(|trust| trust.disowns(at_ms))
    }

    /// Whether a leap has ended after this time was stored. The clock then knows better than what was decided by it.
    pub fn is_vouched_for_since(&self, at_ms: i64) -> bool {
        self.trust().is_some_and(|trust| trust.is_vouched_for_since(at_ms))
    }

    /// Returns what a receipt of this moment must say about the clock.
    pub fn note(&self) -> Option<ClockNote> {
        self.trust()?.note()
    }

    pub fn is_in_doubt(&self) -> bool {
        self.trust().is_some_and(|trust| trust.leap_ms().is_some())
    }

    fn trust(&self) -> Option<ClockTrust> {
        if self.is_system() { ClockGuard::trust() } else { None }
    }

    /// Says how the days of its store end, as the records are now.
    pub fn day_rule(&self) -> DayRule {
        self.directory.as_ref().map(|directory| directory.borrow().day_rule(self.store.as_ref())).unwrap_or_default()
    }

    /// Returns the business day of a time on this clock.
    pub fn day_of(&self, local: DateTime<FixedOffset>) -> NaiveDate {
        self.day_rule().day_of(local.naive_local(), None)
    }

    /// Returns the current business day.
    pub fn today(&self) -> NaiveDate {
        self.day_of(self.now())
    }

    /// On a machine that has lost its clock, this goes on from the last trusted time.
    pub fn now_ms(&self) -> i64 {
        match &self.manual {
            None => ClockGuard::trust().map_or_else(ClockGuard::machine_ms, ClockTrust::now_ms),
            Some(manual) => manual.utc_ms.load(Ordering::Acquire),
        }
    }

    /// An instant with the offset of its own date. One outside the calendar is taken as the beginning of 1970.
    pub fn local(&self, at_ms: i64) -> DateTime<FixedOffset> {
        self.to_local(DateTime::from_timestamp_millis(at_ms).unwrap_or_default())
    }

    /// The instant at which the wall shows `wall`. A time that is repeated in autumn means its first occurrence.
    pub fn instant_of(&self, wall: NaiveDateTime) -> Result<DateTime<FixedOffset>, SkippedTime> {
        // No zone changes its offset twice within two days, so one of these two offsets is the right one.
        let by_earlier = self.with_nearby_offset(wall, TimeDelta::days(-1));
        let by_later = self.with_nearby_offset(wall, TimeDelta::days(1));
        if by_earlier.naive_local() == wall {
            Ok(by_earlier)
        } else if by_later.naive_local() == wall {
            Ok(by_later)
        } else {
            Err(SkippedTime { wall, moved_forward: by_earlier })
        }
    }

    /// Reads `wall` with the offset that is in force `distance` away from it.
    fn with_nearby_offset(&self, wall: NaiveDateTime, distance: TimeDelta) -> DateTime<FixedOffset> {
        let nearby = wall.checked_add_signed(distance).unwrap_or(wall).and_utc();
        let utc = wall.checked_sub_offset(self.offset_at(nearby)).unwrap_or(wall);
        self.to_local(utc.and_utc())
    }

    /// The same for a time that nobody can be asked about, such as that of a schedule: a skipped one moves forward.
    pub fn instant_from(&self, wall: NaiveDateTime) -> DateTime<FixedOffset> {
        self.instant_of(wall).unwrap_or_else(|skipped| skipped.moved_forward)
    }

    /// The first instant of `day`. Where summer time begins at midnight, that is 01:00.
    pub fn start_of(&self, day: NaiveDate) -> DateTime<FixedOffset> {
        self.instant_from(day.and_time(NaiveTime::MIN))
    }

    /// Set a manual clock. Earlier times are ignored, and the machine's clock is never changed.
    pub fn set(&self, now: DateTime<FixedOffset>) {
        if let Some(manual) = &self.manual {
            manual.utc_ms.fetch_max(now.timestamp_millis(), Ordering::AcqRel);
            manual.offset_s.store(now.offset().local_minus_utc(), Ordering::Release);
        }
    }

    fn to_local(&self, instant: DateTime<Utc>) -> DateTime<FixedOffset> {
        instant.with_timezone(&self.offset_at(instant))
    }

    fn offset_at(&self, instant: DateTime<Utc>) -> FixedOffset {
        if let Some(forced) = self.forced_offset.as_ref().and_then(|offset| *offset.borrow()) {
            return forced;
        }
        match (self.zone(), &self.manual) {
            (Some(zone), _) => zone.offset_at(&instant),
            (None, Some(manual)) => FixedOffset::east_opt(manual.offset_s.load(Ordering::Acquire)).unwrap_or(Utc.fix()),
            (None, None) => Local.offset_from_utc_datetime(&instant.naive_utc()),
        }
    }
}

impl fmt::Debug for Clock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Clock").field("manual", &self.manual).field("zone", &self.zone()).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use messages::v1::business::StoreRecord;

    use super::*;

    fn time(text: &str) -> DateTime<FixedOffset> {
        text.parse().unwrap()
    }

    fn with_store_in(zone: &str) -> Arc<Directory> {
        let code = StoreId::new("main").unwrap();
        let store = StoreRecord { zone: zone.parse().ok(), ..StoreRecord::new(code.clone()) };
        Arc::new(Directory { stores: [(code, store)].into(), ..Directory::default() })
    }

    #[test]
    fn a_machine_follows_the_record_while_it_runs_and_a_script_does_not() {
        let (records, directory) = watch::channel(Arc::default());
        let noon = time("2026-07-01T12:00:00Z");
        let machine = Clock::machine_at(noon).following(directory.clone()).of_store("main");
        let script = Clock::by_hand(noon).following(directory).of_store("main");
        assert_eq!(machine.now().to_rfc3339(), "2026-07-01T12:00:00+00:00");
        records.send_replace(with_store_in("Europe/Kyiv"));
        assert_eq!(machine.now().to_rfc3339(), "2026-07-01T15:00:00+03:00");
        assert_eq!(machine.local(time("2026-12-01T12:00:00Z").timestamp_millis()).offset().to_string(), "+02:00");
        assert_eq!(machine.of_store("other").now().to_rfc3339(), "2026-07-01T12:00:00+00:00");
        assert_eq!(script.now().to_rfc3339(), "2026-07-01T12:00:00+00:00");
    }

    #[test]
    fn every_wall_time_of_a_year_is_read_as_the_database_reads_it() {
        for name in ["Europe/Kyiv", "America/New_York", "America/Santiago", "Australia/Lord_Howe", "Pacific/Auckland"] {
            let zone: Zone = name.parse().unwrap();
            let clock = Clock::system().following(watch::channel(with_store_in(name)).1).of_store("main");
            let new_year = time("2026-01-01T00:15:00Z").naive_utc();
            let walls = (0..365 * 24).map(|hours| new_year + TimeDelta::hours(hours));
            for wall in walls.clone() {
                assert_eq!(clock.instant_from(wall).to_rfc3339(), zone.instant_of(wall).to_rfc3339(), "{name}");
            }
            assert_eq!(walls.filter(|wall| clock.instant_of(*wall).is_err()).count(), 1, "{name}");
        }
    }
}
