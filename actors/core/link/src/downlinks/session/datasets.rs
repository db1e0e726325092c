//! The dataset side of a session: sends chunks at the connection's pace, runs comparisons and sends repairs.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use chrono::Utc;
use futures_util::FutureExt;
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
const ROW_BYTES_LEAST: usize = 64;

/// The minimum size budget for resending mismatched buckets, even before the connection's speed is known.
const MEND_BYTES_MIN: usize = 16 * 1024;

/// A session's state for the datasets it serves.
pub(super) struct ServedDatasets {
    pub(super) sender: DatasetSender,
    reading: Option<DatabaseJob<DatasetEvent>>,
    comparing: Comparisons,
    /// Queued database jobs, run one at a time.
    to_do: VecDeque<DatabaseJob<DatasetEvent>>,
    looking: Option<DatabaseJob<DatasetEvent>>,
    /// Rows of mismatched buckets, waiting for room in the send queue.
    anew: VecDeque<Anew>,
    compare_at: Instant,
    /// That of the peer's store, whose night it is to be.
    clock: Clock,
    /// A comparison has started, so datasets requested later are compared too.
    begun: bool,
    generation: u64,
}

/// An event from [`ServedDatasets::next`].
pub(super) enum DatasetEvent {
    /// The rows that were read for this chunk.
    Read(ChunkRequest, Vec<DatasetRow>),
    Sums(&'static str, Option<Versioned<Arc<BucketSums>>>),
    Wrong {
        dataset: &'static str,
        version: u64,
        round: u32,
        found: Option<Mismatch>,
    },
    CountedOn {
        dataset: &'static str,
        seen: u64,
        before: Option<u64>,
    },
    Noted,
    /// It is time to compare.
    Night,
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
            Some(compared) if compared == generation => tonight(&clock),
            Some(_) => Duration::ZERO,
            // It may have been away while the rows here were repaired or restored.
            None if generation > 0 => Duration::ZERO,
            None => rand::rng().random_range(Duration::ZERO..=settings.compare_within),
        };
        ServedDatasets {
            sender: DatasetSender::new(peer),
            reading: None,
            comparing: Comparisons::default(),
            to_do: VecDeque::new(),
            looking: None,
            anew: VecDeque::new(),
            compare_at: Instant::now() + wait,
            clock,
            begun: false,
            generation,
        }
    }

    /// The next event that does not come from the peer.
    pub(super) async fn next(&mut self) -> Result<DatasetEvent, DbErr> {
        tokio::select! {
            biased;
            read = job_result(&mut self.reading) => read,
            seen = job_result(&mut self.looking) => seen,
            () = tokio::time::sleep_until(self.compare_at), if self.sender.has_subscriptions() => Ok(DatasetEvent::Night),
        }
    }

    fn compare_all(&mut self) {
        self.begun = true;
        self.compare_at = Instant::now() + tonight(&self.clock);
        for dataset in self.sender.subscriptions() {
            self.comparing.due(dataset);
        }
    }

    pub(super) fn start_jobs(
        &mut self,
        connection: &mut Connection,
        source: &Arc<TableDatasets>,
    ) -> Result<(), DownlinkError> {
        while connection.has_room()
            && let Some(anew) = self.anew.pop_front()
        {
            connection.send(&Frame::Anew(anew))?;
        }
        if self.reading.is_none()
            && connection.has_room()
            && let Some(wanted) = self.sender.next()
        {
            self.sender.begin_read(wanted.dataset);
            let source = source.clone();
            let read = async move {
                // One row more than a chunk takes tells whether the chunk is the last.
                let limit = rows_max(wanted.bytes) as u64 + 1;
                let rows = source.changes(wanted.dataset, wanted.after, limit).await?;
                Ok(DatasetEvent::Read(wanted, rows))
            };
            self.reading = Some(read.boxed_local());
        }
        if self.looking.is_none() {
            self.looking = self.to_do.pop_front().or_else(|| {
                let dataset = self.comparing.next(|dataset| self.sender.synced_version(dataset))?;
                let source = source.clone();
                Some(async move { Ok(DatasetEvent::Sums(dataset, source.digest(dataset).await?)) }.boxed_local())
            });
        }
        Ok(())
    }
}

