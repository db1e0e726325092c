//! What one process knows to be waiting, and which stores it posts next.
//!
//! All of it is a hint. The cursors decide what is posted, and a sweep finds whatever is missing here.

use std::collections::BTreeMap;

use db::partitions::PartitionShare;
use link::incoming::IncomingDocument;
use tokio::time::{Duration, Instant};

use super::{PostingProgress, ROUND_RECEIPTS, RememberedReceipts, STEP_RECEIPTS, WaitingStore, cursors, into_steps};

/// Beyond this many arrivals only their stores are remembered.
const ARRIVALS_MAX: usize = 100_000;
/// Only so many arrivals keep their documents, and only documents of up to this size.
const REMEMBERED_MAX: usize = 6_000;
const REMEMBERED_BODY_BYTES_MAX: usize = 16 << 10;
/// An arrival that cannot be found after this long was rolled back.
const COMMIT_TIMEOUT: Duration = Duration::from_secs(10);
/// A round takes this many receipts of stores without arrivals, so that an old backlog does not delay today's sales.
const ROUND_OLD_RECEIPTS: usize = 4 * STEP_RECEIPTS;
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The stores of a failed step are tried in this many steps, until the one that causes it is alone.
const RETRY_PARTS: usize = 8;

/// A receipt that this process has applied, in a transaction that may not be committed yet.
#[derive(Debug)]
pub(super) struct ArrivedReceipt {
    pub(super) at: Instant,
    pub(super) till: i64,
    pub(super) sequence: i64,
    pub(super) document: Option<IncomingDocument>,
}

#[derive(Debug)]
struct StoreBacklog {
    since: Instant,
    /// The oldest is first.
    arrivals: Vec<ArrivedReceipt>,
    /// The cursors last showed this many receipts to be waiting.
    found: usize,
    /// The store is not tried before then.
    due: Instant,
    /// After a failure the store counts as this many receipts of a step.
    retry_size: Option<usize>,
}

impl StoreBacklog {
    fn is_due(&self, now: Instant, round_start: Instant) -> bool {
        self.since <= round_start && self.due <= now
    }

    fn waiting(&self) -> usize {
        self.found.max(self.arrivals.len())
    }

    fn size_in_step(&self) -> usize {
        self.waiting().clamp(self.retry_size.unwrap_or(1), STEP_RECEIPTS)
    }
}

/// Says how far a process is behind with its partitions.
#[derive(Clone, Copy, Debug)]
pub struct PostingStatus {
    /// The oldest receipt has waited this long since the process learned of it.
    pub lag: Duration,
    pub waiting: usize,
    /// This many receipts were posted since the start of the process.
    pub posted: usize,
}

#[derive(Debug, Default)]
pub(super) struct PostingBacklog {
    stores: BTreeMap<String, StoreBacklog>,
    arrivals: usize,
    posted: usize,
    /// A round last began, or a step was last committed, at this moment.
    pub(super) advanced_at: Option<Instant>,
}

impl PostingBacklog {
    fn store_mut(&mut self, store: String, now: Instant) -> &mut StoreBacklog {
        let empty = StoreBacklog { since: now, arrivals: Vec::new(), found: 0, due: now, retry_size: None };
        self.stores.entry(store).or_insert(empty)
    }

    /// Counts the arrivals that wait, but for those of stores that fail.
    pub(super) fn arrivals(&self) -> usize {
        self.arrivals
    }

    pub(super) fn add_arrival(&mut self, store: &str, mut arrival: ArrivedReceipt) {
        arrival.document.take_if(|it| self.arrivals >= REMEMBERED_MAX || it.body.len() > REMEMBERED_BODY_BYTES_MAX);
        let is_full = self.arrivals >= ARRIVALS_MAX;
        let backlog = self.store_mut(store.to_owned(), arrival.at);
        if is_full || backlog.retry_size.is_some() {
            backlog.found = backlog.waiting().saturating_add(1);
        } else {
            backlog.arrivals.push(arrival);
            self.arrivals += 1;
        }
    }

