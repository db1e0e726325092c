//! Plain SQL for both databases, with `?` for each value.

use sea_orm::{ConnectionTrait, DbBackend, DbErr, Statement, TryGetableMany, Value};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Values in one `IN` list.
const LIST_MAX: usize = 500;

/// The values of a statement.
macro_rules! values {
    ($($value:expr),* $(,)?) => { Vec::<sea_orm::Value>::from([$(sea_orm::Value::from($value)),*]) };
}
pub(crate) use values;

pub(crate) fn statement(db: &impl ConnectionTrait, text: &str, values: Vec<Value>) -> Statement {
    if db.get_database_backend() != DbBackend::Postgres {
        return db::scratch::sql(db, text, values);
    }
    let numbered = |(nth, part): (usize, &str)| if nth == 0 { part.to_owned() } else { format!("${nth}{part}") };
    db::scratch::sql(db, &text.split('?').enumerate().map(numbered).collect::<String>(), values)
}

pub(crate) async fn all<T: TryGetableMany>(
    db: &impl ConnectionTrait,
    text: &str,
    values: Vec<Value>,
) -> Result<Vec<T>, DbErr> {
    db.query_all_raw(statement(db, text, values)).await?.iter().map(|row| row.try_get_many_by_index()).collect()
}

pub(crate) async fn one<T: TryGetableMany>(
    db: &impl ConnectionTrait,
    text: &str,
    values: Vec<Value>,
) -> Result<Option<T>, DbErr> {
    db.query_one_raw(statement(db, text, values)).await?.map(|row| row.try_get_many_by_index()).transpose()
}

/// Returns how many rows were changed.
pub(crate) async fn run(db: &impl ConnectionTrait, text: &str, values: Vec<Value>) -> Result<u64, DbErr> {
    Ok(db.execute_raw(statement(db, text, values)).await?.rows_affected())
}

/// `text` ends in `IN`, and is run for any number of `keys`.
pub(crate) async fn among<T: TryGetableMany>(
    db: &impl ConnectionTrait,
    text: &str,
    values: Vec<Value>,
    keys: Vec<&str>,
) -> Result<Vec<T>, DbErr> {
    among_then(db, text, "", values, keys).await
}

/// The same with more text after the list.
pub(crate) async fn among_then<T: TryGetableMany>(
    db: &impl ConnectionTrait,
    text: &str,
    then: &str,
    values: Vec<Value>,
    keys: Vec<&str>,
) -> Result<Vec<T>, DbErr> {
    let mut found = Vec::new();
    for some in keys.chunks(LIST_MAX) {
        // Few lengths, so that few statements are compiled.
        let length = some.len().next_power_of_two();
        let listed = some.iter().cycle().take(length).map(|key| Value::from(key.replace('\0', "")));
        let values = values.iter().cloned().chain(listed).collect();
        found.extend(all(db, &format!("{text} ({}) {then}", vec!["?"; length].join(",")), values).await?);
    }
    Ok(found)
}

/// PostgreSQL would make the sum a `NUMERIC`.
pub(crate) fn sum(of: &str) -> String {
    format!("CAST(COALESCE(SUM({of}), 0) AS BIGINT)")
}

pub(crate) fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("our values have only texts as keys")
}

pub(crate) fn from_json<T: DeserializeOwned>(text: &str) -> Result<T, DbErr> {
    serde_json::from_str(text).map_err(unreadable)
}

pub(crate) fn unreadable(error: impl std::fmt::Display) -> DbErr {
    DbErr::Custom(format!("a row of the stock ledger cannot be read: {error}"))
}

pub(crate) async fn setting<T: DeserializeOwned + Default>(db: &impl ConnectionTrait, key: &str) -> Result<T, DbErr> {
    let body: Option<String> = one(db, "SELECT body FROM stock_setting WHERE key = ?", values![key]).await?;
    body.map_or_else(|| Ok(T::default()), |body| from_json(&body))
}

pub(crate) async fn set(db: &impl ConnectionTrait, key: &str, body: String) -> Result<(), DbErr> {
    let text =
        "INSERT INTO stock_setting (key, body) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET body = excluded.body";
    run(db, text, values![key, body]).await.map(drop)
}
