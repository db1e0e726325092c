//! Writes the rows of a dataset that differ from the stored ones. It locks the dataset first, so that a publisher in
//! another process cannot change the compared rows.

use std::collections::{HashMap, HashSet};

use link::datasets::{self, encoded};
use sea_orm::{DatabaseTransaction, DbErr};

use crate::requests::PublishSummary;

/// The result of a write, with its effect on the number of live rows.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct WriteSummary {
    pub(crate) published: PublishSummary,
    pub(crate) added: u64,
    pub(crate) removed: u64,
}

/// A row to be written.
pub(crate) trait NewRow {
    fn key(&self) -> &str;

    /// The body that replaces `old`. It must equal `old` if nothing has changed.
    fn body(&self, old: Option<&[u8]>) -> Vec<u8>;
}

impl NewRow for (String, Vec<u8>) {
    fn key(&self) -> &str {
        &self.0
    }

    fn body(&self, _: Option<&[u8]>) -> Vec<u8> {
        self.1.clone()
    }
}

/// Write only new and changed rows.
pub(crate) async fn put<R: NewRow>(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    rows: Vec<R>,
) -> Result<WriteSummary, DbErr> {
    datasets::lock(transaction, dataset).await?;
    let olds = encoded::bodies(transaction, dataset, rows.iter().map(NewRow::key)).await?;
    let all = rows.len() as u64;
    // If a key comes twice, the last row counts.
    let newest: HashMap<&str, &R> = rows.iter().map(|row| (row.key(), row)).collect();
    let mut different = Vec::new();
    let mut seen = HashSet::with_capacity(newest.len());
    for key in rows.iter().map(NewRow::key).filter(|key| seen.insert(*key)) {
        let old = olds.get(key).map(Vec::as_slice);
        let body = newest[key].body(old);
        if old != Some(&body) {
            different.push((key.to_owned(), body));
        }
    }
    let changed = different.len() as u64;
    let added = different.iter().filter(|(key, _)| !olds.contains_key(key)).count() as u64;
    let version = datasets::put(transaction, dataset, different).await?;
    Ok(WriteSummary { published: PublishSummary { version, changed, unchanged: all - changed }, added, removed: 0 })
}

/// Unknown keys are skipped.
pub(crate) async fn remove(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    keys: Vec<String>,
) -> Result<WriteSummary, DbErr> {
    let all = keys.len() as u64;
    datasets::lock(transaction, dataset).await?;
    let there = encoded::bodies(transaction, dataset, keys.iter().map(String::as_str)).await?;
    let gone: Vec<String> = there.into_keys().collect();
    let changed = gone.len() as u64;
    let version = datasets::remove(transaction, dataset, gone).await?;
    Ok(WriteSummary {
        published: PublishSummary { version, changed, unchanged: all - changed },
        added: 0,
        removed: changed,
    })
}
