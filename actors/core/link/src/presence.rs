//! Which tills are connected to their store: the store reports it, and the head office keeps the last report in memory.

use std::collections::BTreeMap;

use messages::codec::{BodyError, from_body};
use serde::{Deserialize, Serialize};

/// Three missed reports.
const VALID_MS: i64 = 50_000;
/// More than any store has.
const TILLS_MAX: usize = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TillLink {
    pub till: u32,
    pub connected: bool,
    /// Since when it has been connected, or disconnected.
    pub since_ms: i64,
}

/// A store's report. A till that is not listed has not connected since the store server started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Presence {
    pub at_ms: i64,
    pub tills: Vec<TillLink>,
    /// The highest version that any till has of each of the head office's datasets.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub versions: BTreeMap<String, u64>,
}

/// The head office refuses a store's report for these reasons.
#[derive(Debug, thiserror::Error)]
pub enum PresenceError {
    #[error(transparent)]
    Unreadable(#[from] BodyError),
    #[error("a store may report at most {TILLS_MAX} tills")]
    TooManyTills,
}

impl Presence {
    /// Decode a report that arrived at `now_ms`, and shift its times to this node's clock. Fails above 1,000 tills.
    pub fn received(body: &[u8], now_ms: i64) -> Result<Presence, PresenceError> {
        let Presence { at_ms, mut tills, versions } = from_body(body)?;
        if tills.len() > TILLS_MAX {
            return Err(PresenceError::TooManyTills);
        }
        for till in &mut tills {
            till.since_ms = now_ms.saturating_sub(at_ms.saturating_sub(till.since_ms).max(0));
        }
        Ok(Presence { at_ms: now_ms, tills, versions })
    }

    pub fn is_valid(&self, now_ms: i64) -> bool {
        now_ms.saturating_sub(self.at_ms) < VALID_MS
    }
}

#[cfg(test)]
mod tests {
    use messages::codec::to_body;

    use super::*;

    #[test]
    fn a_report_keeps_its_ages_under_a_wrong_clock_and_has_a_limit() {
        let till = TillLink { till: 1, connected: false, since_ms: 2_000 };
        let received =
            |tills| Presence::received(&to_body(&Presence { at_ms: 5_000, tills, ..Presence::default() }), 900_000);
        assert_eq!(received(vec![till]).expect("a report").tills[0].since_ms, 897_000);
        assert!(received(vec![till; TILLS_MAX + 1]).is_err() && Presence::received(b"text", 0).is_err());
    }
}
