//! A time zone of the IANA database, which says what the wall clocks of a store show at any instant.

use std::fmt;
use std::str::FromStr;

use chrono::{DateTime, Datelike, FixedOffset, NaiveDate, NaiveDateTime, NaiveTime, Offset, TimeZone, Timelike, Utc};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A zone such as `Europe/Kyiv`. It is written by its name, and is cheap to clone.
#[derive(Clone)]
pub struct Zone(jiff::tz::TimeZone);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{name}\" is not a time zone: a name such as Europe/London or America/New_York is expected")]
pub struct UnknownZone {
    name: String,
}

impl Zone {
    pub const UTC: Zone = Zone(jiff::tz::TimeZone::UTC);

    /// The names of all zones that stand for a place, in alphabetical order.
    pub fn names() -> Vec<String> {
        const REGIONS: [&str; 10] = [
            "Africa",
            "America",
            "Antarctica",
            "Arctic",
            "Asia",
            "Atlantic",
            "Australia",
            "Europe",
            "Indian",
            "Pacific",
        ];
        let is_place = |name: &String| name.split_once('/').is_some_and(|(region, _)| REGIONS.contains(&region));
        let all = jiff::tz::db().available().map(|name| name.as_str().to_owned());
        let mut names: Vec<String> = all.filter(is_place).collect();
        names.sort();
        names
    }

    pub fn name(&self) -> &str {
        self.0.iana_name().unwrap_or("UTC")
    }

    /// The offset that is in force at `instant`.
    pub fn offset_at<Z: TimeZone>(&self, instant: &DateTime<Z>) -> FixedOffset {
        let seconds = instant.timestamp().clamp(jiff::Timestamp::MIN.as_second(), jiff::Timestamp::MAX.as_second());
        let timestamp = jiff::Timestamp::from_second(seconds).unwrap_or_default();
        FixedOffset::east_opt(self.0.to_offset(timestamp).seconds()).unwrap_or(Utc.fix())
    }

    /// The same instant as the zone's clocks show it.
    pub fn local<Z: TimeZone>(&self, instant: &DateTime<Z>) -> DateTime<FixedOffset> {
        instant.with_timezone(&self.offset_at(instant))
    }

    /// The instant at which the zone's clocks show `wall`.
    ///
    /// A time that is repeated in autumn means its first occurrence. A time that is skipped in spring moves forward by
    /// the length of the gap, so 03:30 becomes 04:30.
    pub fn instant_of(&self, wall: NaiveDateTime) -> DateTime<FixedOffset> {
        let timestamp = civil(wall).and_then(|civil| self.0.to_timestamp(civil).ok());
        let whole_seconds = timestamp.and_then(|timestamp| DateTime::from_timestamp(timestamp.as_second(), 0));
        let instant = whole_seconds.and_then(|instant| instant.with_nanosecond(wall.nanosecond()));
        // The database ends with the year 9999; no offset is known beyond it.
        self.local(&instant.unwrap_or(wall.and_utc()))
    }

    /// The first instant of `day`. Where summer time begins at midnight, that is 01:00.
    pub fn start_of(&self, day: NaiveDate) -> DateTime<FixedOffset> {
        self.instant_of(day.and_time(NaiveTime::MIN))
    }
}

fn civil(wall: NaiveDateTime) -> Option<jiff::civil::DateTime> {
    let small = |number: u32| i8::try_from(number).ok();
    let date = jiff::civil::Date::new(i16::try_from(wall.year()).ok()?, small(wall.month())?, small(wall.day())?);
    let time = jiff::civil::Time::new(small(wall.hour())?, small(wall.minute())?, small(wall.second())?, 0);
    Some(date.ok()?.to_datetime(time.ok()?))
}

impl PartialEq for Zone {
    fn eq(&self, other: &Zone) -> bool {
        self.name() == other.name()
    }
}

impl Eq for Zone {}

impl fmt::Debug for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl fmt::Display for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for Zone {
    type Err = UnknownZone;
    fn from_str(name: &str) -> Result<Zone, UnknownZone> {
        let found = jiff::tz::TimeZone::get(name).ok().filter(|zone| !zone.is_unknown());
        found.map(Zone).ok_or_else(|| UnknownZone { name: name.to_owned() })
    }
}

impl Serialize for Zone {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for Zone {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Zone, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn instant(zone: &str, wall: &str) -> String {
        zone.parse::<Zone>().unwrap().instant_of(wall.parse().unwrap()).to_rfc3339()
    }

    #[test]
    fn a_wall_time_has_the_offset_of_its_own_date() {
        assert_eq!(instant("Europe/Kyiv", "2026-07-01T10:00:00"), "2026-07-01T10:00:00+03:00");
        assert_eq!(instant("Europe/Kyiv", "2026-12-01T10:00:00.250"), "2026-12-01T10:00:00.250+02:00");
    }

    #[test]
    fn a_skipped_time_moves_forward_and_a_repeated_one_is_the_first() {
        assert_eq!(instant("America/New_York", "2026-03-08T02:30:00"), "2026-03-08T03:30:00-04:00");
        assert_eq!(instant("America/New_York", "2026-11-01T01:30:00"), "2026-11-01T01:30:00-04:00");
    }

    #[test]
    fn only_zones_of_the_database_are_known() {
        assert_eq!("europe/london".parse::<Zone>().unwrap().name(), "Europe/London");
        for unknown in ["Europe/Ashcombe", "", "Etc/Unknown", "../../etc/passwd"] {
            assert!(unknown.parse::<Zone>().is_err(), "{unknown}");
        }
        assert!(Zone::names().contains(&"Europe/Kyiv".to_owned()));
    }
}
