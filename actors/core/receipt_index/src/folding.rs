//! Decides which days to fold: those with digests, and those whose receipts have to be read.
//!
//! Any number of processes may do this at once, and may be killed at any point.

mod step;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::time::Duration;

use chrono::NaiveDate;
use db::database::{Database, snapshot};
use db::partitions::PartitionShare;
use db::{Executor, QueryExt};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DbErr, FromQueryResult};
use tokio::sync::watch;
use tokio::time::Instant;
use trade::sales::{ClosedCount, closed_counts};

pub use step::{FoldOutcome, fold_day};

/// A head office looks for digests this often.
pub const OFFICE_INTERVAL: Duration = Duration::from_secs(1);
/// One store needs longer than this to make a fold worthwhile.
pub const STORE_INTERVAL: Duration = Duration::from_secs(60);
const AUDIT_INTERVAL: Duration = Duration::from_secs(3_600);
/// Digests wait until there are this many receipts or rows. Fewer are quick to read, and would be merged more often.
const RECEIPTS_ENOUGH: i64 = 4_000;
const ROWS_ENOUGH: i64 = 500;
/// A process that stands by lets so many times as much wait.
const STANDBY_PATIENCE: i64 = 3;
/// A step reads this many receipts of an unread day.
const READ_AT_ONCE: u64 = 4_000;
/// Leaves time to new receipts between steps.
const PAUSE: Duration = Duration::from_millis(50);

/// The task folds in the process that owns the first of the `partitions`, and in one that owns none. Other processes
/// step in only if digests pile up or a day is unread, because two folds at once waste the work of one.
pub fn task(
    database: Database,
    interval: Duration,
    partitions: watch::Receiver<PartitionShare>,
) -> ChildSpec<PeriodicTask> {
    let next_audit = Cell::new(Instant::now());
    PeriodicTask::spec("trade/receipt-index", interval, interval, async move || {
        if next_audit.get() <= Instant::now() {
            next_audit.set(Instant::now() + AUDIT_INTERVAL);
            audit(&database).await?;
        }
        let share = partitions.borrow().clone();
        let patience = if share.is_empty() || share.has_number(0) { 1 } else { STANDBY_PATIENCE };
        fold_waiting(&database, patience).await
    })
}

#[derive(FromQueryResult)]
struct WaitingDigests {
    business_day: NaiveDate,
    row_count: i64,
    receipts: i64,
}

async fn days_to_fold(db: &dyn Executor, patience: i64) -> Result<Vec<NaiveDate>, DbErr> {
    let select = "SELECT business_day, COUNT(*) AS row_count, CAST(SUM(receipts) AS BIGINT) AS receipts \
                  FROM receipt_digest GROUP BY business_day";
    let days: Vec<WaitingDigests> = db::sql(select, []).fetch_rows(db).await?;
    let rows: i64 = days.iter().map(|day| day.row_count).sum();
    let receipts: i64 = days.iter().map(|day| day.receipts).sum();
    if rows < patience * ROWS_ENOUGH && receipts < patience * RECEIPTS_ENOUGH {
        return Ok(Vec::new());
    }
    Ok(days.into_iter().map(|day| day.business_day).collect())
}

/// Works until few digests wait and no day is unread, or until another process is found to do so.
pub async fn catch_up(database: &Database) -> Result<(), DbErr> {
    fold_waiting(database, 1).await
}

async fn fold_waiting(database: &Database, patience: i64) -> Result<(), DbErr> {
    let newest_unread = "SELECT MAX(business_day) FROM receipt_index_day WHERE unread_before_ms IS NOT NULL";
    loop {
        let unread: Option<NaiveDate> = db::sql(newest_unread, []).fetch_value(&database.reader).await?;
        let mut has_more = unread.is_some();
        for day in days_to_fold(&database.reader, patience).await?.into_iter().chain(unread) {
            match fold_day(database, day, READ_AT_ONCE).await? {
                FoldOutcome::Done => {}
                FoldOutcome::MoreLeft => has_more = true,
                FoldOutcome::Overtaken => return Ok(()),
            }
        }
        if !has_more {
            return Ok(());
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// Marks as unread the days whose count differs from the ledger's, as after a month has come back from an archive.
/// Reading does not bring back deleted receipts, so a day is marked only once for each count.
pub async fn audit(database: &Database) -> Result<(), DbErr> {
    let select = "SELECT business_day, CAST(SUM(closed) AS BIGINT) AS closed FROM (SELECT business_day, closed FROM \
                  receipt_segment UNION ALL SELECT business_day, closed FROM receipt_digest) sizes GROUP BY business_day";
    let snapshot = snapshot(&database.reader).await?;
    let indexed: Vec<ClosedCount> = db::sql(select, []).fetch_rows(&snapshot).await?;
    let counted = closed_counts(&snapshot, None).await?;
    snapshot.commit().await?;

    let indexed = BTreeMap::from_iter(indexed.into_iter().map(|count| (count.business_day, count.closed)));
    let mark = "INSERT INTO receipt_index_day AS d (business_day, version, unread_before_ms, audited) VALUES ($1, 1, $2, $3) \
                ON CONFLICT (business_day) DO UPDATE SET version = d.version + 1, unread_before_ms = $2, audited = $3 \
                WHERE d.unread_before_ms IS NULL AND COALESCE(d.audited, -1) <> $3";
    for ClosedCount { business_day: day, closed } in counted {
        if indexed.get(&day) != Some(&closed) && trade::search::last_day(&database.reader, day..=day).await?.is_some() {
            db::sql(mark, [day.into(), i64::MAX.into(), closed.into()]).execute(&database.writer).await?;
        }
    }
    Ok(())
}

/// Has one day's segments made again, because receipts have moved to it or from it.
pub async fn read_again(db: &dyn Executor, day: NaiveDate) -> Result<(), DbErr> {
    let mark = "INSERT INTO receipt_index_day AS d (business_day, version, unread_before_ms) VALUES ($1, 1, $2) \
                ON CONFLICT (business_day) DO UPDATE SET version = d.version + 1, unread_before_ms = $2";
    db::sql(mark, [day.into(), i64::MAX.into()]).execute(db).await.map(drop)
}

/// Has all segments made again from the receipts, in the background.
pub async fn start_over(db: &dyn Executor) -> Result<(), DbErr> {
    let mark = "UPDATE receipt_index_day SET version = version + 1, unread_before_ms = $1";
    db::sql(mark, [i64::MAX.into()]).execute(db).await.map(drop)
}
