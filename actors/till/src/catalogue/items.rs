//! Writing items, with the barcodes and the words by which they are found.
//!
//! An item's previous identities are read from its old row, so no table needs an index by item. A barcode shared by two
//! items is indexed for both.

use std::collections::{BTreeSet, HashMap};

use db::QueryExt;
use db::database::Database;
use domain::barcode::identity;
use domain::search::fold;
use domain::text::word_form;
use link::datasets::DatasetRow;
use messages::codec::from_body;
use messages::v1::catalogue::Item;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult, Value};

use super::rows::{BARCODE, CODE, PLU, PRODUCT, indexed_words};
use super::sink::{batch_of, insert, signed};

/// How many identities collect in the small table before they move to the large one: enough to spread each page write
/// over many rows, few enough to move in a fraction of a second.
const IDENTITIES_RECENT_MAX: i64 = 100_000;
/// From this `user_version` of the file on, packs and products are among the identities, and names have folded words.
const INDEX_VERSION: i64 = 3;
const REINDEXED_PAGE_ROWS: usize = 1_000;

#[derive(FromQueryResult)]
struct ItemBody {
    id: i64,
    body: Vec<u8>,
}

#[derive(FromQueryResult)]
struct ItemRow {
    code: String,
    id: i64,
    body: Vec<u8>,
}

/// An item that is already stored.
struct StoredItem {
    id: i64,
    /// `None` if its row cannot be read; then nothing points to it.
    item: Option<Item>,
}

/// Rows collected for batch inserts.
#[derive(Default)]
struct ItemWrites {
    items: Vec<[Value; 3]>,
    identities: Vec<[Value; 3]>,
    words: Vec<[Value; 2]>,
}

pub(super) async fn save(transaction: &DatabaseTransaction, changes: Vec<DatasetRow>) -> Result<(), DbErr> {
    let last_id = last_id(transaction).await?;
    let mut stored = if last_id == 0 { HashMap::new() } else { stored_items(transaction, &changes).await? };
    let mut next_id = last_id + 1;
    let mut writes = ItemWrites::default();
    for change in changes {
        let old = stored.remove(&change.key);
        let Some(item) = decode_item(&change) else {
            if let Some(old) = old {
                delete(transaction, &old).await?;
            }
            continue;
        };

        let id = old.as_ref().map_or(next_id, |old| old.id);
        next_id = next_id.max(id + 1);
        let (old_identities, old_words) = match old.and_then(|old| old.item) {
            Some(old) => (identities(&old), Some(indexed_words(&old.name).join(" "))),
            None => (BTreeSet::new(), None),
        };
        let new_identities = identities(&item);
        for (kind, value) in old_identities.difference(&new_identities) {
            delete_identity(transaction, *kind, value, id).await?;
        }
        for (kind, value) in new_identities.difference(&old_identities) {
            writes.identities.push([value.as_str().into(), (*kind).into(), id.into()]);
        }

        let words = indexed_words(&item.name).join(" ");
        if old_words.as_ref() != Some(&words) {
            if old_words.is_some() {
                delete_words(transaction, id).await?;
            }
            writes.words.push([id.into(), words.into()]);
        }
        writes.items.push([id.into(), signed(change.version)?.into(), change.body.into()]);
    }
    write(transaction, writes).await
}

/// Indexes, once, what an earlier release has left out of the items that it has stored.
pub(super) async fn update_index(database: &Database) -> Result<(), DbErr> {
    let version = db::sql("PRAGMA user_version", []).fetch_value::<i64>(&database.writer).await?;
    if version >= Some(INDEX_VERSION) {
        return Ok(());
    }

    let transaction = database.begin().await?;
    let select = format!("SELECT id, body FROM item WHERE id > $1 ORDER BY id LIMIT {REINDEXED_PAGE_ROWS}");
    let mut after_id = 0_i64;
    loop {
        let page = db::sql(select.clone(), [after_id.into()]).fetch_rows::<ItemBody>(&transaction).await?;
        let Some(last) = page.last() else { break };
        after_id = last.id;
        let mut writes = ItemWrites::default();
        for row in page {
            let Ok(item) = from_body::<Item>(&row.body) else { continue };
            if fold(&item.name) != word_form(&item.name) {
                delete_words(&transaction, row.id).await?;
                writes.words.push([row.id.into(), indexed_words(&item.name).join(" ").into()]);
            }
            let packs = item.pack_barcodes.iter().map(|pack| (BARCODE, identity(&pack.barcode)));
            for (kind, value) in packs.chain(item.variant_of.map(|product| (PRODUCT, product))) {
                writes.identities.push([value.into(), kind.into(), row.id.into()]);
            }
        }
        write(&transaction, writes).await?;
    }
    db::sql(format!("PRAGMA user_version = {INDEX_VERSION}"), []).execute(&transaction).await?;
    transaction.commit().await
}

