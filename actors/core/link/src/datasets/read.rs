//! Reads the datasets that a server holds, as values.

use std::collections::BTreeMap;

use db::{Executor, QueryExt, SelectExt};
use domain::barcode;
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::{ITEMS, Item};
use migrations::link::dataset_row::Column;
use sea_orm::{ColumnTrait, DbErr, QueryFilter};
use serde::de::DeserializeOwned;

use super::encoded::{self, LiveDatasetRow, live};

const PAGE_ROWS: usize = 2_000;
/// A short barcode is part of many rows, and only this many of them are read.
const BARCODE_CANDIDATES_MAX: u64 = 20_000;
const BARCODE_ITEMS_MAX: usize = 200;

fn decode_row<T: DeserializeOwned>(key: &str, body: &[u8]) -> Result<T, DbErr> {
    from_body(body).map_err(|error| DbErr::Custom(format!("the row \"{key}\" cannot be read: {error}")))
}

/// Passes every row to `visit`, a page at a time.
pub async fn scan<T: DeserializeOwned>(
    db: &dyn Executor,
    dataset: &str,
    mut visit: impl FnMut(String, T),
) -> Result<(), DbErr> {
    let mut after = String::new();
    loop {
        let page = encoded::page(db, dataset, "", Some(&after), PAGE_ROWS as u64).await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = last.key.clone();
        for LiveDatasetRow { key, body } in page {
            let row = decode_row(&key, &body)?;
            visit(key, row);
        }
    }
}

/// Keys that are not there are left out.
pub async fn by_keys<T: DeserializeOwned>(
    db: &dyn Executor,
    dataset: &str,
    keys: impl IntoIterator<Item = &str>,
) -> Result<BTreeMap<String, T>, DbErr> {
    // PostgreSQL takes no text with a zero in it.
    let keys: Vec<&str> = keys.into_iter().filter(|key| !key.contains('\0')).collect();
    let mut found = Vec::new();
    for chunk in keys.chunks(PAGE_ROWS) {
        let rows: Vec<LiveDatasetRow> = live(dataset).filter(Column::Key.is_in(chunk.to_vec())).fetch_rows(db).await?;
        for LiveDatasetRow { key, body } in rows {
            let row = decode_row(&key, &body)?;
            found.push((key, row));
        }
    }
    Ok(found.into_iter().collect())
}

/// Whether the dataset has a row with this key that is not deleted.
pub async fn contains_key(db: &dyn Executor, dataset: &str, key: &str) -> Result<bool, DbErr> {
    Ok(live(dataset).filter(Column::Key.eq(key)).fetch_count(db).await? > 0)
}

/// Counts the rows that are not deleted.
pub async fn count(db: &dyn Executor, dataset: &str) -> Result<u64, DbErr> {
    live(dataset).fetch_count(db).await
}

/// Returns up to 200 items that have this barcode in any of its forms. The database scans the stored bytes.
pub async fn items_with_barcode(db: &dyn Executor, wanted: &str) -> Result<Vec<Item>, DbErr> {
    let spellings = barcode::spellings(wanted);
    let patterns = if let [only] = spellings.as_slice() {
        // With its length before it, a short code does not match inside longer ones.
        vec![to_body(only)]
    } else {
        let shortest =
            spellings.iter().filter(|form| !spellings.iter().any(|rest| form.strip_prefix('0') == Some(rest)));
        shortest.map(|form| form.as_bytes().to_vec()).collect()
    };

    let rows = encoded::containing(db, ITEMS, patterns, BARCODE_CANDIDATES_MAX).await?;
    let mut items = rows.iter().map(|row| decode_row(&row.key, &row.body)).collect::<Result<Vec<Item>, DbErr>>()?;
    items.retain(|item| item.all_barcodes().any(|barcode| spellings.contains(barcode)));
    items.sort_by(|a, b| a.code.0.cmp(&b.code.0));
    items.truncate(BARCODE_ITEMS_MAX);
    Ok(items)
}