    pub(super) fn remembered(&self, stores: &[&str], now: Instant) -> RememberedReceipts {
        let mut remembered = RememberedReceipts::default();
        for arrival in stores.iter().filter_map(|store| self.stores.get(*store)).flat_map(|store| &store.arrivals) {
            if let Some(document) = arrival.document.as_ref().filter(|_| now < arrival.at + COMMIT_TIMEOUT) {
                remembered.add(arrival.sequence, document);
            }
        }
        remembered
    }

    pub(super) fn has_arrivals(&self, store: &str) -> bool {
        self.stores.get(store).is_some_and(|backlog| !backlog.arrivals.is_empty())
    }

    pub(super) fn add_swept(&mut self, stores: Vec<WaitingStore>, now: Instant) {
        for WaitingStore { store, receipts } in stores {
            self.store_mut(store, now).found = receipts;
        }
    }

    pub(super) fn fills_round(&self) -> bool {
        self.arrivals >= ROUND_RECEIPTS
    }

    /// Tells whether the last round has left something over that can be tried now.
    pub(super) fn has_left_over(&self, now: Instant, last_round: Instant) -> bool {
        self.stores.values().any(|backlog| backlog.is_due(now, last_round))
    }

    /// Forgets the stores of other processes, and divides the next of its own into steps. It leaves out those that
    /// have waited only since after `round_start`.
    pub(super) fn plan_round(
        &mut self,
        share: &PartitionShare,
        now: Instant,
        round_start: Instant,
    ) -> Vec<Vec<String>> {
        self.stores.retain(|store, _| share.has(store));
        self.arrivals = self.stores.values().map(|backlog| backlog.arrivals.len()).sum();
        self.advanced_at = Some(now);

        let mut due = Vec::from_iter(self.stores.iter().filter(|(_, backlog)| backlog.is_due(now, round_start)));
        due.sort_by_key(|(_, backlog)| backlog.due);
        let mut old_receipts = 0;
        let mut chosen = Vec::new();
        for (store, backlog) in due {
            let receipts = backlog.size_in_step();
            if backlog.arrivals.is_empty() {
                old_receipts += receipts;
                if old_receipts > ROUND_OLD_RECEIPTS {
                    continue;
                }
            }
            chosen.push(WaitingStore { store: store.clone(), receipts });
        }
        into_steps(chosen)
    }

    /// Takes in the result of a step that `began` then. A store that keeps no stock has no `progress`.
    pub(super) fn record_step(&mut self, store: &str, progress: Option<&PostingProgress>, began: Instant) {
        let Some(mut backlog) = self.stores.remove(store) else { return };
        self.arrivals -= backlog.arrivals.len();
        let Some(progress) = progress else { return };
        self.posted += progress.posted;

        let found = cursors::count_waiting(&progress.tills);
        backlog.arrivals.retain(|arrival| {
            let is_posted =
                progress.tills.iter().any(|till| till.number() == arrival.till && till.has_seen(arrival.sequence));
            let is_rolled_back = found.is_none() && arrival.at + COMMIT_TIMEOUT < began;
            !is_posted && !is_rolled_back
        });
        if found.is_none() && backlog.arrivals.is_empty() {
            return;
        }

        let found = found.unwrap_or(0);
        let oldest = backlog.arrivals.first().filter(|_| found <= backlog.arrivals.len());
        let since = oldest.map_or(backlog.since, |arrival| arrival.at);
        self.arrivals += backlog.arrivals.len();
        self.stores.insert(store.to_owned(), StoreBacklog { since, found, due: began, retry_size: None, ..backlog });
    }

    pub(super) fn record_failure(&mut self, stores: &[String], now: Instant) {
        let retry_size = STEP_RECEIPTS / stores.len().div_ceil(RETRY_PARTS).max(1);
        for store in stores {
            let Some(backlog) = self.stores.get_mut(store) else { continue };
            backlog.found = backlog.waiting();
            backlog.due = now + RETRY_DELAY;
            backlog.retry_size = Some(retry_size);
            self.arrivals -= backlog.arrivals.len();
            backlog.arrivals.clear();
        }
    }

    pub(super) fn status(&self, now: Instant) -> PostingStatus {
        PostingStatus {
            lag: self.stores.values().map(|backlog| now - backlog.since).max().unwrap_or_default(),
            waiting: self.stores.values().map(StoreBacklog::waiting).fold(0, usize::saturating_add),
            posted: self.posted,
        }
    }
}
