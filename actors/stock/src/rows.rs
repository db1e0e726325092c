//! The parts that the ledger's statements share: values, lists of keys, sums and JSON bodies.

use db::Executor;
use db::filter::SqlFilter;
use sea_orm::{DbBackend, DbErr, Value};

/// One `IN` list takes at most this many keys.
pub(crate) const KEYS_MAX: usize = 500;

/// Some values of a row, as an array.
macro_rules! row {
    ($($value:expr),* $(,)?) => { [$(sea_orm::Value::from($value)),*] };
}
pub(crate) use row;

/// The values of a statement.
macro_rules! values {
    ($($value:expr),* $(,)?) => { Vec::<sea_orm::Value>::from($crate::rows::row![$($value),*]) };
}
pub(crate) use values;

/// Starts a filter for rows whose `column` is one of at most [`KEYS_MAX`] keys.
///
/// SQLite gets `?`, since it looks each `$n` up by name. The keys are the first values, so further conditions can still
/// use `$n`, though not in a batch of writes. The query builder would copy every key once more.
pub(crate) fn in_keys(db: &dyn Executor, column: &str, keys: &[&str]) -> SqlFilter {
    // Lists have few lengths, so that few statements are compiled.
    let length = keys.len().next_power_of_two();
    let places = match db.backend() {
        DbBackend::Postgres => Vec::from_iter((1..=length).map(|number| format!("${number}"))).join(","),
        _ => vec!["?"; length].join(","),
    };
    let values = keys.iter().cycle().take(length).map(|key| Value::from(key.replace('\0', ""))).collect();
    SqlFilter { sql: format!("{column} IN ({places})"), values }
}

/// Starts a filter on the column `store`. Every key begins with the store, so the whole chain (`None`) is a list too.
pub(crate) fn in_stores(stores: Option<&[String]>) -> SqlFilter {
    let mut filter = SqlFilter::default();
    let list = match stores {
        // PostgreSQL takes no empty list.
        Some([]) => "NULL".to_owned(),
        Some(stores) => Vec::from_iter(stores.iter().map(|store| filter.bind(store))).join(","),
        None => "SELECT store FROM stock_store".to_owned(),
    };
    filter.sql = format!("store IN ({list})");
    filter
}

/// PostgreSQL would make the sum a `NUMERIC`.
pub(crate) fn sum(of: &str) -> String {
    format!("CAST(COALESCE(SUM({of}), 0) AS BIGINT)")
}

pub(crate) fn unreadable(error: impl std::fmt::Display) -> DbErr {
    DbErr::Custom(format!("a row of the stock ledger cannot be read: {error}"))
}
