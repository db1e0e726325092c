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
    of: BTreeMap<&'static str, Progress>,
    /// Rows ready to commit, in order of arrival. The session commits one entry at a time.
    ready: VecDeque<RowsToCommit>,
}

#[derive(Clone, Debug, Default)]
struct Progress {
    kept: u64,
    received: u64,
    /// The version last acknowledged as received.
    receipted: u64,
    /// Commit every chunk separately, until one has no `more`.
    by_chunk: bool,
    /// Rows above `collected_from` that wait for the rest of their change.
    collected: Vec<DatasetRow>,
    collected_from: u64,
}

/// Partly received changes that carry over to the next session.
#[derive(Clone, Debug, Default)]
pub struct PartialChanges {
    /// The incarnation of the database that sent them. They are useless with any other.
    from: u64,
    of: BTreeMap<&'static str, Progress>,
}

impl PartialChanges {
    fn of(&mut self, from: u64, dataset: &'static str, kept: u64) -> Progress {
        let fresh = |by_chunk| Progress {
            kept,
            received: kept,
            receipted: kept,
            by_chunk,
            collected: Vec::new(),
            collected_from: kept,
        };
        let Some(left) = self.of.remove(dataset) else { return fresh(kept == 0) };
        if self.from == from && left.collected_from == kept && !left.collected.is_empty() {
            return Progress { kept, receipted: left.received, ..left };
        }
        fresh(kept == 0 || left.by_chunk)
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
    /// `versions` is what the database has, `left` what the session before it had collected, `from` the incarnation of
    /// the node above.
    pub fn new(
        peer: &str,
        from: u64,
        versions: impl IntoIterator<Item = (&'static str, u64)>,
        left: &mut PartialChanges,
    ) -> DatasetReceiver {
        let of = versions.into_iter().map(|(dataset, kept)| (dataset, left.of(from, dataset, kept)));
        DatasetReceiver { peer: peer.to_owned(), of: of.collect(), ready: VecDeque::new() }
    }

    /// Hand the unfinished changes over to the next session.
    pub fn left(self, from: u64) -> PartialChanges {
        PartialChanges { from, of: self.of }
    }

    /// The initial request for a dataset.
    pub fn wish(&self, dataset: &'static str) -> Option<DatasetPosition> {
        let Progress { kept, received, .. } = *self.of.get(dataset)?;
        Some(DatasetPosition { dataset, kept, received })
    }

    /// The version of a dataset that is committed, if nothing newer has come.
    pub fn level(&self, dataset: &str) -> Option<u64> {
        let progress = self.of.get(dataset)?;
        (progress.kept == progress.received).then_some(progress.kept)
    }

    /// The dataset of this name, if it was asked for.
    pub fn named(&self, name: &str) -> Option<&'static str> {
        self.of.keys().copied().find(|dataset| *dataset == name)
    }

    /// Handle a chunk. Returns its acknowledgement if it is only buffered; otherwise that follows the commit.
    pub fn chunk(&mut self, chunk: DatasetChunk) -> Result<Option<DatasetPosition>, LinkIncident> {
        let protocol = |what: String| LinkIncident::Protocol { whose: self.peer.clone(), what };
        let Some(dataset) = self.named(&chunk.dataset) else {
            return Err(protocol(format!("it sends {}, which was not asked for", chunk.dataset)));
        };
        if self.ready.len() >= CHUNKS_IN_FLIGHT_MAX * self.of.len() {
            return Err(protocol(format!("it sends {dataset} faster than it is receipted")));
        }
        let progress = self.of.entry(dataset).or_default();
        let Progress { received, .. } = *progress;
        if chunk.after != received || chunk.upto <= chunk.after {
            let after = chunk.after;
            let upto = chunk.upto;
            return Err(protocol(format!("it sends {dataset} from {after} to {upto}, received was {received}")));
        }
        progress.received = chunk.upto;
        progress.collected.extend(chunk.rows);
        if progress.collected.len() > COLLECTED_ROWS_MAX {
            progress.by_chunk = true;
        }
        if progress.by_chunk || !chunk.more {
            let changes = std::mem::take(&mut progress.collected);
            progress.collected_from = chunk.upto;
            self.ready.push_back(RowsToCommit { dataset, changes, upto: chunk.upto });
            progress.by_chunk &= chunk.more;
            return Ok(None);
        }
        progress.receipted = progress.received;
        Ok(Some(DatasetPosition { dataset, kept: progress.kept, received: progress.received }))
    }

    /// The next rows to commit. Call [`DatasetReceiver::on_committed`] afterwards.
    pub fn next_commit(&mut self) -> Option<RowsToCommit> {
        self.ready.pop_front()
    }

    /// Record a commit and return its acknowledgement.
    pub fn on_committed(&mut self, dataset: &'static str, upto: u64) -> DatasetPosition {
        let progress = self.of.entry(dataset).or_default();
        progress.kept = upto;
        progress.receipted = progress.receipted.max(upto);
        DatasetPosition { dataset, kept: upto, received: progress.receipted }
    }
}
