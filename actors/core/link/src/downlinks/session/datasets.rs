//! The dataset side of a session: sends chunks at the connection's pace, runs comparisons and sends repairs.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use chrono::Utc;
use futures_util::FutureExt;
use messages::v1::catalogue::ITEM_PICTURES;
use rand::RngExt;
use runtime::clock::Clock;
use sea_orm::DbErr;
use tokio::time::Instant;

use super::super::handshake::DownlinkError;
use super::super::heads::DatasetHeads;
use super::DownlinkSession;
use crate::apply::PeerRole;
use crate::connection::{Connection, DatabaseJob, job_result};
use crate::datasets::digest::{BucketSums, Buckets};
use crate::datasets::table::TableDatasets;
use crate::datasets::{DatasetRow, DatasetSource, Versioned, row_bytes};
use crate::downlinks::DownlinkSettings;
use crate::frame::{Anew, DatasetChunk, DatasetHave, Digest, Frame};
use crate::incidents;
use crate::session::comparisons::{ComparisonOutcome, Comparisons, until_night};
use crate::session::dataset_receiver::COLLECTED_ROWS_MAX;
use crate::session::dataset_sender::{AHEAD_MAX, CHUNK_BYTES_MAX, CHUNK_ROWS_MAX, ChunkRequest, DatasetSender};

/// The smallest that a row can be in a chunk: it limits how many rows are read to fill one.
const ROW_BYTES_MIN: usize = 64;
const PICTURE_BYTES_MIN: usize = 8 * 1024;

/// The minimum size budget for resending mismatched buckets, even before the connection's speed is known.
const REPAIR_BYTES_MIN: usize = 16 * 1024;

/// A session's state for the datasets it serves.
pub(super) struct ServedDatasets {
    pub(super) sender: DatasetSender,
    read_job: Option<DatabaseJob<DatasetEvent>>,
    comparisons: Comparisons,
    /// Queued database jobs, run one at a time.
    queued_jobs: VecDeque<DatabaseJob<DatasetEvent>>,
    comparison_job: Option<DatabaseJob<DatasetEvent>>,
    /// Rows of mismatched buckets, waiting for room in the send queue.
    repair_frames: VecDeque<Anew>,
    compare_at: Instant,
    /// Comparisons run at night by the clock of the peer's store.
    clock: Clock,
    /// A comparison has started, so datasets requested later are compared too.
    has_begun_comparing: bool,
    generation: u64,
}

/// An event from [`ServedDatasets::next`].
pub(super) enum DatasetEvent {
    /// The rows that were read for this chunk.
    Read(ChunkRequest, Vec<DatasetRow>),
    Sums(&'static str, Option<Versioned<Arc<BucketSums>>>),
    /// The search for mismatched buckets has ended.
    Searched {
        dataset: &'static str,
        version: u64,
        round: u32,
        mismatch: Option<Mismatch>,
    },
    /// The peer was ahead, at version `seen`. If the version here was moved there, `before` is the old one.
    VersionAdvanced {
        dataset: &'static str,
        seen: u64,
        before: Option<u64>,
    },
    IncidentRecorded,
    /// It is time to compare.
    ComparisonDue,
}

pub(super) struct Mismatch {
    sums: Arc<BucketSums>,
    buckets: Buckets,
    rows: Vec<DatasetRow>,
}

impl ServedDatasets {
    /// `compared` is the generation with which this peer was last compared, if it was compared since this node started.
    pub(super) fn new(
        peer: &str,
        generation: u64,
        compared: Option<u64>,
        settings: &DownlinkSettings,
    ) -> ServedDatasets {
        // A till's name begins with the code of its store.
        let clock = settings.clock.of_store(peer.split('/').next().unwrap_or_default());
        let wait = match compared {
            Some(compared) if compared == generation => time_until_night(&clock),
            Some(_) => Duration::ZERO,
            // It may have been away while the rows here were repaired or restored.
            None if generation > 0 => Duration::ZERO,
            None => rand::rng().random_range(Duration::ZERO..=settings.compare_within),
        };
        ServedDatasets {
            sender: DatasetSender::new(peer),
            read_job: None,
            comparisons: Comparisons::default(),
            queued_jobs: VecDeque::new(),
            comparison_job: None,
            repair_frames: VecDeque::new(),
            compare_at: Instant::now() + wait,
            clock,
            has_begun_comparing: false,
            generation,
        }
    }

