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
    let old_bodies = encoded::bodies(transaction, dataset, rows.iter().map(NewRow::key)).await?;
    let total = rows.len() as u64;

    // If a key comes twice, the last row counts.
    let newest: HashMap<&str, &R> = rows.iter().map(|row| (row.key(), row)).collect();
    let mut different = Vec::new();
    let mut seen = HashSet::with_capacity(newest.len());
    for key in rows.iter().map(NewRow::key).filter(|key| seen.insert(*key)) {
        let old = old_bodies.get(key).map(Vec::as_slice);
        let body = newest[key].body(old);
        if old != Some(&body) {
            different.push((key.to_owned(), body));
        }
    }

    let changed = different.len() as u64;
    let added = different.iter().filter(|(key, _)| !old_bodies.contains_key(key)).count() as u64;
    let version = datasets::put(transaction, dataset, different).await?;
    Ok(WriteSummary { published: PublishSummary { version, changed, unchanged: total - changed }, added, removed: 0 })
}

/// Unknown keys are skipped.
pub(crate) async fn remove(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    keys: Vec<String>,
) -> Result<WriteSummary, DbErr> {
    let total = keys.len() as u64;
    datasets::lock(transaction, dataset).await?;
    let existing = encoded::bodies(transaction, dataset, keys.iter().map(String::as_str)).await?;
    let existing_keys: Vec<String> = existing.into_keys().collect();
    let changed = existing_keys.len() as u64;
    let version = datasets::remove(transaction, dataset, existing_keys).await?;
    Ok(WriteSummary {
        published: PublishSummary { version, changed, unchanged: total - changed },
        added: 0,
        removed: changed,
    })
}
