//! Datasets after a restore: their versions jump, and the rows that people have changed are put back.

use db::trail::Redo;
use link::datasets::{self, encoded};
use link::notifier::Notifier;
use messages::v1::catalogue::OPERATORS;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};

use super::RedoOutcome;
use crate::feature::NodeContext;

/// It sorts before the kinds of features, so that versions have jumped before they publish anything.
pub const REDO: &str = "dataset_row";
/// A longer row, such as a picture or a menu, is compressed.
const PLAIN_BYTES_MAX: usize = 4_096;

/// The bodies of a row around a write. One is `None` if the row did not exist then.
#[derive(Clone, Copy)]
pub struct RowBodies<'a> {
    pub key: &'a str,
    pub before: Option<&'a [u8]>,
    pub after: Option<&'a [u8]>,
}

#[derive(Serialize, Deserialize)]
struct RowsState {
    dataset: String,
    /// A state has either one row in these two fields, or `rows`.
    #[serde(default)]
    key: String,
    /// `None` if the row was removed.
    body: Option<Vec<u8>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    rows: Vec<BatchRow>,
}

#[derive(Serialize, Deserialize)]
struct BatchRow {
    key: String,
    /// It is the [`digest`] of the body that the batch has replaced.
    replaced: Option<u64>,
    body: Option<Vec<u8>>,
}

fn digest(body: &[u8]) -> u64 {
    let mut start = [0; 8];
    start.copy_from_slice(&blake3::hash(body).as_bytes()[..8]);
    u64::from_le_bytes(start)
}

/// Makes a restore put this row back as it is now.
pub fn redo(dataset: &str, key: &str, body: Option<&[u8]>) -> Redo {
    let is_long = body.is_some_and(|body| body.len() > PLAIN_BYTES_MAX);
    let body = body.map(<[u8]>::to_vec);
    let state = RowsState { dataset: dataset.to_owned(), key: key.to_owned(), body, rows: Vec::new() };
    let redo = Redo::of_record(REDO, &format!("{dataset} {key}"), &state);
    if is_long { redo.compressed() } else { redo }
}

/// Does the same for many rows in one action. It leaves a row alone that is no longer what the batch has replaced,
/// because somebody may have changed it since the restore.
pub fn redo_batch(dataset: &str, rows: &[RowBodies<'_>]) -> Redo {
    let row = |row: &RowBodies<'_>| BatchRow {
        key: row.key.to_owned(),
        replaced: row.before.map(digest),
        body: row.after.map(<[u8]>::to_vec),
    };
    let rows = rows.iter().map(row).collect();
    Redo::step(REDO, &RowsState { dataset: dataset.to_owned(), key: String::new(), body: None, rows }).compressed()
}

async fn put_row(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    key: String,
    body: Option<Vec<u8>>,
) -> Result<RedoOutcome, DbErr> {
    let is_new = !datasets::read::contains_key(transaction, dataset, &key).await?;
    match body {
        // A restore lets nobody in whom the backup does not know: it may be the answer to a break-in.
        Some(_) if is_new && dataset == OPERATORS => return Ok(RedoOutcome::Lost),
        Some(body) => datasets::put(transaction, dataset, vec![(key, body)]).await?,
        None => datasets::remove(transaction, dataset, vec![key]).await?,
    };
    Ok(RedoOutcome::Done)
}

/// The batch counts as lost if any of its rows is left out.
async fn put_batch(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    rows: Vec<BatchRow>,
) -> Result<RedoOutcome, DbErr> {
    datasets::lock(transaction, dataset).await?;
    let stored = encoded::bodies(transaction, dataset, rows.iter().map(|row| row.key.as_str())).await?;
    let mut put = Vec::new();
    let mut removed = Vec::new();
    let mut is_whole = true;
    for BatchRow { key, replaced, body } in rows {
        let current = stored.get(&key);
        match body {
            _ if current == body.as_ref() => {}
            _ if current.map(|current| digest(current)) != replaced => is_whole = false,
            Some(body) => put.push((key, body)),
            None => removed.push(key),
        }
    }
    datasets::put(transaction, dataset, put).await?;
    datasets::remove(transaction, dataset, removed).await?;
    Ok(RedoOutcome::done_if(is_whole))
}

/// `own` are the datasets to which this server gives versions. `published` tells its other processes of a change.
pub fn take_part(context: &NodeContext, own: &'static [&'static str], published: Notifier) {
    let bells = [context.datasets_changed.clone(), published];
    let table = context.datasets.clone();
    let to_ring = bells.clone();
    context.restore_steps.prepare(REDO, async move || {
        table.jump(own).await?;
        to_ring.iter().for_each(Notifier::notify);
        Ok(())
    });
    let database = context.database.clone();
    let directory = context.directory.clone();
    context.restore_steps.redo(REDO, async move |RowsState { dataset, key, body, rows }| {
        let Some(&dataset) = own.iter().find(|own| **own == dataset) else { return Ok(RedoOutcome::Lost) };
        let transaction = database.begin().await?;
        let outcome = if rows.is_empty() {
            put_row(&transaction, dataset, key, body).await?
        } else {
            put_batch(&transaction, dataset, rows).await?
        };
        transaction.commit().await?;
        bells.iter().for_each(Notifier::notify);
        directory.refresh().await?;
        Ok(outcome)
    });
}
