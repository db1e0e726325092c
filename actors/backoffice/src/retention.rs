//! Deletes receipts that a store no longer keeps. Their sums stay, and so do all reports; the head office has the
//! receipts.

use std::time::Duration;

use chrono::{Months, NaiveDate};
use db::QueryExt;
use db::database::Database;
use migrations::trade::receipt::{Column, Entity};
use runtime::clock::{Clock, TrustedTime};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect};
use uuid::Uuid;

use crate::tills;

/// A run deletes one business day per till, so a clock that is ahead deletes little and writers do not wait long.
const PURGE_INTERVAL: Duration = Duration::from_secs(6 * 3_600);
/// More than a till sells in a day; the rest is left for the next run.
const RECEIPTS_AT_ONCE: u64 = 2_000;

/// A child that deletes receipts older than `period`.
pub fn task(database: Database, clock: Clock, period: Months) -> ChildSpec<PeriodicTask> {
    let purge = async move || purge_oldest_day(&database, clock.trusted(), period).await;
    PeriodicTask::spec("database/retention", PURGE_INTERVAL, PURGE_INTERVAL, purge)
}

#[derive(FromQueryResult)]
struct OldReceipt {
    uid: Uuid,
    business_day: NaiveDate,
}

/// Delete the oldest business day of each till, if it is older than `period`. Return how many receipts it had.
pub async fn purge_oldest_day(database: &Database, now: TrustedTime, period: Months) -> Result<u64, DbErr> {
    let before = now.local().date_naive() - period;
    let mut deleted = 0;
    for till in tills::states(&database.reader).await? {
        let oldest: Vec<OldReceipt> = Entity::find()
            .select_only()
            .columns([Column::Uid, Column::BusinessDay])
            .filter(Column::Store.eq(&till.store))
            .filter(Column::Till.eq(till.till))
            .order_by_asc(Column::Sequence)
            .limit(RECEIPTS_AT_ONCE)
            .fetch_rows(&database.reader)
            .await?;

        let Some(day) = oldest.first().map(|row| row.business_day).filter(|day| *day < before) else { continue };
        let uids = oldest.iter().take_while(|row| row.business_day == day).map(|row| row.uid);
        let day = Column::BusinessDay.eq(day);
        deleted += Entity::delete_many().filter(Column::Uid.is_in(uids)).filter(day).execute(&database.writer).await?;
    }
    Ok(deleted)
}
