//! Posts the receipts of one process's partitions in the background.
//!
//! The process takes those receipts in itself, so it knows where to look. For the rest, such as imported receipts, it
//! sweeps a few stores at a time, and all of them when its partitions change.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use db::Executor;
use db::lease::FenceError;
use db::partitions::PartitionShare;
use futures_util::{StreamExt, stream};
use link::apply::DocumentHook;
use sea_orm::{DbBackend, DbErr};
use tokio::sync::{Mutex, watch};
use tokio::time::{Duration, Instant, sleep, timeout_at};

use super::{PostingStatus, cursors};
use crate::Stock;

/// Callers of [`SalesFollower::follow`] pause this long, so that it does not spin on a receipt that is not committed.
pub const ROUND_PAUSE: Duration = Duration::from_millis(20);
/// Receipts that do not fill a round, and costs that cross stores, also wait this long at most.
const ROUND_INTERVAL: Duration = Duration::from_secs(2);
/// This many steps of a process run at once on PostgreSQL, each on its own connection.
const CONCURRENT_STEPS: usize = 4;

pub struct SalesFollower {
    stock: Stock,
    partitions: watch::Receiver<PartitionShare>,
    schedule: Mutex<RoundSchedule>,
}

struct RoundSchedule {
    last_round: Instant,
    next_round: Instant,
    /// All stores of these partitions were swept once.
    swept_share: PartitionShare,
    last_swept_store: String,
}

impl SalesFollower {
    /// A [`Stock`] and its clones must have only one follower.
    pub fn new(stock: Stock, partitions: watch::Receiver<PartitionShare>) -> SalesFollower {
        let now = Instant::now();
        let schedule = RoundSchedule {
            last_round: now,
            next_round: now,
            swept_share: PartitionShare::default(),
            last_swept_store: String::new(),
        };
        SalesFollower { stock, partitions, schedule: Mutex::new(schedule) }
    }

    /// By this hook the follower learns of the receipts that are applied, and can hold them back.
    pub fn hook(&self) -> Arc<dyn DocumentHook> {
        self.stock.backlog.clone()
    }

    pub fn status(&self) -> PostingStatus {
        self.stock.backlog.status()
    }

    /// Waits until a round is due, for at most two seconds, and posts it. What a round has left over is posted at once.
    /// A step that fails does not stop the others, and its stores are tried again.
    pub async fn follow(&self) -> Result<(), DbErr> {
        let backlog = &self.stock.backlog;
        let mut schedule = self.schedule.lock().await;
        let filled = backlog.filled.notified();
        let has_left_over = backlog.lock().has_left_over(Instant::now(), schedule.last_round);
        if !has_left_over && !backlog.lock().fills_round() {
            timeout_at(schedule.next_round, filled).await.ok();
        }

        let share = self.partitions.borrow().clone();
        let is_new_round = Instant::now() >= schedule.next_round || backlog.lock().fills_round();
        if is_new_round {
            schedule.next_round = Instant::now() + ROUND_INTERVAL;
            self.sweep(&share, &mut schedule).await?;
            schedule.last_round = Instant::now();
        }
        let steps = backlog.lock().plan_round(&share, Instant::now(), schedule.last_round);
        let posted = self.post_round(&share, &steps).await;
        if is_new_round && !backlog.is_unused.load(Ordering::Relaxed) {
            self.stock.settle_costs().await?;
            self.stock.hand_over_rests().await?;
        }
        posted
    }

    async fn sweep(&self, share: &PartitionShare, schedule: &mut RoundSchedule) -> Result<(), DbErr> {
        let stock = &self.stock;
        stock.list_places().await?;
        let is_unused = cursors::kept_stores_after(&stock.database.reader, "", 1).await?.is_empty();
        stock.backlog.is_unused.store(is_unused, Ordering::Relaxed);
        if is_unused {
            schedule.swept_share = PartitionShare::default();
            return Ok(());
        }

        let waiting = if schedule.swept_share == *share {
            // A store that waits already has its cursors read by its step.
            let is_wanted = |store: &str| share.has(store) && !stock.backlog.lock().has_arrivals(store);
            let swept = stock.sweep(&schedule.last_swept_store, is_wanted).await?;
            schedule.last_swept_store = swept.last_store.unwrap_or_default();
            swept.waiting
        } else {
            stock.sweep_all(share).await?
        };
        schedule.swept_share = share.clone();
        stock.backlog.lock().add_swept(waiting, Instant::now());
        Ok(())
    }

    async fn post_round(&self, share: &PartitionShare, steps: &[Vec<String>]) -> Result<(), DbErr> {
        if steps.is_empty() {
            return Ok(());
        }
        // It is done here, so that no visitor waits for it after a large import.
        if let Err(error) = self.stock.index_catalogue().await {
            self.stock.backlog.lock().advanced_at = None;
            sleep(ROUND_INTERVAL).await;
            return Err(error);
        }

        let at_once = if self.stock.database.writer.backend() == DbBackend::Postgres { CONCURRENT_STEPS } else { 1 };
        let posting = stream::iter(steps).map(|stores| self.post_step(share, stores));
        let results: Vec<_> = posting.buffer_unordered(at_once).collect().await;
        results.into_iter().collect()
    }

    async fn post_step(&self, share: &PartitionShare, stores: &[String]) -> Result<(), DbErr> {
        let began = Instant::now();
        let result = self.stock.post_step(share, stores).await;
        let mut backlog = self.stock.backlog.lock();
        match &result {
            Ok(progress) => {
                backlog.advanced_at = Some(Instant::now());
                for store in stores {
                    backlog.record_step(store, progress.get(store), began);
                }
            }
            Err(_) => backlog.record_failure(stores, Instant::now()),
        }
        self.stock.backlog.drained.notify_waiters();

        match result {
            Err(FenceError::Database(error)) => Err(error),
            // The next owner of a lost partition sweeps it.
            Ok(_) | Err(FenceError::Fenced(_)) => Ok(()),
        }
    }
}
