//! Reads the times of requests and scripts. Of a time without an offset, chrono says only "premature end of input".

use chrono::{DateTime, FixedOffset};
use serde::de::Error;
use serde::{Deserialize, Deserializer};

fn parse<E: Error>(text: &str) -> Result<DateTime<FixedOffset>, E> {
    text.parse().map_err(|_| E::custom("expected a time with its offset, such as 2026-06-01T19:00:00+03:00"))
}

pub fn required<'de, D: Deserializer<'de>>(deserializer: D) -> Result<DateTime<FixedOffset>, D::Error> {
    parse(&String::deserialize(deserializer)?)
}

pub fn optional<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<DateTime<FixedOffset>>, D::Error> {
    Option::<String>::deserialize(deserializer)?.as_deref().map(parse).transpose()
}
