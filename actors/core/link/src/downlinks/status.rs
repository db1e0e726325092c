//! The status of the nodes below, for operators and tests.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

use chrono::Utc;
use domain::ids::TillAddress;
use runtime::reference::{ActorRef, SendError};
use serde::{Deserialize, Serialize};

use super::{SessionTable, Status};
use crate::apply::{Peer, PeerRole};
use crate::frame::Hello;
use crate::presence::Presence;

/// A link actor that takes longer to answer is paused or overloaded.
const STATUS_TIMEOUT: Duration = Duration::from_secs(1);

/// Bring `peers` up to date. Returns false, and leaves them as they were, if their state is unknown.
pub async fn refresh_peers(links: &ActorRef<Status>, peers: &mut Vec<PeerStatus>) -> bool {
    match links.ask_within(STATUS_TIMEOUT, Status).await {
        Ok(status) => *peers = status.peers,
        // All sessions end with the actor.
        Err(SendError::Stopped) => {
            for peer in peers.iter_mut().filter(|peer| peer.connected) {
                peer.connected = false;
                peer.since_ms = Utc::now().timestamp_millis();
            }
        }
        Err(_) => return false,
    }
    true
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DownlinksStatus {
    /// Every node that linked since the start of this actor, by name.
    pub peers: Vec<PeerStatus>,
    /// Connections that have not authenticated yet.
    pub strangers: usize,
    /// Connections that were refused.
    pub refused: u64,
    pub last_refusal: Option<String>,
    /// Peers that were disconnected on purpose.
    pub cut: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerStatus {
    pub name: String,
    pub role: PeerRole,
    pub software: String,
    /// Identifies its database: a new database has another one.
    pub incarnation: String,
    /// The address it came from.
    pub from: String,
    pub connected: bool,
    pub line_up: bool,
    /// Since when it has been connected, or disconnected.
    pub since_ms: i64,
    pub session: u64,
    /// Its last document that is committed here.
    pub applied: u64,
    /// Documents received and not yet committed.
    pub pending: u64,
    /// Documents that it is known to have and that are not committed here yet.
    pub lag: u64,
    pub window_documents: u32,
    pub window_bytes: u32,
    /// Since the start of this session.
    pub documents: u64,
    pub duplicates: u64,
    pub parked: u64,
    pub last_commit_ms: Option<i64>,
    pub round_trip_us: Option<u64>,
    /// Its clock skew, negative if it is behind ours; `None` while the clocks agree.
    pub clock_ahead_ms: Option<i64>,
    /// Its committed version of each dataset.
    pub datasets: BTreeMap<Cow<'static, str>, u64>,
    /// When its rows were last compared with those here.
    pub compared_ms: Option<i64>,
    /// How many of its rows have been repaired since this node started.
    pub mended: u64,
    pub last_error: Option<String>,
    /// The databases disagree: an operator must look.
    pub incident: Option<String>,
    /// A store's last report on its tills. Stores of earlier versions send none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub presence: Option<Presence>,
}

impl PeerStatus {
    /// Its number, if it is a till.
    pub fn till(&self) -> Option<u32> {
        TillAddress::parse(&self.name).map(|address| address.till.0)
    }

    pub(super) fn new(peer: &Peer, hello: &Hello, from: String, session: u64) -> PeerStatus {
        PeerStatus {
            name: peer.name.clone(),
            role: peer.role,
            software: hello.software.clone(),
            incarnation: format!("{:016x}", hello.incarnation),
            from,
            connected: true,
            line_up: true,
            since_ms: Utc::now().timestamp_millis(),
            session,
            applied: 0,
            pending: 0,
            lag: 0,
            window_documents: 0,
            window_bytes: 0,
            documents: 0,
            duplicates: 0,
            parked: 0,
            last_commit_ms: None,
            round_trip_us: None,
            clock_ahead_ms: None,
            datasets: BTreeMap::new(),
            compared_ms: None,
            mended: 0,
            last_error: None,
            incident: None,
            presence: None,
        }
    }
}

impl SessionTable {
    pub(super) fn status(&self) -> DownlinksStatus {
        let peers = self.statuses.values().cloned().map(|mut peer| {
            peer.line_up = !self.cut.contains(&peer.name);
            peer
        });
        DownlinksStatus {
            peers: peers.collect(),
            strangers: self.unauthenticated.count(),
            refused: self.refused,
            last_refusal: self.last_refusal.clone(),
            cut: self.cut.iter().cloned().collect(),
        }
    }
}
