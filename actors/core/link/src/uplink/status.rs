//! The status of the uplink, for operators and tests.

use std::collections::BTreeMap;

use chrono::Utc;
use serde::Serialize;

use super::session::SessionEnd;
use crate::outbox::{OutboxHeads, UnsentBacklog};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct UplinkStatus {
    pub connected: bool,
    /// False while the line is cut on purpose.
    pub line_up: bool,
    pub to: String,
    /// The peer's name, known after the first connection.
    pub peer: Option<String>,
    /// Since when it has been connected, or disconnected.
    pub since_ms: Option<i64>,
    /// Sessions since the start of this actor.
    pub sessions: u64,
    /// Why the last connection or attempt failed.
    pub last_error: Option<String>,
    /// The last attempt has shown that this node is revoked or replaced, or that a copy of it has sold too.
    #[serde(skip)]
    pub is_turned_out: bool,
    /// The last wait before redialling.
    pub waits_ms: Option<u64>,
    pub sent: u64,
    pub acked: u64,
    /// The number the next document gets.
    pub next: u64,
    /// Documents not yet committed above.
    pub lag: u64,
    pub oldest_unsent_ms: Option<i64>,
    pub oldest_unsent_age_ms: Option<i64>,
    pub in_flight: usize,
    pub window_documents: u32,
    pub window_bytes: u32,
    pub round_trip_us: Option<u64>,
    /// Documents from below that wait in this database for an operator.
    pub parked: u64,
    /// Versions in this database.
    pub datasets: BTreeMap<&'static str, u64>,
    /// When dataset rows were last committed.
    pub dataset_kept_ms: Option<i64>,
    /// Rows repaired since this actor started.
    pub mended: u64,
}

impl UplinkStatus {
    pub(super) fn connected(&mut self, peer: &str) {
        self.connected = true;
        self.is_turned_out = false;
        self.peer = Some(peer.to_owned());
        self.sessions += 1;
        self.since_ms = Some(Utc::now().timestamp_millis());
    }

    pub(super) fn disconnected(&mut self, end: &SessionEnd) {
        if self.connected || self.since_ms.is_none() {
            self.since_ms = Some(Utc::now().timestamp_millis());
        }
        self.connected = false;
        self.in_flight = 0;
        self.last_error = Some(end.sentence.clone());
        self.is_turned_out = end.is_turned_out;
    }

    pub(super) fn set_backlog(&mut self, heads: OutboxHeads, unsent: UnsentBacklog, parked: u64) {
        self.next = heads.last.sequence + 1;
        self.acked = self.acked.max(heads.acked.sequence);
        self.lag = heads.last.sequence.saturating_sub(self.acked);
        self.oldest_unsent_ms = unsent.oldest_created_ms.filter(|_| self.lag > 0);
        self.oldest_unsent_age_ms = self.oldest_unsent_ms.map(|ms| (Utc::now().timestamp_millis() - ms).max(0));
        self.parked = parked;
    }
}
