//! Hours of a day, as shop laws give them: "22:00-08:00".

use std::str::FromStr;

use chrono::{NaiveTime, Timelike};
use derive_more::Display;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// `until` is exclusive; the hours run past midnight when `until` is not later than `from`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Display)]
#[display("{:02}:{:02}-{:02}:{:02}", from_minute / 60, from_minute % 60, until_minute / 60, until_minute % 60)]
pub struct Hours {
    from_minute: u16,
    until_minute: u16,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{text}\" are not hours of a day: two times such as 22:00-08:00 are expected")]
pub struct NotHours {
    text: String,
}

impl Hours {
    /// Returns whether `time` is in the part of the hours that has run past midnight.
    pub fn began_the_day_before(self, time: NaiveTime) -> bool {
        self.contain(time) && time.num_seconds_from_midnight() / 60 < u32::from(self.from_minute)
    }

    pub fn contain(self, time: NaiveTime) -> bool {
        let minute = u16::try_from(time.num_seconds_from_midnight() / 60).unwrap_or(u16::MAX);
        if self.from_minute < self.until_minute {
            (self.from_minute..self.until_minute).contains(&minute)
        } else {
            minute >= self.from_minute || minute < self.until_minute
        }
    }
}

/// Reads a time of day as people type it: "19:45", "19.45", "19:45:30", "1945", "7:45 PM" or "7pm".
pub fn read_time(typed: &str) -> Option<NaiveTime> {
    let typed = typed.trim().to_ascii_lowercase();
    let (digits, half) = typed.split_at(typed.find(['a', 'p']).unwrap_or(typed.len()));
    let digits = digits.trim_end();
    let mut parts = Vec::from_iter(digits.split([':', '.', ',']));
    if parts.len() == 1 && (3..=4).contains(&digits.len()) {
        parts = <[&str; 2]>::from(digits.split_at_checked(digits.len() - 2)?).to_vec();
    }

    let number = |part: &&str| part.parse().ok().filter(|_| part.len() <= 2 && !part.starts_with('+'));
    let (hour, minute, second): (u32, u32, u32) = match parts.iter().map(number).collect::<Option<Vec<_>>>()?[..] {
        [hour] if !half.is_empty() => (hour, 0, 0),
        [hour, minute] => (hour, minute, 0),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };
    let hour = match (half.replace('.', "").as_str(), hour) {
        ("", _) => hour,
        ("am", 1..=12) => hour % 12,
        ("pm", 1..=12) => hour % 12 + 12,
        _ => return None,
    };
    NaiveTime::from_hms_opt(hour, minute, second)
}

impl FromStr for Hours {
    type Err = NotHours;
    fn from_str(text: &str) -> Result<Hours, NotHours> {
        let minute = |text: &str| {
            let time = read_time(text)?;
            u16::try_from(time.num_seconds_from_midnight() / 60).ok()
        };
        let end = |text: &str| if text == "24:00" { Some(0) } else { minute(text) };
        let hours = text.split_once('-').and_then(|(from, until)| Some((minute(from)?, end(until)?)));
        match hours {
            Some((from_minute, until_minute)) => Ok(Hours { from_minute, until_minute }),
            None => Err(NotHours { text: text.to_owned() }),
        }
    }
}

impl Serialize for Hours {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Hours {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Hours, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hours_go_over_midnight() {
        let hours: Hours = "22:00-08:00".parse().expect("hours");
        let at = |text: &str| hours.contain(text.parse().expect("a time"));
        assert!(at("22:00:00") && at("23:59:59") && at("00:00:00") && at("07:59:59"));
        assert!(!at("21:59:59") && !at("08:00:00"));
        assert_eq!(hours.to_string(), "22:00-08:00");
        assert_eq!("20:00-24:00".parse::<Hours>(), "20:00-00:00".parse());
        assert!("22-8".parse::<Hours>().is_err());
    }
}