    /// The next event that does not come from the peer.
    pub(super) async fn next(&mut self) -> Result<DatasetEvent, DbErr> {
        tokio::select! {
            biased;
            event = job_result(&mut self.read_job) => event,
            event = job_result(&mut self.comparison_job) => event,
            () = tokio::time::sleep_until(self.compare_at), if self.sender.has_subscriptions() => {
                Ok(DatasetEvent::ComparisonDue)
            }
        }
    }

    fn compare_all(&mut self) {
        self.has_begun_comparing = true;
        self.compare_at = Instant::now() + time_until_night(&self.clock);
        for dataset in self.sender.subscriptions() {
            self.comparisons.schedule(dataset);
        }
    }

    pub(super) fn start_jobs(
        &mut self,
        connection: &mut Connection,
        source: &Arc<TableDatasets>,
    ) -> Result<(), DownlinkError> {
        while connection.has_room()
            && let Some(anew) = self.repair_frames.pop_front()
        {
            connection.send(&Frame::Anew(anew))?;
        }

        if self.read_job.is_none()
            && connection.has_room()
            && let Some(request) = self.sender.next()
        {
            self.sender.begin_read(request.dataset);
            let source = source.clone();
            let read = async move {
                // One row more than a chunk takes tells whether the chunk is the last.
                let limit = rows_max(request.dataset, request.bytes) as u64 + 1;
                let rows = source.changes(request.dataset, request.after, limit).await?;
                Ok(DatasetEvent::Read(request, rows))
            };
            self.read_job = Some(read.boxed_local());
        }

        if self.comparison_job.is_none() {
            self.comparison_job = self.next_comparison_job(source);
        }
        Ok(())
    }

    fn next_comparison_job(&mut self, source: &Arc<TableDatasets>) -> Option<DatabaseJob<DatasetEvent>> {
        if let Some(job) = self.queued_jobs.pop_front() {
            return Some(job);
        }
        let dataset = self.comparisons.next(|dataset| self.sender.synced_version(dataset))?;
        let source = source.clone();
        Some(async move { Ok(DatasetEvent::Sums(dataset, source.digest(dataset).await?)) }.boxed_local())
    }
}

impl DownlinkSession<'_> {
    /// Handle new dataset versions, or a new generation (rows changed without a new version).
    pub(super) fn on_heads(&mut self, heads: &DatasetHeads) -> Result<(), DownlinkError> {
        let served = &mut self.served;
        if served.generation != heads.generation {
            served.generation = heads.generation;
            served.compare_all();
        }
        let ahead = served.sender.on_heads(&heads.versions)?;
        served.comparisons.on_versions_changed(|dataset| served.sender.synced_version(dataset));
        for (dataset, seen) in ahead {
            self.advance_version(dataset, seen);
        }
        Ok(())
    }

    /// Takes the versions that a store's tills have. If the store was restored together with this node, nobody else
    /// remembers them.
    pub(super) fn on_till_versions(&mut self, versions: &BTreeMap<String, u64>) {
        // The report is repeated, so it need not wait in the queue.
        if !self.served.queued_jobs.is_empty() {
            return;
        }
        let heads = self.context.heads.borrow().clone();
        for (&dataset, &head) in heads.versions.iter().filter(|(_, head)| **head > 0) {
            let seen = versions.get(dataset).copied().unwrap_or_default();
            if seen > head && seen - head <= AHEAD_MAX {
                self.advance_version(dataset, seen);
            }
        }
    }

    fn advance_version(&mut self, dataset: &'static str, seen: u64) {
        let settings = &self.context.settings;
        // A store that was restored gets the versions of the head office's datasets again from above.
        let is_own = settings.me.role == PeerRole::Hq || settings.own_datasets.contains(&dataset);
        if !is_own {
            return;
        }

        let Some(source) = self.context.source.clone() else { return };
        let job = async move {
            let before = source.advance_version(dataset, seen).await?;
            Ok(DatasetEvent::VersionAdvanced { dataset, seen, before })
        };
        self.served.queued_jobs.push_back(job.boxed_local());
    }

    pub(super) fn on_have(&mut self, have: DatasetHave) -> Result<(), DownlinkError> {
        let Some(dataset) = self.served_dataset(&have.dataset) else {
            tracing::warn!(peer = self.peer.name, dataset = have.dataset, "the peer requested an unknown dataset");
            return Ok(());
        };

        let is_new = !self.served.sender.subscriptions().any(|subscribed| subscribed == dataset);
        self.served.sender.on_have(dataset, have.kept, have.received, Instant::now())?;
        if is_new {
            if self.served.has_begun_comparing {
                self.served.comparisons.schedule(dataset);
            }
            let heads = self.context.heads.borrow().clone();
            return self.on_heads(&heads);
        }
        let served = &mut self.served;
        served.comparisons.on_versions_changed(|dataset| served.sender.synced_version(dataset));
        Ok(())
    }