/// Returns the item in a change, or `None` if it is deleted or cannot be decoded: goods with an unknown price are not
/// sold.
fn decode_item(change: &DatasetRow) -> Option<Item> {
    if change.deleted {
        return None;
    }
    from_body(&change.body)
        .inspect_err(
            |error| tracing::error!(code = %change.key, reason = %error, "an item cannot be read and is not sold"),
        )
        .ok()
}

fn identities(item: &Item) -> BTreeSet<(i32, String)> {
    let barcodes = item.all_barcodes().map(|barcode| (BARCODE, identity(barcode)));
    let plu = item.plu.map(|plu| (PLU, plu.to_string()));
    let product = item.variant_of.clone().map(|product| (PRODUCT, product));
    barcodes.chain(plu).chain(product).chain([(CODE, item.code.0.clone())]).collect()
}

async fn write(transaction: &DatabaseTransaction, mut writes: ItemWrites) -> Result<(), DbErr> {
    // Inserting in index order visits each page once.
    writes.identities.sort_by(|a, b| text(&a[0]).cmp(text(&b[0])));
    let newer = "ON CONFLICT (id) DO UPDATE SET version = excluded.version, body = excluded.body";
    insert(transaction, "INSERT INTO item (id, version, body)", writes.items, newer).await?;
    insert(transaction, "INSERT OR IGNORE INTO pos_identity_recent (value, kind, item)", writes.identities, "").await?;
    insert(transaction, "INSERT INTO item_words (rowid, name)", writes.words, "").await?;

    let count = db::sql("SELECT COUNT(*) FROM pos_identity_recent", []).fetch_value::<i64>(transaction).await?;
    if count.unwrap_or(0) > IDENTITIES_RECENT_MAX {
        settle(transaction).await?;
    }
    Ok(())
}

/// Move the recent identities to the large table.
pub(super) async fn settle(transaction: &DatabaseTransaction) -> Result<(), DbErr> {
    let settle = "INSERT OR IGNORE INTO pos_identity SELECT value, kind, item FROM pos_identity_recent";
    db::sql(settle, []).execute(transaction).await?;
    db::sql("DELETE FROM pos_identity_recent", []).execute(transaction).await?;
    Ok(())
}

fn text(value: &Value) -> &str {
    if let Value::String(Some(text)) = value { text } else { "" }
}

async fn last_id(transaction: &DatabaseTransaction) -> Result<i64, DbErr> {
    Ok(db::sql("SELECT MAX(id) FROM item", []).fetch_value(transaction).await?.unwrap_or(0))
}

/// Reads the stored versions of the changed items, by code.
async fn stored_items(
    transaction: &DatabaseTransaction,
    changes: &[DatasetRow],
) -> Result<HashMap<String, StoredItem>, DbErr> {
    let mut stored = HashMap::new();
    let mut left = changes;
    while !left.is_empty() {
        let (batch, rest) = left.split_at(batch_of(left.len()));
        left = rest;
        let select = format!(
            "WITH wanted (kind, value) AS (VALUES {}), claim (value, item) AS (
                SELECT value, item FROM wanted CROSS JOIN pos_identity USING (kind, value) UNION
                SELECT value, item FROM wanted CROSS JOIN pos_identity_recent USING (kind, value))
            SELECT claim.value AS code, item.id, item.body FROM claim CROSS JOIN item ON item.id = claim.item",
            vec![format!("({CODE}, ?)"); batch.len()].join(", ")
        );
        let codes = batch.iter().map(|change| change.key.as_str().into());
        for row in db::sql(select, codes).fetch_rows::<ItemRow>(transaction).await? {
            stored.insert(row.code, StoredItem { id: row.id, item: from_body(&row.body).ok() });
        }
    }
    Ok(stored)
}

async fn delete(transaction: &DatabaseTransaction, old: &StoredItem) -> Result<(), DbErr> {
    for (kind, value) in old.item.iter().flat_map(identities) {
        delete_identity(transaction, kind, &value, old.id).await?;
    }
    delete_words(transaction, old.id).await?;
    db::sql("DELETE FROM item WHERE id = $1", [old.id.into()]).execute(transaction).await?;
    Ok(())
}

async fn delete_identity(transaction: &DatabaseTransaction, kind: i32, value: &str, id: i64) -> Result<(), DbErr> {
    for delete in [
        "DELETE FROM pos_identity WHERE value = $1 AND kind = $2 AND item = $3",
        "DELETE FROM pos_identity_recent WHERE value = $1 AND kind = $2 AND item = $3",
    ] {
        db::sql(delete, [value.into(), kind.into(), id.into()]).execute(transaction).await?;
    }
    Ok(())
}

async fn delete_words(transaction: &DatabaseTransaction, id: i64) -> Result<(), DbErr> {
    db::sql("DELETE FROM item_words WHERE rowid = $1", [id.into()]).execute(transaction).await?;
    Ok(())
}
