//! Which tills are connected to their store: the store reports it, and the head office keeps the last report in memory.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use chrono::Utc;
use messages::codec::{BodyError, from_body};
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::ChildSpec;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use crate::downlinks::{PeerStatus, Status, refresh_peers};
use crate::requests::{self, Question, TillPresenceRpc};
use crate::uplink::ASK_TIMEOUT;

/// A change is reported within this time.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// An unchanged report is repeated, so that silence means "unknown".
const REPEAT_INTERVAL: Duration = Duration::from_secs(15);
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

fn highest_versions(tills: &[PeerStatus], except: &[&str]) -> BTreeMap<String, u64> {
    let mut versions = BTreeMap::<String, u64>::new();
    for (dataset, &version) in tills.iter().flat_map(|till| &till.datasets) {
        let highest = versions.entry(dataset.to_string()).or_default();
        *highest = version.max(*highest);
    }
    versions.retain(|dataset, _| !except.contains(&dataset.as_str()));
    versions
}

fn till_link(peer: &PeerStatus) -> Option<TillLink> {
    Some(TillLink { till: peer.till()?, connected: peer.connected, since_ms: peer.since_ms })
}

struct SentReport {
    sent_at: Instant,
    tills: Vec<TillLink>,
}

impl SentReport {
    fn is_outdated(&self, tills: &[TillLink]) -> bool {
        self.sent_at.elapsed() >= REPEAT_INTERVAL || self.tills != tills
    }
}

/// The child of a store server that sends the reports. The store itself gives `own_datasets` their versions.
pub fn reporter(
    links: ActorRef<Status>,
    upstream: ActorRef<Question>,
    own_datasets: &'static [&'static str],
) -> ChildSpec<PeriodicTask> {
    let last_report: RefCell<Option<SentReport>> = RefCell::default();
    PeriodicTask::spec("tills/presence", POLL_INTERVAL, POLL_INTERVAL, async move || {
        let mut peers = Vec::new();
        let is_known = refresh_peers(&links, &mut peers).await;
        let tills: Vec<TillLink> = peers.iter().filter_map(till_link).collect();
        let is_due = last_report.borrow().as_ref().is_none_or(|report| report.is_outdated(&tills));
        if is_known && is_due {
            let versions = highest_versions(&peers, own_datasets);
            let report = Presence { at_ms: Utc::now().timestamp_millis(), tills, versions };
            let answer = requests::ask::<TillPresenceRpc>(&upstream, &report, ASK_TIMEOUT).await;
            // An older head office refuses; asking it again at once would not help.
            let is_lost = answer.is_err_and(|error| error.is_unreachable());
            if is_lost {
                last_report.replace(None);
            } else {
                last_report.replace(Some(SentReport { sent_at: Instant::now(), tills: report.tills }));
            }
        }
        Ok::<(), std::convert::Infallible>(())
    })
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