    /// The peer reports the sums of its rows.
    pub(super) fn on_digest(&mut self, digest: Digest) -> Result<(), DownlinkError> {
        let Some(dataset) = self.served_dataset(&digest.dataset) else { return Ok(()) };
        let Digest { version, round, mended, keys, sums, .. } = digest;
        let outcome = self.served.comparisons.on_answer(dataset, version, round, sums);
        let text = match outcome {
            ComparisonOutcome::Nothing => return Ok(()),
            ComparisonOutcome::Search { version, round, theirs } => {
                let Some(source) = self.context.source.clone() else { return Ok(()) };
                let bytes = self.served.sender.bulk_bytes().max(REPAIR_BYTES_MIN);
                let search = async move {
                    let mismatch = find_mismatch(&source, dataset, version, &theirs, bytes).await?;
                    Ok(DatasetEvent::Searched { dataset, version, round, mismatch })
                };
                self.served.queued_jobs.push_back(search.boxed_local());
                return Ok(());
            }
            ComparisonOutcome::Same if mended == 0 => None,
            ComparisonOutcome::Same => {
                Some(format!("{mended} rows of {dataset} were not as here and have been mended: {keys}"))
            }
            ComparisonOutcome::Differs => {
                Some(format!("rows of {dataset} are not as here and cannot be mended; {mended} were: {keys}"))
            }
        };

        self.record_if_compared();
        let Some(text) = text else { return Ok(()) };
        tracing::error!(peer = self.peer.name, dataset, version, text, "the peer's copy of a dataset differed");
        self.count_repaired(u64::from(mended));
        self.record_incident(incidents::DATASET_MENDED, format!("{dataset} {version}"), text);
        Ok(())
    }

    fn record_incident(&mut self, kind: &'static str, about: String, text: String) {
        let database = self.context.database.clone();
        let peer = self.peer.clone();
        let job = async move {
            incidents::record_incident(&database, kind, &peer, &about, text).await?;
            Ok(DatasetEvent::IncidentRecorded)
        };
        self.served.queued_jobs.push_back(job.boxed_local());
    }

