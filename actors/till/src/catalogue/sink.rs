//! Writes what the link delivers to the catalogue file: rows and version in one transaction.
//!
//! Invariants:
//! - A delivery is stored completely or not at all. The link delivers a change in one piece and an initial load in
//!   parts. Each part carries the version it reaches, so an interrupted load resumes from there.
//! - What is not newer than the version already reached is ignored, so a delivery may be repeated, and a row that was
//!   removed does not come back.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use db::QueryExt;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::datasets::digest::{BucketSums, Buckets, RepairSummary, repair};
use link::datasets::{DatasetRow, DatasetSink, Versioned, erases_somebody, newest_of_each_key};
use messages::v1::business::BUSINESS;
use messages::v1::catalogue::{BARCODE_RULES, CUSTOMERS, ITEM_PICTURES, ITEMS, OPERATORS};
use messages::v1::promotions::{PRICES, PROMOTIONS};
use messages::v1::settings::TILL_SETTINGS;
use migrations::till::dataset_cursor;
use sea_orm::sea_query::OnConflict;
use sea_orm::{DatabaseTransaction, DbErr, EntityTrait, Set, Value};

use super::{CatalogueInner, LAYOUT, customers, dataset_repair, items, rows};

/// Rows per statement. Only these sizes are used, so that few statements are prepared and cached.
const BATCH_ROWS: [usize; 3] = [256, 16, 1];

const CUSTOMER_TABLE: &str = "customer";

/// The writing end of a [`super::Catalogue`].
#[derive(Clone, Debug)]
pub struct CatalogueSink {
    shared: Arc<CatalogueInner>,
}

impl DatasetSink for CatalogueSink {
    fn version(&self, dataset: &'static str) -> BoxFuture<'_, Result<u64, DbErr>> {
        async move { rows::cursor(&self.shared.database.reader, dataset).await }.boxed()
    }

    fn save<'a>(
        &'a self,
        dataset: &'static str,
        changes: Vec<DatasetRow>,
        upto: u64,
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        async move {
            let transaction = self.shared.database.begin().await?;
            let reached = rows::cursor(&transaction, dataset).await?;
            let newer = changes.into_iter().filter(|change| change.version > reached).collect();
            let changes = newest_of_each_key(newer);
            let erases = erases_somebody(dataset, &changes);
            match table_of(dataset)? {
                None => items::save(&transaction, changes).await?,
                Some(table) => save_bodies(&transaction, table, changes).await?,
            }

            let reached = reached.max(upto);
            let cursor = dataset_cursor::ActiveModel {
                dataset: Set(dataset.to_owned()),
                version: Set(signed(reached)?),
                layout: Set(LAYOUT),
            };
            let move_cursor = OnConflict::column(dataset_cursor::Column::Dataset)
                .update_column(dataset_cursor::Column::Version)
                .to_owned();
            dataset_cursor::Entity::insert(cursor).on_conflict(move_cursor).execute(&transaction).await?;
            transaction.commit().await?;
            if erases {
                self.shared.database.wipe_log().await;
            }
            self.changed(dataset, reached).await
        }
        .boxed()
    }

    fn own_digest(&self, dataset: &'static str) -> BoxFuture<'_, Result<Option<Versioned<BucketSums>>, DbErr>> {
        async move {
            let reader = &self.shared.database.reader;
            let version = rows::cursor(reader, dataset).await?;
            let mut sums = BucketSums::default();
            dataset_repair::for_each_row(reader, table_of(dataset)?, |_, row| sums.add(&row)).await?;
            let is_unchanged = rows::cursor(reader, dataset).await? == version;
            Ok(is_unchanged.then_some(Versioned { version, of: sums }))
        }
        .boxed()
    }

    fn repair(
        &self,
        dataset: &'static str,
        version: u64,
        buckets: Buckets,
        theirs: Vec<DatasetRow>,
    ) -> BoxFuture<'_, Result<Option<RepairSummary>, DbErr>> {
        async move {
            let table = table_of(dataset)?;
            let own = dataset_repair::BucketRows::read(&self.shared.database.reader, table, buckets).await?;
            let transaction = self.shared.database.begin().await?;
            if rows::cursor(&transaction, dataset).await? != version {
                return Ok(None);
            }

            let repair = repair(own.rows, theirs);
            match table {
                None => dataset_repair::items(&transaction, repair.put, &repair.forget, &own.ids, own.broken).await?,
                Some(table) => {
                    let gone = repair.forget.into_iter().map(|key| DatasetRow {
                        key,
                        version,
                        deleted: true,
                        body: Vec::new(),
                    });
                    save_bodies(&transaction, table, repair.put.into_iter().chain(gone).collect()).await?;
                }
            }
            transaction.commit().await?;
            self.changed(dataset, version).await?;
            Ok(Some(repair.mended))
        }
        .boxed()
    }
}

