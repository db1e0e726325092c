//! Comparing the catalogue with the store's: reads all stored rows and repairs the items that differ.
//!
//! A manual edit may have left anything behind, so a wrong item is deleted with all its index entries and inserted
//! again.

use std::collections::HashMap;

use domain::ids::ItemCode;
use link::datasets::DatasetRow;
use link::datasets::digest::Buckets;
use messages::codec::from_body;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr, Value};
use serde::Deserialize;

use super::items;
use super::sink::BodyTable;
use crate::store::statement;

const PAGE_ROWS: i64 = 2_000;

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
    pub(super) async fn read<C: ConnectionTrait>(
        db: &C,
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

/// Calls `look` with the id and content of every row. An unreadable item has an empty key.
pub(super) async fn for_each_row<C: ConnectionTrait>(
    db: &C,
    table: Option<BodyTable>,
    mut look: impl FnMut(i64, DatasetRow),
) -> Result<(), DbErr> {
    let (first, select) = match table {
        None => (Value::from(0_i64), "SELECT id, version, body FROM item WHERE id > ? ORDER BY id LIMIT ?".to_owned()),
        Some(BodyTable { table, key }) => (
            Value::from(""),
            format!("SELECT {key}, version, body FROM {table} WHERE {key} > ? ORDER BY {key} LIMIT ?"),
        ),
    };
    let mut after = first;
    loop {
        let page = db.query_all_raw(statement(&select, [after.clone(), PAGE_ROWS.into()])).await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = match table {
            None => last.try_get_by_index::<i64>(0)?.into(),
            Some(_) => last.try_get_by_index::<String>(0)?.into(),
        };
        for row in &page {
            let body: Vec<u8> = row.try_get_by_index(2)?;
            let (id, key) = match table {
                None => (
                    row.try_get_by_index(0)?,
                    from_body::<ItemKey>(&body).map_or_else(|_| String::new(), |key| key.code.0),
                ),
                Some(_) => (0, row.try_get_by_index(0)?),
            };
            let version = row.try_get_by_index::<i64>(1)?.cast_unsigned();
            look(id, DatasetRow { key, version, deleted: false, body });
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
        transaction.execute_raw(statement("DELETE FROM item WHERE id = ?", [id.into()])).await?;
    }
    for (table, number) in [("pos_identity", "item"), ("pos_identity_recent", "item"), ("item_words", "rowid")] {
        let orphans = format!("DELETE FROM {table} WHERE {number} NOT IN (SELECT id FROM item)");
        transaction.execute_raw(statement(&orphans, [])).await?;
    }
    items::save(transaction, put).await
}
