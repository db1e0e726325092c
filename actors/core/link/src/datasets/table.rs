//! Datasets stored in wire format in the node's own tables, from which the head office serves its stores and a store
//! its tills.

use std::collections::{BTreeMap, HashMap};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use db::database::Database;
use db::{QueryExt, SelectExt};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use migrations::link::{dataset_head, dataset_row};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{
    ActiveValue::Set, ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect,
};
use tokio::time::Instant;

use super::digest::{BucketSums, Buckets, RepairSummary, repair};
use super::{DatasetRow, DatasetSink, DatasetSource, Versioned, erases_somebody, newest_of_each_key, write_rows};
use crate::chain::{number, signed};

/// Rows per read when the whole dataset is scanned.
const PAGE_ROWS: u64 = 2_000;
/// How long the sums of an unchanged dataset are reused: thousands of nodes below compare in one night.
const SUMS_CACHE_LIFE: Duration = Duration::from_secs(60 * 60);
/// Rows of one DELETE, well below the 32,766 values that SQLite takes.
const DELETE_ROWS_MAX: usize = 1_000;
/// A node that is further ahead than this still moves the version on: see [`TableDatasets::advance_version`].
const VERSION_JUMP: u64 = 1_000_000;

/// Source and sink over `dataset_row` and `dataset_head`. Clones share their state.
#[derive(Clone, Debug)]
pub struct TableDatasets {
    database: Database,
    cache: Arc<DatasetCache>,
}

#[derive(Debug, Default)]
struct DatasetCache {
    generation: AtomicU64,
    sums: Mutex<HashMap<&'static str, CachedSums>>,
}

#[derive(Clone, Debug)]
struct CachedSums {
    at: Instant,
    generation: u64,
    sums: Versioned<Arc<BucketSums>>,
}

impl TableDatasets {
    pub fn new(database: Database) -> TableDatasets {
        TableDatasets { database, cache: Arc::default() }
    }

