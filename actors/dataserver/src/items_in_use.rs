//! Asks other features which items an undo must not remove (DS-8).

use std::collections::HashSet;

use chrono::{DateTime, Days, NaiveDate};
use futures_util::future::BoxFuture;
use sea_orm::{DatabaseConnection, DbErr};
use uuid::Uuid;

/// Returns the codes of the items that have stock, or were sold on the given business day or later.
pub type ItemsInUse = fn(DatabaseConnection, NaiveDate) -> BoxFuture<'static, Result<HashSet<String>, DbErr>>;

/// A store's business day may lag behind the head office's date by its time zone and by a night shift.
const LAG_MAX: Days = Days::new(2);

/// Returns the first business day on which the items of an import can have been sold. Its id tells when it was made.
pub(crate) fn first_day(import: &str, today: NaiveDate) -> NaiveDate {
    let seconds = Uuid::parse_str(import).ok().and_then(|id| id.get_timestamp()).map(|made| made.to_unix().0);
    let made = seconds.and_then(|seconds| DateTime::from_timestamp(seconds.try_into().ok()?, 0));
    made.unwrap_or_default().date_naive().min(today) - LAG_MAX
}

#[cfg(test)]
mod tests {
    use uuid::{NoContext, Timestamp};

    use super::*;

    #[test]
    fn sales_count_from_two_days_before_the_import_however_old_it_is() {
        let june = |day| NaiveDate::from_ymd_opt(2026, 6, day).expect("a day");
        let made = DateTime::parse_from_rfc3339("2026-06-10T12:00:00Z").expect("a time");
        let import = Uuid::new_v7(Timestamp::from_unix(NoContext, made.timestamp().unsigned_abs(), 0)).to_string();
        for today in [10, 11, 30] {
            assert_eq!(first_day(&import, june(today)), june(8), "{today}");
        }
        assert_eq!(first_day(&import, june(5)), june(3), "the shop's clock is behind");
        assert_eq!(first_day("no time", june(10)).to_string(), "1969-12-30", "every sale counts");
    }
}
