//! Datasets: keyed rows, each with the version at which it last changed. "All rows above the version I have, oldest
//! first" is delta and snapshot in one, and can be resumed wherever it broke off.
//!
//! No two rows of a dataset have the same version, so a version is an exact place to resume from.

pub mod digest;
pub mod encoded;
pub mod local;
pub mod read;
pub mod table;

use std::collections::{BTreeMap, HashMap};

use db::bulk::{self, UpsertSpec};
use db::{Executor, QueryExt, SelectExt};
use futures_util::future::BoxFuture;
use migrations::link::dataset_head;
use sea_orm::sea_query::{Expr, ExprTrait, OnConflict};
use sea_orm::{
    ActiveValue::Set, ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QuerySelect, QueryTrait,
};

use crate::chain::{number, signed};
use digest::{BucketSums, Buckets, RepairSummary};

/// Encoding overhead of a row, on top of its key and body.
pub const ROW_ENVELOPE_BYTES: usize = 25;

/// The largest row, in bytes: it must fit one frame.
pub const ROW_BYTES_MAX: usize = 480 * 1024;
/// Rows that are turned into values at once, so that a large import is not held in memory twice.
const WRITE_ROWS_MAX: usize = 4_096;
const DATASET_ROW: UpsertSpec = UpsertSpec {
    key: &["dataset", "key"],
    replace: &["version", "deleted", "body"],
    ..UpsertSpec::new("dataset_row", &[])
};

/// A dataset row as it is replicated.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct DatasetRow {
    pub key: String,
    /// Assigned by the head office; grows with every change of the dataset.
    pub version: u64,
    /// The row is gone; `body` is empty.
    pub deleted: bool,
    pub body: Vec<u8>,
}

/// After such changes a node must wipe its database's log, which still has the earlier rows.
pub fn erases_somebody(dataset: &str, changes: &[DatasetRow]) -> bool {
    dataset == messages::v1::catalogue::CUSTOMERS && changes.iter().any(|change| change.deleted)
}

/// The encoded size of a row in a chunk.
pub(crate) fn row_bytes(row: &DatasetRow) -> usize {
    row.key.len() + row.body.len() + ROW_ENVELOPE_BYTES
}

/// Rows of datasets, by the order in which they changed.
pub trait DatasetSource: Send + Sync + 'static {
    fn head(&self, dataset: &'static str) -> BoxFuture<'_, Result<u64, DbErr>>;

    /// Up to `limit` rows above `after`, by version.
    fn changes(&self, dataset: &'static str, after: u64, limit: u64) -> BoxFuture<'_, Result<Vec<DatasetRow>, DbErr>>;

    /// Increases whenever rows may have changed without a new version: after a repair, or when a comparison is
    /// requested. Copies made earlier must then be compared again.
    fn generation(&self) -> u64;
}

/// A value as of a dataset version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Versioned<T> {
    pub version: u64,
    pub of: T,
}

/// Where a node keeps the datasets that it receives. The version moves in the same transaction as the rows.
pub trait DatasetSink: Send + Sync + 'static {
    fn version(&self, dataset: &'static str) -> BoxFuture<'_, Result<u64, DbErr>>;

    /// Store `changes`, which bring the dataset to version `upto`. May be retried after a failure.
    fn save<'a>(
        &'a self,
        dataset: &'static str,
        changes: Vec<DatasetRow>,
        upto: u64,
    ) -> BoxFuture<'a, Result<(), DbErr>>;

    /// Checksums computed from the committed rows; `None` if the version changed meanwhile.
    fn own_digest(&self, dataset: &'static str) -> BoxFuture<'_, Result<Option<Versioned<BucketSums>>, DbErr>>;

    /// Replace the contents of these buckets with `rows`, as of `version`. Does nothing if the dataset has moved to
    /// another version.
    fn repair(
        &self,
        dataset: &'static str,
        version: u64,
        buckets: Buckets,
        rows: Vec<DatasetRow>,
    ) -> BoxFuture<'_, Result<Option<RepairSummary>, DbErr>>;
}

/// Put a row at the head office, in the transaction that changes the goods themselves. Returns the new version.
pub async fn put(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    rows: Vec<(String, Vec<u8>)>,
) -> Result<u64, DbErr> {
    let changes = rows.into_iter().map(|(key, body)| RowChange { key, body: Some(body) }).collect();
    write_changes(transaction, dataset, changes).await
}

/// Remove rows. Tombstones are replicated in their place.
pub async fn remove(transaction: &DatabaseTransaction, dataset: &'static str, keys: Vec<String>) -> Result<u64, DbErr> {
    write_changes(transaction, dataset, keys.into_iter().map(|key| RowChange { key, body: None }).collect()).await
}

/// The version of a dataset in this database; 0 if it has none of it.
pub async fn version(db: &dyn Executor, dataset: &str) -> Result<u64, DbErr> {
    // Every new link asks this for every dataset, and building the query would cost more than running it.
    let select = "SELECT version FROM dataset_head WHERE dataset = $1";
    number(db::sql(select, [dataset.into()]).fetch_value(db).await?.unwrap_or(0))
}

