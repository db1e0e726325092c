//! Rows of datasets in the database of the head office.

use std::collections::{HashMap, HashSet};

use link::datasets;
use migrations::link::dataset_head;
use migrations::link::dataset_row::{Column, Entity};
use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseTransaction, DbErr, EntityTrait, PaginatorTrait, QueryFilter, QuerySelect,
};

use crate::requests::PublishSummary;

/// Keys per query, well below SQLite's limit of 32,766 bound values.
const KEYS_ASKED_MAX: usize = 1_000;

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
    hold(transaction, dataset).await?;
    let olds = live(transaction, dataset, rows.iter().map(NewRow::key)).await?;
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
    hold(transaction, dataset).await?;
    let there = live(transaction, dataset, keys.iter().map(String::as_str)).await?;
    let gone: Vec<String> = there.into_keys().collect();
    let changed = gone.len() as u64;
    let version = datasets::remove(transaction, dataset, gone).await?;
    Ok(WriteSummary {
        published: PublishSummary { version, changed, unchanged: all - changed },
        added: 0,
        removed: changed,
    })
}

/// Leaves no tombstones, so it is only for datasets that no link carries.
pub(crate) async fn delete(db: &impl ConnectionTrait, dataset: &str, keys: Vec<String>) -> Result<(), DbErr> {
    for some in keys.chunks(KEYS_ASKED_MAX) {
        Entity::delete_many().filter(Column::Dataset.eq(dataset)).filter(Column::Key.is_in(some)).exec(db).await?;
    }
    Ok(())
}

/// Lock the dataset for this transaction, so that a publisher in another process cannot change the compared rows.
pub(crate) async fn hold(transaction: &DatabaseTransaction, dataset: &str) -> Result<(), DbErr> {
    dataset_head::Entity::find_by_id(dataset.to_owned()).lock_exclusive().one(transaction).await?;
    Ok(())
}

/// The bodies of the live rows among `keys`.
pub(crate) async fn live<'a, C: ConnectionTrait>(
    db: &C,
    dataset: &str,
    keys: impl Iterator<Item = &'a str>,
) -> Result<HashMap<String, Vec<u8>>, DbErr> {
    let keys: Vec<&str> = keys.collect();
    let mut bodies = HashMap::with_capacity(keys.len());
    for asked in keys.chunks(KEYS_ASKED_MAX) {
        let rows = Entity::find()
            .filter(Column::Dataset.eq(dataset))
            .filter(Column::Key.is_in(asked.iter().copied()))
            .filter(Column::Deleted.eq(false))
            .select_only()
            .columns([Column::Key, Column::Body])
            .into_tuple::<(String, Vec<u8>)>()
            .all(db)
            .await?;
        bodies.extend(rows);
    }
    Ok(bodies)
}

/// The bodies of all live rows.
pub(crate) async fn all<C: ConnectionTrait>(db: &C, dataset: &str) -> Result<Vec<Vec<u8>>, DbErr> {
    let rows = Entity::find().filter(Column::Dataset.eq(dataset)).filter(Column::Deleted.eq(false)).all(db).await?;
    Ok(rows.into_iter().map(|row| row.body).collect())
}

pub(crate) async fn count<C: ConnectionTrait>(db: &C, dataset: &str) -> Result<u64, DbErr> {
    Entity::find().filter(Column::Dataset.eq(dataset)).filter(Column::Deleted.eq(false)).count(db).await
}
