//! Tells the head office which of a store's tills are connected.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use chrono::Utc;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::ChildSpec;
use tokio::time::Instant;

use crate::downlinks::{PeerStatus, Status, refresh_peers};
use crate::presence::{Presence, TillLink};
use crate::requests::{self, Question, TillPresenceRpc};
use crate::uplink::ASK_TIMEOUT;

/// A change is reported within this time.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// An unchanged report is repeated, so that silence means "unknown".
const REPEAT_INTERVAL: Duration = Duration::from_secs(15);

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
pub fn spec(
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