impl CatalogueSink {
    pub(super) fn new(shared: Arc<CatalogueInner>) -> CatalogueSink {
        CatalogueSink { shared }
    }

    /// Updates what is cached in memory, after the commit.
    async fn changed(&self, dataset: &'static str, reached: u64) -> Result<(), DbErr> {
        match dataset {
            ITEMS => self.shared.items_version.store(reached, Ordering::Release),
            BUSINESS => self.shared.reload_directory().await?,
            BARCODE_RULES => self.shared.reload_rules().await?,
            TILL_SETTINGS => self.shared.reload_settings().await?,
            PROMOTIONS => self.shared.reload_promotions().await?,
            PRICES => self.shared.price_version.store(reached, Ordering::Release),
            _ => (),
        }
        Ok(())
    }
}

/// A table of bodies by key.
#[derive(Clone, Copy, Debug)]
pub(super) struct BodyTable {
    pub(super) table: &'static str,
    pub(super) key: &'static str,
}

/// Returns the table of a dataset, or `None` for items, which have their own tables.
fn table_of(dataset: &str) -> Result<Option<BodyTable>, DbErr> {
    match dataset {
        ITEMS => Ok(None),
        BUSINESS => Ok(Some(BodyTable { table: "business_record", key: "key" })),
        BARCODE_RULES => Ok(Some(BodyTable { table: "barcode_rule", key: "key" })),
        OPERATORS => Ok(Some(BodyTable { table: "operator", key: "number" })),
        TILL_SETTINGS => Ok(Some(BodyTable { table: "till_setting", key: "key" })),
        PROMOTIONS => Ok(Some(BodyTable { table: "promotion", key: "key" })),
        PRICES => Ok(Some(BodyTable { table: "item_price", key: "key" })),
        ITEM_PICTURES => Ok(Some(BodyTable { table: "item_picture", key: "key" })),
        CUSTOMERS => Ok(Some(BodyTable { table: CUSTOMER_TABLE, key: "key" })),
        other => Err(DbErr::Custom(format!("a till keeps no dataset \"{other}\""))),
    }
}

pub(super) fn signed(version: u64) -> Result<i64, DbErr> {
    i64::try_from(version).map_err(|_| DbErr::Custom(format!("version {version} is too large")))
}

async fn save_bodies(
    transaction: &DatabaseTransaction,
    BodyTable { table, key }: BodyTable,
    changes: Vec<DatasetRow>,
) -> Result<(), DbErr> {
    if table == CUSTOMER_TABLE {
        customers::index(transaction, &changes).await?;
    }
    let mut upserts = Vec::with_capacity(changes.len());
    for change in changes {
        if change.deleted {
            let delete = format!("DELETE FROM {table} WHERE {key} = $1");
            db::sql(delete, [change.key.into()]).execute(transaction).await?;
        } else {
            upserts.push([change.key.into(), signed(change.version)?.into(), change.body.into()]);
        }
    }
    insert(transaction, &format!("INSERT OR REPLACE INTO {table} ({key}, version, body)"), upserts, "").await
}

/// Inserts `rows` in batches of [`BATCH_ROWS`].
pub(super) async fn insert<const COLUMNS: usize>(
    transaction: &DatabaseTransaction,
    into: &str,
    rows: Vec<[Value; COLUMNS]>,
    on_conflict: &str,
) -> Result<(), DbErr> {
    let mut left = rows.len();
    let mut rows = rows.into_iter();
    for size in BATCH_ROWS {
        if left < size {
            continue;
        }
        let row = format!("({})", ["?"; COLUMNS].join(", "));
        let sql = format!("{into} VALUES {} {on_conflict}", vec![row.as_str(); size].join(", "));
        while left >= size {
            db::sql(&sql, rows.by_ref().take(size).flatten()).execute(transaction).await?;
            left -= size;
        }
    }
    Ok(())
}

/// Returns the largest batch size that fits into `count`, for queries with a list of values.
pub(super) fn batch_of(count: usize) -> usize {
    BATCH_ROWS.into_iter().find(|size| *size <= count).unwrap_or(count)
}