    pub(crate) async fn versions(&self, datasets: &[&'static str]) -> Result<BTreeMap<&'static str, u64>, DbErr> {
        super::versions(&self.database.reader, datasets).await
    }

    async fn version_of(&self, dataset: &str) -> Result<u64, DbErr> {
        super::version(&self.database.reader, dataset).await
    }

    /// Up to a page of rows with keys above `after`. Ordered by key, so that a row whose version was changed by hand is
    /// found too.
    async fn page(&self, dataset: &str, after: Option<&str>) -> Result<Vec<DatasetRow>, DbErr> {
        let mut rows = dataset_row::Entity::find().filter(dataset_row::Column::Dataset.eq(dataset));
        if let Some(after) = after {
            rows = rows.filter(dataset_row::Column::Key.gt(after));
        }
        let rows =
            rows.order_by_asc(dataset_row::Column::Key).limit(PAGE_ROWS).fetch_all(&self.database.reader).await?;
        rows.into_iter().map(from_model).collect()
    }

    /// Pass all rows to `visit`; false if the version changed meanwhile.
    async fn scan(&self, dataset: &str, version: u64, mut visit: impl FnMut(DatasetRow)) -> Result<bool, DbErr> {
        let mut after: Option<String> = None;
        loop {
            let page = self.page(dataset, after.as_deref()).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.key.clone());
            page.into_iter().for_each(&mut visit);
        }
        Ok(self.version_of(dataset).await? == version)
    }

    async fn read_sums(&self, dataset: &str) -> Result<Option<Versioned<BucketSums>>, DbErr> {
        let version = self.version_of(dataset).await?;
        let mut sums = BucketSums::default();
        let is_unchanged = self.scan(dataset, version, |row| sums.add(&row)).await?;
        Ok(is_unchanged.then_some(Versioned { version, of: sums }))
    }

    /// All rows of these buckets, removed ones included; `None` if the dataset is not at this version.
    pub(crate) async fn rows_of(
        &self,
        dataset: &str,
        version: u64,
        buckets: Buckets,
    ) -> Result<Option<Vec<DatasetRow>>, DbErr> {
        if self.version_of(dataset).await? != version {
            return Ok(None);
        }

        let mut rows = Vec::new();
        let mut collect_row = |row: DatasetRow| {
            if buckets.has(&row.key) {
                rows.push(row);
            }
        };
        let is_unchanged = self.scan(dataset, version, &mut collect_row).await?;
        Ok(is_unchanged.then_some(rows))
    }

    /// After a restore: moves these datasets past the versions that the nodes below may have, and has those compared.
    /// A dataset without rows moves too, so that rows which were published after the backup are taken back.
    pub async fn jump(&self, datasets: &[&'static str]) -> Result<(), DbErr> {
        let transaction = self.database.begin().await?;
        for dataset in datasets {
            let version = super::version(&transaction, dataset).await?;
            move_head(&transaction, dataset, version + VERSION_JUMP).await?;
        }
        transaction.commit().await?;
        self.request_comparison();
        Ok(())
    }

    /// Ask for a new comparison.
    pub fn request_comparison(&self) {
        self.cache.generation.fetch_add(1, Ordering::AcqRel);
    }

    /// The sums at the current version; `None` if it changed meanwhile. They may be up to an hour old, but never of an
    /// earlier generation.
    pub(crate) async fn digest(&self, dataset: &'static str) -> Result<Option<Versioned<Arc<BucketSums>>>, DbErr> {
        let generation = self.generation();
        let version = self.version_of(dataset).await?;
        let cached = self.cached_sums().get(dataset).cloned();
        if let Some(cached) = cached
            && cached.generation == generation
            && cached.sums.version == version
            && cached.at.elapsed() < SUMS_CACHE_LIFE
        {
            return Ok(Some(cached.sums));
        }

        let Some(Versioned { version, of }) = self.read_sums(dataset).await? else { return Ok(None) };
        let sums = Versioned { version, of: Arc::new(of) };
        let cached = CachedSums { at: Instant::now(), generation, sums: sums.clone() };
        self.cached_sums().insert(dataset, cached);
        Ok(Some(sums))
    }

    fn cached_sums(&self) -> MutexGuard<'_, HashMap<&'static str, CachedSums>> {
        self.cache.sums.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Advances the version to one that a node below got from this database before it was restored from a backup, so
    /// that no version is reused. Returns the previous version if it advanced. A database without rows of the dataset
    /// is new and is left alone: other nodes must not be made to match it.
    pub(crate) async fn advance_version(&self, dataset: &'static str, peer_version: u64) -> Result<Option<u64>, DbErr> {
        let transaction = self.database.begin().await?;
        let before = super::version(&transaction, dataset).await?;
        if before == 0 || before >= peer_version {
            return Ok(None);
        }
        move_head(&transaction, dataset, peer_version).await?;
        transaction.commit().await?;
        self.request_comparison();
        Ok(Some(before))
    }
}

pub(super) fn from_model(row: dataset_row::Model) -> Result<DatasetRow, DbErr> {
    Ok(DatasetRow { key: row.key, version: number(row.version)?, deleted: row.deleted, body: row.body })
}

impl DatasetSource for TableDatasets {
    fn head(&self, dataset: &'static str) -> BoxFuture<'_, Result<u64, DbErr>> {
        self.version_of(dataset).boxed()
    }

    fn changes(&self, dataset: &'static str, after: u64, limit: u64) -> BoxFuture<'_, Result<Vec<DatasetRow>, DbErr>> {
        super::encoded::changes(&self.database.reader, dataset, after, limit).boxed()
    }

    fn generation(&self) -> u64 {
        self.cache.generation.load(Ordering::Acquire)
    }
}

impl DatasetSink for TableDatasets {
    fn version(&self, dataset: &'static str) -> BoxFuture<'_, Result<u64, DbErr>> {
        self.version_of(dataset).boxed()
    }

    fn save<'a>(
        &'a self,
        dataset: &'static str,
        changes: Vec<DatasetRow>,
        upto: u64,
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        async move {
            let has_lost_versions = changes.is_empty();
            let erases = erases_somebody(dataset, &changes);
            let transaction = self.database.begin().await?;
            write_rows(&transaction, dataset, newest_of_each_key(changes)).await?;
            move_head(&transaction, dataset, upto).await?;
            transaction.commit().await?;
            if erases {
                self.database.wipe_log().await;
            }
            // The node above was restored, and the nodes below may still have the rows of those versions.
            if has_lost_versions {
                self.request_comparison();
            }
            Ok(())
        }
        .boxed()
    }

    fn own_digest(&self, dataset: &'static str) -> BoxFuture<'_, Result<Option<Versioned<BucketSums>>, DbErr>> {
        self.read_sums(dataset).boxed()
    }

    fn repair(
        &self,
        dataset: &'static str,
        version: u64,
        buckets: Buckets,
        theirs: Vec<DatasetRow>,
    ) -> BoxFuture<'_, Result<Option<RepairSummary>, DbErr>> {
        async move {
            let Some(ours) = self.rows_of(dataset, version, buckets).await? else { return Ok(None) };
            let repair = repair(ours, theirs);
            let transaction = self.database.begin().await?;
            if super::version(&transaction, dataset).await? != version {
                return Ok(None);
            }

            write_rows(&transaction, dataset, repair.put).await?;
            for keys in repair.forget.chunks(DELETE_ROWS_MAX) {
                dataset_row::Entity::delete_many()
                    .filter(dataset_row::Column::Dataset.eq(dataset))
                    .filter(dataset_row::Column::Key.is_in(keys))
                    .execute(&transaction)
                    .await?;
            }
            transaction.commit().await?;
            self.request_comparison();
            Ok(Some(repair.mended))
        }
        .boxed()
    }
}

/// Move the version forward, never back: a retried write may carry an older version.
async fn move_head(transaction: &DatabaseTransaction, dataset: &str, upto: u64) -> Result<(), DbErr> {
    use dataset_head::Column;
    let upto = signed(upto)?;
    let first = dataset_head::ActiveModel { dataset: Set(dataset.to_owned()), version: Set(upto) };
    let unless_present = OnConflict::column(Column::Dataset).do_nothing().to_owned();
    dataset_head::Entity::insert(first).on_conflict(unless_present).execute(transaction).await?;
    let advance = dataset_head::Entity::update_many().col_expr(Column::Version, Expr::value(upto));
    advance.filter(Column::Dataset.eq(dataset)).filter(Column::Version.lt(upto)).execute(transaction).await?;
    Ok(())
}