    fn served_dataset(&self, name: &str) -> Option<&'static str> {
        self.context.settings.datasets.iter().copied().find(|dataset| *dataset == name)
    }

    fn record_if_compared(&self) {
        if self.served.comparisons.is_done() {
            let mut sessions = self.sessions.borrow_mut();
            sessions.compared.insert(self.peer.name.clone(), self.served.generation);
            if let Some(status) = sessions.statuses.get_mut(&self.peer.name) {
                status.compared_ms = Some(Utc::now().timestamp_millis());
            }
        }
    }

    fn count_repaired(&self, rows: u64) {
        if let Some(status) = self.sessions.borrow_mut().statuses.get_mut(&self.peer.name) {
            status.mended += rows;
        }
    }

    fn send_chunk(
        &mut self,
        connection: &mut Connection,
        request: ChunkRequest,
        mut rows: Vec<DatasetRow>,
    ) -> Result<(), DownlinkError> {
        let ChunkRequest { dataset, after, bytes: bytes_max, head } = request;
        let count = fitting_rows(dataset, &rows, bytes_max);
        let more = count < rows.len();
        rows.truncate(count);

        // If no row carries the latest versions any more, an empty chunk tells the peer that it is up to date.
        let upto = rows.last().map_or(head, |last| last.version);
        if upto <= after {
            return Ok(());
        }
        self.served.sender.on_chunk_sent(dataset, upto, more, rows.iter().map(row_bytes).sum(), Instant::now());
        connection.send(&Frame::DatasetChunk(DatasetChunk { dataset: dataset.to_owned(), after, upto, more, rows }))?;
        Ok(())
    }

    pub(super) fn on_dataset_event(
        &mut self,
        connection: &mut Connection,
        event: DatasetEvent,
    ) -> Result<(), DownlinkError> {
        match event {
            DatasetEvent::ComparisonDue => self.served.compare_all(),
            DatasetEvent::Read(request, rows) => self.send_chunk(connection, request, rows)?,
            DatasetEvent::Sums(dataset, sums) => self.send_digest(connection, dataset, sums)?,
            DatasetEvent::Searched { dataset, version, round, mismatch } => {
                self.queue_repair(dataset, version, round, mismatch)
            }
            DatasetEvent::VersionAdvanced { dataset, seen, before: Some(before) } => {
                let text = format!(
                    "the {dataset} of this database end at version {before}, those of {} at {seen}: it was set back. Its rows \
                     are brought to all nodes, versions go on from {seen}",
                    self.peer.name
                );
                tracing::error!(dataset, before, seen, peer = self.peer.name, "the database is an older copy");
                self.record_incident(incidents::DATASET_WENT_BACK, format!("{dataset} {before}"), text);
                self.context.datasets_notifier.notify();
            }
            DatasetEvent::VersionAdvanced { before: None, .. } | DatasetEvent::IncidentRecorded => {}
        }
        Ok(())
    }

    fn send_digest(
        &mut self,
        connection: &mut Connection,
        dataset: &'static str,
        sums: Option<Versioned<Arc<BucketSums>>>,
    ) -> Result<(), DownlinkError> {
        let peer_version = self.served.sender.synced_version(dataset);
        let Some(Versioned { version, of: sums }) = sums.filter(|sums| Some(sums.version) == peer_version) else {
            self.served.comparisons.postpone(dataset);
            return Ok(());
        };

        let Some(round) = self.served.comparisons.begin_round(dataset, version, &sums) else { return Ok(()) };
        connection.send(&Frame::Digest(Digest {
            dataset: dataset.to_owned(),
            version,
            round,
            rows: sums.rows(),
            mended: 0,
            keys: String::new(),
            sums: vec![sums.total()],
        }))?;
        Ok(())
    }

    fn queue_repair(&mut self, dataset: &'static str, version: u64, round: u32, mismatch: Option<Mismatch>) {
        // A peer that has a later version by now would drop these rows without an answer.
        let mismatch = mismatch.filter(|_| self.served.sender.synced_version(dataset) == Some(version));
        let Some(Mismatch { sums, buckets, rows }) = mismatch else { return self.served.comparisons.postpone(dataset) };
        if rows.len() > COLLECTED_ROWS_MAX {
            tracing::error!(dataset, rows = rows.len(), "a bucket has too many rows to repair");
            return self.served.comparisons.give_up(dataset);
        }
        if !self.served.comparisons.begin_repair(dataset, version, round, &sums) {
            return;
        }

        let mut rows = rows.into_iter().peekable();
        loop {
            let mut part = Vec::new();
            let mut bytes = 0;
            while part.len() < CHUNK_ROWS_MAX
                && let Some(row) = rows.next_if(|row| part.is_empty() || bytes + row_bytes(row) <= CHUNK_BYTES_MAX)
            {
                bytes += row_bytes(&row);
                part.push(row);
            }
            let more = rows.peek().is_some();
            self.served.repair_frames.push_back(Anew {
                dataset: dataset.to_owned(),
                version,
                round,
                buckets,
                more,
                rows: part,
            });
            if !more {
                break;
            }
        }
    }
}

/// A script's clock may stand still, so the wait begins at the machine's time.
fn time_until_night(clock: &Clock) -> Duration {
    until_night(clock.local(Utc::now().timestamp_millis()).time(), &mut rand::rng())
}

/// How many rows a chunk of `bytes` may have.
fn rows_max(dataset: &str, bytes: usize) -> usize {
    let row_bytes = if dataset == ITEM_PICTURES { PICTURE_BYTES_MIN } else { ROW_BYTES_MIN };
    (bytes / row_bytes).clamp(1, CHUNK_ROWS_MAX)
}

/// Counts the leading rows that fit a chunk of `bytes_max`. The first row is taken whatever its size.
fn fitting_rows(dataset: &str, rows: &[DatasetRow], bytes_max: usize) -> usize {
    let mut count = 0;
    let mut bytes = 0;
    for row in rows.iter().take(rows_max(dataset, bytes_max)) {
        bytes += row_bytes(row);
        if bytes > bytes_max && count > 0 {
            break;
        }
        count += 1;
    }
    count
}

/// The rows of the first buckets that differ; nothing if the dataset is no longer at that version.
async fn find_mismatch(
    source: &TableDatasets,
    dataset: &'static str,
    version: u64,
    theirs: &[u128],
    bytes: usize,
) -> Result<Option<Mismatch>, DbErr> {
    let Some(Versioned { of: sums, .. }) = source.digest(dataset).await?.filter(|sums| sums.version == version) else {
        return Ok(None);
    };
    let buckets = sums.wrong(theirs, bytes);
    let rows = source.rows_of(dataset, version, buckets).await?;
    Ok(rows.map(|rows| Mismatch { sums, buckets, rows }))
}