impl DownlinkSession<'_> {
    /// Handle new dataset versions, or a new generation (rows changed without a new version).
    pub(super) fn heads(&mut self, heads: &DatasetHeads) -> Result<(), DownlinkError> {
        let served = &mut self.served;
        if served.generation != heads.generation {
            served.generation = heads.generation;
            served.compare_all();
        }
        let ahead = served.sender.on_heads(&heads.versions)?;
        served.comparing.again(|dataset| served.sender.synced_version(dataset));
        for (dataset, seen) in ahead {
            self.count_on(dataset, seen);
        }
        Ok(())
    }

    /// Takes the versions that a store's tills have. If the store was restored together with this node, nobody else
    /// remembers them.
    pub(super) fn on_till_versions(&mut self, versions: &BTreeMap<String, u64>) {
        // The report is repeated, so it need not wait in the queue.
        if !self.served.to_do.is_empty() {
            return;
        }
        let heads = self.context.heads.borrow().clone();
        for (&dataset, &head) in heads.versions.iter().filter(|(_, head)| **head > 0) {
            let seen = versions.get(dataset).copied().unwrap_or_default();
            if seen > head && seen - head <= AHEAD_MAX {
                self.count_on(dataset, seen);
            }
        }
    }

    fn count_on(&mut self, dataset: &'static str, seen: u64) {
        let settings = &self.context.settings;
        // A store that was restored gets the versions of the head office's datasets again from above.
        let is_own = settings.me.role == PeerRole::Hq || settings.own_datasets.contains(&dataset);
        let Some(source) = self.context.source.clone().filter(|_| is_own) else { return };
        let counting = async move {
            let before = source.count_on(dataset, seen).await?;
            Ok(DatasetEvent::CountedOn { dataset, seen, before })
        };
        self.served.to_do.push_back(counting.boxed_local());
    }

    pub(super) fn have(&mut self, have: DatasetHave) -> Result<(), DownlinkError> {
        let Some(dataset) = self.known(&have.dataset) else {
            tracing::warn!(peer = self.peer.name, dataset = have.dataset, "the peer requested an unknown dataset");
            return Ok(());
        };
        let is_new = !self.served.sender.subscriptions().any(|asked| asked == dataset);
        self.served.sender.on_have(dataset, have.kept, have.received, Instant::now())?;
        if is_new {
            if self.served.begun {
                self.served.comparing.due(dataset);
            }
            let heads = self.context.heads.borrow().clone();
            return self.heads(&heads);
        }
        let served = &mut self.served;
        served.comparing.again(|dataset| served.sender.synced_version(dataset));
        Ok(())
    }

    /// The peer reports the sums of its rows.
    pub(super) fn digest(&mut self, digest: Digest) -> Result<(), DownlinkError> {
        let Some(dataset) = self.known(&digest.dataset) else { return Ok(()) };
        let Digest { version, round, mended, keys, sums, .. } = digest;
        let outcome = self.served.comparing.answered(dataset, version, round, sums);
        let text = match outcome {
            ComparisonOutcome::Nothing => return Ok(()),
            ComparisonOutcome::Search { version, round, theirs } => {
                let Some(source) = self.context.source.clone() else { return Ok(()) };
                let bytes = self.served.sender.bulk_bytes().max(MEND_BYTES_MIN);
                let search = async move {
                    let found = search(&source, dataset, version, &theirs, bytes).await?;
                    Ok(DatasetEvent::Wrong { dataset, version, round, found })
                };
                self.served.to_do.push_back(search.boxed_local());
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
        self.compared();
        let Some(text) = text else { return Ok(()) };
        tracing::error!(peer = self.peer.name, dataset, version, text, "the peer's copy of a dataset differed");
        self.show_mended(u64::from(mended));
        self.note(incidents::DATASET_MENDED, format!("{dataset} {version}"), text);
        Ok(())
    }

    fn note(&mut self, kind: &'static str, about: String, text: String) {
        let database = self.context.database.clone();
        let peer = self.peer.clone();
        let note = async move {
            incidents::note(&database, kind, &peer, &about, text).await?;
            Ok(DatasetEvent::Noted)
        };
        self.served.to_do.push_back(note.boxed_local());
    }

    fn known(&self, name: &str) -> Option<&'static str> {
        self.context.settings.datasets.iter().copied().find(|dataset| *dataset == name)
    }

    fn compared(&self) {
        if self.served.comparing.is_done() {
            let mut sessions = self.sessions.borrow_mut();
            sessions.compared.insert(self.peer.name.clone(), self.served.generation);
            if let Some(status) = sessions.seen.get_mut(&self.peer.name) {
                status.compared_ms = Some(Utc::now().timestamp_millis());
            }
        }
    }

    fn show_mended(&self, rows: u64) {
        if let Some(status) = self.sessions.borrow_mut().seen.get_mut(&self.peer.name) {
            status.mended += rows;
        }
    }

    fn give(
        &mut self,
        connection: &mut Connection,
        wanted: ChunkRequest,
        mut rows: Vec<DatasetRow>,
    ) -> Result<(), DownlinkError> {
        let ChunkRequest { dataset, after, bytes: bytes_max, head } = wanted;
        let read = rows.len();
        let mut bytes = 0;
        let fitting = rows.iter().take(rows_max(bytes_max)).take_while(|row| {
            bytes += row_bytes(row);
            bytes <= bytes_max
        });
        let count = fitting.count().max(1).min(read);
        rows.truncate(count);
        // If no row carries the latest versions any more, an empty chunk tells the peer that it is up to date.
        let upto = rows.last().map_or(head, |last| last.version);
        let more = count < read;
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
        happened: DatasetEvent,
    ) -> Result<(), DownlinkError> {
        match happened {
            DatasetEvent::Night => self.served.compare_all(),
            DatasetEvent::Read(wanted, rows) => self.give(connection, wanted, rows)?,
            DatasetEvent::Sums(dataset, sums) => {
                let level = self.served.sender.synced_version(dataset);
                let Some(Versioned { version, of: sums }) = sums.filter(|sums| Some(sums.version) == level) else {
                    self.served.comparing.moved(dataset);
                    return Ok(());
                };
                let Some(round) = self.served.comparing.ask(dataset, version, &sums) else { return Ok(()) };
                connection.send(&Frame::Digest(Digest {
                    dataset: dataset.to_owned(),
                    version,
                    round,
                    rows: sums.rows(),
                    mended: 0,
                    keys: String::new(),
                    sums: vec![sums.total()],
                }))?;
            }
            DatasetEvent::Wrong { dataset, version, round, found } => self.found(dataset, version, round, found),
            DatasetEvent::CountedOn { dataset, seen, before: Some(before) } => {
                let text = format!(
                    "the {dataset} of this database end at version {before}, those of {} at {seen}: it was set back. Its rows \
                     are brought to all nodes, versions go on from {seen}",
                    self.peer.name
                );
                tracing::error!(dataset, before, seen, peer = self.peer.name, "the database is an older copy");
                self.note(incidents::DATASET_WENT_BACK, format!("{dataset} {before}"), text);
                self.context.datasets_bell.notify();
            }
            DatasetEvent::CountedOn { before: None, .. } | DatasetEvent::Noted => {}
        }
        Ok(())
    }

    fn found(&mut self, dataset: &'static str, version: u64, round: u32, found: Option<Mismatch>) {
        // A peer that has a later version by now would drop these rows without an answer.
        let found = found.filter(|_| self.served.sender.synced_version(dataset) == Some(version));
        let Some(Mismatch { sums, buckets, rows }) = found else { return self.served.comparing.moved(dataset) };
        if rows.len() > COLLECTED_ROWS_MAX {
            tracing::error!(dataset, rows = rows.len(), "a bucket has too many rows to repair");
            return self.served.comparing.give_up(dataset);
        }
        if !self.served.comparing.gives(dataset, version, round, &sums) {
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
            self.served.anew.push_back(Anew { dataset: dataset.to_owned(), version, round, buckets, more, rows: part });
            if !more {
                break;
            }
        }
    }
}

/// A script's clock may stand still, so the wait begins at the machine's time.
fn tonight(clock: &Clock) -> Duration {
    until_night(clock.local(Utc::now().timestamp_millis()).time(), &mut rand::rng())
}

/// How many rows a chunk of `bytes` may have.
fn rows_max(bytes: usize) -> usize {
    (bytes / ROW_BYTES_LEAST).clamp(1, CHUNK_ROWS_MAX)
}

/// The rows of the first buckets that differ; nothing if the dataset is no longer at that version.
async fn search(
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
