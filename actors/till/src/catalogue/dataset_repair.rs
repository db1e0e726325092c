//! Comparing the catalogue with the store's: reads all stored rows and repairs the items that differ.
//!
//! A manual edit may have left anything behind, so a wrong item is deleted with all its index entries and inserted
//! again.

use std::collections::HashMap;

use db::{Executor, QueryExt};
use domain::ids::ItemCode;
use link::datasets::DatasetRow;
use link::datasets::digest::Buckets;
use messages::codec::from_body;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult};
use serde::Deserialize;

use super::items;
use super::sink::BodyTable;

const PAGE_ROWS: i64 = 2_000;

#[derive(FromQueryResult)]
struct ItemRow {
    id: i64,
    version: i64,
    body: Vec<u8>,
}

#[derive(FromQueryResult)]
struct BodyRow {
    row_key: String,
    version: i64,
    body: Vec<u8>,
}

/// The only field of an item that a comparison needs.
#[derive(Deserialize)]
struct ItemKey {
    code: ItemCode,
}

/// The stored rows of some buckets.
#[derive(Default)]
pub(super) struct BucketRows {
    pub(super) rows: Vec<DatasetRow>,
    /// Row ids of the items, by code.
    pub(super) ids: HashMap<String, i64>,
    /// Row ids of unreadable or duplicate items.
    pub(super) broken: Vec<i64>,
}

impl BucketRows {
    pub(super) async fn read(
        db: &dyn Executor,
        table: Option<BodyTable>,
        buckets: Buckets,
    ) -> Result<BucketRows, DbErr> {
        let mut own = BucketRows::default();
        for_each_row(db, table, |id, row| {
            if !buckets.has(&row.key) {
                return;
            }
            let is_item = table.is_none();
            if is_item && (row.key.is_empty() || own.ids.insert(row.key.clone(), id).is_some()) {
                own.broken.push(id);
            } else {
                own.rows.push(row);
            }
        })
        .await?;
        Ok(own)
    }
}

/// Calls `visit` with the id and content of every row. An unreadable item has an empty key.
pub(super) async fn for_each_row(
    db: &dyn Executor,
    table: Option<BodyTable>,
    mut visit: impl FnMut(i64, DatasetRow) + Send,
) -> Result<(), DbErr> {
    match table {
        None => for_each_item(db, &mut visit).await,
        Some(table) => for_each_body(db, table, &mut visit).await,
    }
}

type RowVisitor<'a> = &'a mut (dyn FnMut(i64, DatasetRow) + Send);

async fn for_each_item(db: &dyn Executor, visit: RowVisitor<'_>) -> Result<(), DbErr> {
    let select = "SELECT id, version, body FROM item WHERE id > $1 ORDER BY id LIMIT $2";
    let mut after = 0_i64;
    loop {
        let page: Vec<ItemRow> = db::sql(select, [after.into(), PAGE_ROWS.into()]).fetch_rows(db).await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = last.id;
        for ItemRow { id, version, body } in page {
            let key = from_body::<ItemKey>(&body).map_or_else(|_| String::new(), |key| key.code.0);
            visit(id, DatasetRow { key, version: version.cast_unsigned(), deleted: false, body });
        }
    }
}

async fn for_each_body(
    db: &dyn Executor,
    BodyTable { table, key }: BodyTable,
    visit: RowVisitor<'_>,
) -> Result<(), DbErr> {
    let select =
        format!("SELECT {key} AS row_key, version, body FROM {table} WHERE {key} > $1 ORDER BY {key} LIMIT $2");
    let mut after = String::new();
    loop {
        let page: Vec<BodyRow> = db::sql(&select, [after.into(), PAGE_ROWS.into()]).fetch_rows(db).await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = last.row_key.clone();
        for BodyRow { row_key, version, body } in page {
            visit(0, DatasetRow { key: row_key, version: version.cast_unsigned(), deleted: false, body });
        }
    }
}

/// Replaces the items in `put`, and deletes those in `gone` and `broken`.
pub(super) async fn items(
    transaction: &DatabaseTransaction,
    put: Vec<DatasetRow>,
    gone: &[String],
    ids: &HashMap<String, i64>,
    broken: Vec<i64>,
) -> Result<(), DbErr> {
    let wrong = put.iter().map(|change| &change.key).chain(gone).filter_map(|key| ids.get(key).copied());
    for id in wrong.chain(broken) {
        db::sql("DELETE FROM item WHERE id = $1", [id.into()]).execute(transaction).await?;
    }
    for (table, number) in [("pos_identity", "item"), ("pos_identity_recent", "item"), ("item_words", "rowid")] {
        let orphans = format!("DELETE FROM {table} WHERE {number} NOT IN (SELECT id FROM item)");
        db::sql(orphans, []).execute(transaction).await?;
    }
    items::save(transaction, put).await
}
