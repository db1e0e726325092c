//! The lower node's side of datasets: decides when to commit received rows.
//!
//! A first load is stored chunk by chunk, so that it can be resumed where it broke off. A later change is collected and
//! stored in one transaction, so that nobody sees half of it; if the line breaks meanwhile, what was collected stays in
//! memory, and the next session continues after it. A change that grows beyond [`COLLECTED_ROWS_MAX`] is stored chunk
//! by chunk from then on: on a bad line it matters more that it arrives than that it arrives in one piece.

use std::collections::{BTreeMap, VecDeque};

use super::LinkIncident;
use super::flow_control::CHUNKS_IN_FLIGHT_MAX;
use crate::datasets::DatasetRow;
use crate::frame::DatasetChunk;

/// The most rows buffered while waiting for the end of a change: about 12 MiB of items.
pub const COLLECTED_ROWS_MAX: usize = 50_000;

#[derive(Clone, Debug, Default)]
pub struct DatasetReceiver {
    peer: String,
    datasets: BTreeMap<&'static str, Progress>,
    /// Rows ready to commit, in order of arrival. The session commits one entry at a time.
    ready: VecDeque<RowsToCommit>,
}

#[derive(Clone, Debug, Default)]
struct Progress {
    /// This version is committed.
    kept: u64,
    received: u64,
    /// The version last acknowledged as received.
    acknowledged: u64,
    /// Commit every chunk separately, until one has no `more`.
    commits_each_chunk: bool,
    /// Rows above `collected_from` that wait for the rest of their change.
    collected: Vec<DatasetRow>,
    collected_from: u64,
}

/// Partly received changes that carry over to the next session.
#[derive(Clone, Debug, Default)]
pub struct PartialChanges {
    /// The incarnation of the database that sent them. They are useless with any other.
    incarnation: u64,
    datasets: BTreeMap<&'static str, Progress>,
}

impl PartialChanges {
    /// Continues a dataset after the rows that were collected, if they still follow on the committed version.
    fn resume(&mut self, incarnation: u64, dataset: &'static str, kept: u64) -> Progress {
        let fresh = |commits_each_chunk| Progress {
            kept,
            received: kept,
            acknowledged: kept,
            commits_each_chunk,
            collected: Vec::new(),
            collected_from: kept,
        };
        let Some(partial) = self.datasets.remove(dataset) else { return fresh(kept == 0) };
        if self.incarnation == incarnation && partial.collected_from == kept && !partial.collected.is_empty() {
            return Progress { kept, acknowledged: partial.received, ..partial };
        }
        fresh(kept == 0 || partial.commits_each_chunk)
    }
}

/// Rows to commit in one transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowsToCommit {
    pub dataset: &'static str,
    pub changes: Vec<DatasetRow>,
    pub upto: u64,
}

/// What to tell the other side about a dataset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DatasetPosition {
    pub dataset: &'static str,
    pub kept: u64,
    pub received: u64,
}

impl DatasetReceiver {
    /// The database has `versions`, and the previous session has collected `partial`. `incarnation` is that of the node
    /// above.
    pub fn new(
        peer: &str,
        incarnation: u64,
        versions: impl IntoIterator<Item = (&'static str, u64)>,
        partial: &mut PartialChanges,
    ) -> DatasetReceiver {
        let datasets =
            versions.into_iter().map(|(dataset, kept)| (dataset, partial.resume(incarnation, dataset, kept)));
        DatasetReceiver { peer: peer.to_owned(), datasets: datasets.collect(), ready: VecDeque::new() }
    }

    /// Hand the unfinished changes over to the next session.
    pub fn into_partial_changes(self, incarnation: u64) -> PartialChanges {
        PartialChanges { incarnation, datasets: self.datasets }
    }

    /// The initial request for a dataset.
    pub fn initial_position(&self, dataset: &'static str) -> Option<DatasetPosition> {
        let Progress { kept, received, .. } = *self.datasets.get(dataset)?;
        Some(DatasetPosition { dataset, kept, received })
    }

    /// The version of a dataset that is committed, if nothing newer has come.
    pub fn synced_version(&self, dataset: &str) -> Option<u64> {
        let progress = self.datasets.get(dataset)?;
        (progress.kept == progress.received).then_some(progress.kept)
    }

    /// The dataset of this name, if it was asked for.
    pub fn subscribed(&self, name: &str) -> Option<&'static str> {
        self.datasets.keys().copied().find(|dataset| *dataset == name)
    }

    /// Handle a chunk. Returns its acknowledgement if it is only buffered; otherwise that follows the commit.
    pub fn on_chunk(&mut self, chunk: DatasetChunk) -> Result<Option<DatasetPosition>, LinkIncident> {
        let violation = |what: String| LinkIncident::Protocol { whose: self.peer.clone(), what };
        let Some(dataset) = self.subscribed(&chunk.dataset) else {
            return Err(violation(format!("it sends {}, which was not asked for", chunk.dataset)));
        };
        if self.ready.len() >= CHUNKS_IN_FLIGHT_MAX * self.datasets.len() {
            return Err(violation(format!("it sends {dataset} faster than it is receipted")));
        }

        let progress = self.datasets.entry(dataset).or_default();
        let received = progress.received;
        if chunk.after != received || chunk.upto <= chunk.after {
            let after = chunk.after;
            let upto = chunk.upto;
            return Err(violation(format!("it sends {dataset} from {after} to {upto}, received was {received}")));
        }

        progress.received = chunk.upto;
        progress.collected.extend(chunk.rows);
        if progress.collected.len() > COLLECTED_ROWS_MAX {
            progress.commits_each_chunk = true;
        }

        if progress.commits_each_chunk || !chunk.more {
            let changes = std::mem::take(&mut progress.collected);
            progress.collected_from = chunk.upto;
            self.ready.push_back(RowsToCommit { dataset, changes, upto: chunk.upto });
            progress.commits_each_chunk &= chunk.more;
            return Ok(None);
        }

        progress.acknowledged = progress.received;
        Ok(Some(DatasetPosition { dataset, kept: progress.kept, received: progress.received }))
    }

    /// The next rows to commit. Call [`DatasetReceiver::on_committed`] afterwards.
    pub fn next_commit(&mut self) -> Option<RowsToCommit> {
        self.ready.pop_front()
    }

    /// Record a commit and return its acknowledgement.
    pub fn on_committed(&mut self, dataset: &'static str, upto: u64) -> DatasetPosition {
        let progress = self.datasets.entry(dataset).or_default();
        progress.kept = upto;
        progress.acknowledged = progress.acknowledged.max(upto);
        DatasetPosition { dataset, kept: upto, received: progress.acknowledged }
    }
}
