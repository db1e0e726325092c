//! The upper node's side of datasets: which dataset to read next for this peer, from where, and how much of it.

use std::collections::{BTreeMap, VecDeque};

use tokio::time::Instant;

use super::LinkIncident;
use super::flow_control::{FlowControl, ROWS_WAIT_MAX};

/// Rows of a chunk.
pub const CHUNK_ROWS_MAX: usize = 2_000;
/// Bytes of a chunk before compression.
pub const CHUNK_BYTES_MAX: usize = 512 * 1024;
/// A peer is never this far ahead of a database that was restored from an older copy.
pub(crate) const AHEAD_MAX: u64 = 1 << 40;

/// The datasets a peer asked for, in the order in which it asked.
#[derive(Clone, Debug)]
pub struct DatasetSender {
    peer: String,
    subscriptions: Vec<&'static str>,
    datasets: BTreeMap<&'static str, Progress>,
    flow: FlowControl,
}

#[derive(Clone, Debug, Default)]
struct Progress {
    committed: u64,
    received: u64,
    sent: u64,
    /// The last version of each chunk in flight.
    in_flight: VecDeque<u64>,
    /// The version of the dataset here, as last reported.
    head: u64,
    /// There may be rows above `sent`.
    has_unsent: bool,
}

/// What to read next, and how much.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChunkRequest {
    pub dataset: &'static str,
    /// Rows above this version.
    pub after: u64,
    /// Before compression.
    pub bytes: usize,
    /// The version of the dataset before the reading.
    pub head: u64,
}

impl DatasetSender {
    pub fn new(peer: &str) -> DatasetSender {
        let flow = FlowControl::new(ROWS_WAIT_MAX);
        DatasetSender { peer: peer.to_owned(), subscriptions: Vec::new(), datasets: BTreeMap::new(), flow }
    }

    /// Handle DatasetHave: the first one subscribes to the dataset, later ones acknowledge chunks. Nothing is read for a new
    /// subscriber until [`DatasetSender::on_heads`] shows that it is behind.
    pub fn on_have(
        &mut self,
        dataset: &'static str,
        committed: u64,
        received: u64,
        now: Instant,
    ) -> Result<(), LinkIncident> {
        match self.datasets.get_mut(dataset) {
            None => {
                self.subscriptions.push(dataset);
                let progress = Progress { committed, received, sent: received, ..Progress::default() };
                self.datasets.insert(dataset, progress);
                Ok(())
            }
            Some(progress) if received > progress.sent || received < progress.received => {
                let what = format!("it claims version {received} of {dataset}, {} was sent", progress.sent);
                Err(LinkIncident::Protocol { whose: self.peer.clone(), what })
            }
            Some(progress) => {
                progress.committed = committed;
                progress.received = received;
                while progress.in_flight.front().is_some_and(|upto| *upto <= received) {
                    progress.in_flight.pop_front();
                    self.flow.on_acknowledged(now);
                }
                Ok(())
            }
        }
    }

    /// Update the local dataset versions. Returns the datasets in which the peer is ahead, which means that this database
    /// was restored from a backup.
    pub fn on_heads(
        &mut self,
        heads: &BTreeMap<&'static str, u64>,
    ) -> Result<BTreeMap<&'static str, u64>, LinkIncident> {
        let mut ahead = BTreeMap::new();
        for (dataset, progress) in &mut self.datasets {
            progress.head = heads.get(dataset).copied().unwrap_or(0);
            progress.has_unsent |= progress.head > progress.sent;
            if progress.sent > progress.head.saturating_add(AHEAD_MAX) {
                let what = format!("it claims version {} of {dataset}, {} is here", progress.sent, progress.head);
                return Err(LinkIncident::Protocol { whose: self.peer.clone(), what });
            }
            if progress.sent > progress.head && progress.in_flight.is_empty() {
                ahead.insert(*dataset, progress.sent);
            }
        }
        Ok(ahead)
    }

    /// The next chunk to read. Call [`DatasetSender::on_chunk_sent`] when it has been sent.
    pub fn next(&self) -> Option<ChunkRequest> {
        let bytes = self.flow.room()?.min(CHUNK_BYTES_MAX);
        self.subscriptions.iter().find_map(|dataset| {
            let progress = self.datasets.get(dataset)?;
            progress.has_unsent.then_some(ChunkRequest { dataset, after: progress.sent, bytes, head: progress.head })
        })
    }

    /// Call it before reading, so that a change during the reading is not missed.
    pub fn begin_read(&mut self, dataset: &'static str) {
        if let Some(progress) = self.datasets.get_mut(dataset) {
            progress.has_unsent = false;
        }
    }

    /// A chunk up to `upto` was sent; `more` rows follow.
    pub fn on_chunk_sent(&mut self, dataset: &'static str, upto: u64, more: bool, bytes: usize, now: Instant) {
        if let Some(progress) = self.datasets.get_mut(dataset) {
            progress.sent = upto;
            progress.in_flight.push_back(upto);
            progress.has_unsent |= more || progress.head > upto;
            self.flow.on_sent(bytes, now);
        }
    }

    /// What the peer has committed, by dataset.
    pub fn committed_versions(&self) -> impl Iterator<Item = (&'static str, u64)> {
        self.datasets.iter().map(|(dataset, progress)| (*dataset, progress.committed))
    }

    /// The dataset's version, if the peer is fully caught up and nothing is in flight.
    pub fn synced_version(&self, dataset: &str) -> Option<u64> {
        let Progress { committed, sent, head, .. } = *self.datasets.get(dataset)?;
        (committed == sent && committed == head).then_some(head)
    }

    /// Whether the peer has subscribed to any dataset.
    pub fn has_subscriptions(&self) -> bool {
        !self.subscriptions.is_empty()
    }

    pub fn subscriptions(&self) -> impl Iterator<Item = &'static str> {
        self.subscriptions.iter().copied()
    }

    /// How many bytes may be sent at once without an acknowledgement.
    pub fn bulk_bytes(&self) -> usize {
        self.flow.chunk_bytes().min(CHUNK_BYTES_MAX)
    }
}
