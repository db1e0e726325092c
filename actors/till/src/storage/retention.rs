//! Deletes a till's journal entries and receipts after their retention period.
//!
//! The head office has every receipt. What was never sent waits in the outbox, which this leaves alone.

use std::time::Duration;

use chrono::{Months, TimeDelta};
use db::database::Database;
use db::writes::Writes;
use runtime::clock::{Clock, TrustedTime};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::DbErr;

use crate::storage::store;

const PURGE_INTERVAL: Duration = Duration::from_secs(3_600);
/// The longest span that one run deletes, so that a clock that is ahead deletes little. A till that is on for ten hours
/// a day still keeps up.
const SPAN_AT_ONCE: TimeDelta = TimeDelta::hours(6);
/// Limits of one run, because selling waits for it.
const ENTRIES_AT_ONCE: i64 = 5_000;
const RECEIPTS_AT_ONCE: i64 = 500;

/// Makes a child that deletes journal entries and receipts older than `period`.
pub fn task(database: Database, clock: Clock, period: Months) -> ChildSpec<PeriodicTask> {
    let purge = async move || let_go(&database, clock.trusted(), period).await;
    PeriodicTask::spec("database/retention", PURGE_INTERVAL, PURGE_INTERVAL, purge)
}

/// Delete the oldest records that are older than `period`. The last entry and receipt always stay: numbering continues
/// from them.
pub async fn let_go(database: &Database, now: TrustedTime, period: Months) -> Result<(), DbErr> {
    let before = now.local() - period;
    let transaction = database.begin().await?;
    let Some(oldest_ms) = store::first_at_ms(&transaction).await? else { return Ok(()) };
    let before_ms = before.timestamp_millis().min(oldest_ms.saturating_add(SPAN_AT_ONCE.num_milliseconds()));
    let Some(last) = store::last_expired_entry(&transaction, before_ms, ENTRIES_AT_ONCE).await? else { return Ok(()) };

    let mut writes = Writes::new(&transaction);
    store::begin_journal_after(&mut writes, last).await?;
    store::delete_expired_receipts(&mut writes, before_ms, RECEIPTS_AT_ONCE).await?;
    writes.flush().await?;
    transaction.commit().await
}