/// The versions of several datasets, in one query.
pub async fn versions(db: &dyn Executor, datasets: &[&'static str]) -> Result<BTreeMap<&'static str, u64>, DbErr> {
    let heads = dataset_head::Entity::find().fetch_all(db).await?;
    let mut versions = BTreeMap::new();
    for dataset in datasets {
        let head = heads.iter().find(|head| head.dataset == *dataset);
        versions.insert(*dataset, number(head.map_or(0, |head| head.version))?);
    }
    Ok(versions)
}

/// Keeps other writers from an existing dataset until the transaction ends. All take their versions from the locked row.
pub async fn lock(transaction: &DatabaseTransaction, dataset: &str) -> Result<(), DbErr> {
    dataset_head::Entity::find_by_id(dataset.to_owned()).lock_exclusive().fetch_optional(transaction).await.map(drop)
}

/// Works like [`lock`], also before the dataset's first row.
pub async fn create_and_lock(transaction: &DatabaseTransaction, dataset: &str) -> Result<(), DbErr> {
    let lock = "INSERT INTO dataset_head (dataset, version) VALUES ($1, 0) \
                ON CONFLICT (dataset) DO UPDATE SET version = dataset_head.version";
    db::sql(lock, [dataset.into()]).execute(transaction).await.map(drop)
}

struct RowChange {
    key: String,
    /// A row without a body is removed.
    body: Option<Vec<u8>>,
}

async fn write_changes(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    rows: Vec<RowChange>,
) -> Result<u64, DbErr> {
    let rows = last_of_each_key(rows);
    if rows.is_empty() {
        return version(transaction, dataset).await;
    }
    for RowChange { key, body } in &rows {
        let bytes = key.len() + body.as_ref().map_or(0, Vec::len);
        if bytes > ROW_BYTES_MAX {
            return Err(DbErr::Custom(format!(
                "row \"{key}\" of {dataset} has {bytes} bytes, more than the {ROW_BYTES_MAX} a link carries"
            )));
        }
    }

    let head = allocate_versions(transaction, dataset, rows.len()).await?;
    let first = head - rows.len() as u64 + 1;
    let mut changes = Vec::with_capacity(rows.len());
    for (RowChange { key, body }, version) in rows.into_iter().zip(first..) {
        changes.push(DatasetRow { key, version, deleted: body.is_none(), body: body.unwrap_or_default() });
    }
    write_rows(transaction, dataset, changes).await?;
    Ok(head)
}

/// One INSERT must not contain a key twice; the last value counts.
fn last_of_each_key(rows: Vec<RowChange>) -> Vec<RowChange> {
    let mut index_by_key = HashMap::with_capacity(rows.len());
    let mut unique: Vec<RowChange> = Vec::with_capacity(rows.len());
    for row in rows {
        match index_by_key.get(&row.key) {
            Some(&index) => unique[index] = row,
            None => {
                index_by_key.insert(row.key.clone(), unique.len());
                unique.push(row);
            }
        }
    }
    unique
}

/// Allocate `count` versions and return the last. The head row stays locked until the commit.
async fn allocate_versions(transaction: &DatabaseTransaction, dataset: &str, count: usize) -> Result<u64, DbErr> {
    use dataset_head::Column;
    let count = signed(count as u64)?;
    let mut add = dataset_head::Entity::update_many()
        .col_expr(Column::Version, Expr::col(Column::Version).add(count))
        .filter(Column::Dataset.eq(dataset))
        .into_query();
    add.returning_all();
    if let Some(head) = add.clone().fetch_rows::<dataset_head::Model>(transaction).await?.pop() {
        return number(head.version);
    }

    // The first rows of a dataset. Two writers may race here, so the head is inserted before either of them adds to it.
    let empty = dataset_head::ActiveModel { dataset: Set(dataset.to_owned()), version: Set(0) };
    let unless_present = OnConflict::column(Column::Dataset).do_nothing().to_owned();
    dataset_head::Entity::insert(empty).on_conflict(unless_present).execute(transaction).await?;
    match add.fetch_rows::<dataset_head::Model>(transaction).await?.pop() {
        Some(head) => number(head.version),
        None => Err(DbErr::RecordNotFound(format!("the head of {dataset} was not kept"))),
    }
}

/// Only the newer row of a key that was changed twice: one INSERT must not contain a key twice.
pub fn newest_of_each_key(changes: Vec<DatasetRow>) -> Vec<DatasetRow> {
    let mut newest: HashMap<String, u64> = HashMap::with_capacity(changes.len());
    for change in &changes {
        let version = newest.entry(change.key.clone()).or_default();
        *version = Ord::max(change.version, *version);
    }
    changes.into_iter().filter(|change| newest.get(&change.key) == Some(&change.version)).collect()
}

pub(crate) async fn write_rows(
    transaction: &DatabaseTransaction,
    dataset: &str,
    changes: Vec<DatasetRow>,
) -> Result<(), DbErr> {
    let mut changes = changes.into_iter().peekable();
    while changes.peek().is_some() {
        let mut values = Vec::new();
        for DatasetRow { key, version, deleted, body } in changes.by_ref().take(WRITE_ROWS_MAX) {
            values.extend([dataset.into(), key.into(), signed(version)?.into(), deleted.into(), body.into()]);
        }
        bulk::write(transaction, &DATASET_ROW, values).await?;
    }
    Ok(())
}
