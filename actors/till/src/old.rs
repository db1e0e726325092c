//! Deletes a till's journal entries and receipts after their retention period.
//!
//! The head office has every receipt. What was never sent waits in the outbox, which this leaves alone.

use std::time::Duration;

use chrono::{DateTime, Months, TimeDelta, Utc};
use db::database::Database;
use db::writes::Writes;
use runtime::clock::Clock;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{ConnectionTrait, DbErr};

use crate::store::{self, statement};

const PURGE_INTERVAL: Duration = Duration::from_secs(3_600);
/// The longest span that one run deletes, so that a clock that is ahead deletes little. A till that is on for ten hours
/// a day still keeps up.
const SPAN_AT_ONCE: TimeDelta = TimeDelta::hours(6);
/// Limits of one run, because selling waits for it.
const ENTRIES_AT_ONCE: i64 = 5_000;
const RECEIPTS_AT_ONCE: i64 = 500;

/// A child that deletes journal entries and receipts older than `kept`.
pub fn retention(database: Database, clock: Clock, kept: Months) -> ChildSpec<PeriodicTask> {
    let purge = async move || let_go(&database, clock.now().to_utc() - kept).await;
    PeriodicTask::spec("database/retention", PURGE_INTERVAL, PURGE_INTERVAL, purge)
}

/// Delete the oldest records before `before`. The last entry and receipt always stay: numbering continues from them.
pub async fn let_go(database: &Database, before: DateTime<Utc>) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let oldest = statement("SELECT at_ms FROM journal ORDER BY seq LIMIT 1", []);
    let oldest = transaction.query_one_raw(oldest).await?;
    let Some(oldest_ms) = oldest.map(|row| row.try_get::<i64>("", "at_ms")).transpose()? else {
        return Ok(());
    };
    let before_ms = before.timestamp_millis().min(oldest_ms.saturating_add(SPAN_AT_ONCE.num_milliseconds()));
    let needed = store::receipt_from(&transaction).await?.and_then(|from| i64::try_from(from).ok());
    let last = statement(
        "SELECT seq, hash FROM (SELECT seq, hash, at_ms FROM journal ORDER BY seq LIMIT $1) \
         WHERE at_ms < $2 AND seq < $3 AND seq < (SELECT MAX(seq) FROM journal) ORDER BY seq DESC LIMIT 1",
        [ENTRIES_AT_ONCE.into(), before_ms.into(), needed.unwrap_or(i64::MAX).into()],
    );
    let last = transaction.query_one_raw(last).await?;
    let Some(last) = last.map(|row| store::head_of(&row)).transpose()? else { return Ok(()) };
    let mut writes = Writes::new(&transaction);
    store::begin_journal_after(&mut writes, last).await?;
    let receipts = "DELETE FROM receipt WHERE sequence IN \
                    (SELECT sequence FROM (SELECT sequence, at_ms FROM receipt ORDER BY sequence LIMIT $1) WHERE at_ms < $2) \
                    AND sequence < (SELECT MAX(sequence) FROM receipt)";
    writes.add(statement(receipts, [RECEIPTS_AT_ONCE.into(), before_ms.into()])).await?;
    writes.flush().await?;
    transaction.commit().await
}
