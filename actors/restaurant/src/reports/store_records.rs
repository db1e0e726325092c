//! Reads what only the store server's own database knows: its business day, and its staff.

use std::time::Duration;

use chrono::{DateTime, FixedOffset, NaiveDate, TimeDelta};
use domain::ids::StoreId;
use link::datasets::read::by_keys;
use messages::v1::catalogue::{OPERATORS, Operator};
use runtime::clock::Clock;
use sea_orm::{DatabaseConnection, DbErr};
use tokio::time::timeout;

/// Orders go on while that database is away, so they wait no longer for it.
const READ_TIMEOUT: Duration = Duration::from_secs(1);
/// Tips are still entered this long after the last shift has closed.
const CASHING_UP: TimeDelta = TimeDelta::hours(2);

#[derive(Clone)]
pub(crate) struct StoreRecords {
    pub(crate) store: StoreId,
    pub(crate) reader: DatabaseConnection,
    pub(crate) clock: Clock,
}

impl StoreRecords {
    /// If the shifts cannot be read, it is the day as if none were open.
    pub(crate) async fn business_day(&self, at: DateTime<FixedOffset>) -> NaiveDate {
        let rule = self.clock.of_store(self.store.as_str()).day_rule();
        let reading = trade::shifts::business_day_at(&self.reader, self.store.as_str(), rule, at, CASHING_UP);
        in_time(reading).await.unwrap_or(rule.day_of(at.naive_local(), None))
    }

    pub(super) async fn operator_name(&self, number: &str) -> Option<String> {
        let mut found = in_time(by_keys::<Operator>(&self.reader, OPERATORS, [number])).await?;
        in_time(program::staff::name_in_store(&self.reader, &found.remove(number)?, &self.store)).await
    }
}

async fn in_time<T>(reading: impl Future<Output = Result<T, DbErr>>) -> Option<T> {
    let read = timeout(READ_TIMEOUT, reading).await.unwrap_or_else(|late| Err(DbErr::Custom(late.to_string())));
    read.inspect_err(|error| tracing::warn!(%error, "the restaurant's reports go without shifts and staff")).ok()
}
