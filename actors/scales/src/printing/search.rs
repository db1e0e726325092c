//! Finds items of the store's catalogue for a list of labels. It needs no line to the head office.

use db::Executor;
use domain::barcode::spellings;
use domain::ids::ItemCode;
use domain::search::SearchText;
use link::datasets::encoded;
use messages::codec::from_body;
use messages::v1::catalogue::{ITEMS, Item};
use sea_orm::DbErr;

const FOUND_MAX: usize = 5_000;
const PAGE_ROWS: u64 = 2_000;

pub(crate) enum LabelSearchResult {
    Codes(Vec<ItemCode>),
    TooMany,
}

/// Finds the item with this code, or else those with this barcode or of this product, or else those whose name has all the words.
pub(crate) async fn find(db: &dyn Executor, typed: &str) -> Result<LabelSearchResult, DbErr> {
    if encoded::row(db, ITEMS, typed).await?.is_some() {
        return Ok(LabelSearchResult::Codes(vec![ItemCode(typed.to_owned())]));
    }
    let barcodes = spellings(typed);
    let words = SearchText::new(typed);
    let mut by_code = Vec::new();
    let mut by_name = Vec::new();
    let mut after = None;
    loop {
        let mut rows = encoded::page(db, ITEMS, "", after.as_deref(), PAGE_ROWS).await?;
        for row in &rows {
            let item: Item = from_body(&row.body).map_err(|error| DbErr::Custom(error.to_string()))?;
            if item.variant_of.as_deref() == Some(typed) || item.barcodes.iter().any(|own| barcodes.contains(own)) {
                by_code.push(item);
            } else if by_name.len() < FOUND_MAX && words.matches(&item.name) {
                by_name.push(item);
            }
        }
        let Some(last) = rows.pop().filter(|_| by_code.len() < FOUND_MAX) else { break };
        after = Some(last.key);
    }

    let mut items = if by_code.is_empty() { by_name } else { by_code };
    if items.len() >= FOUND_MAX {
        return Ok(LabelSearchResult::TooMany);
    }
    items.sort_by(|first, second| first.name.cmp(&second.name));
    Ok(LabelSearchResult::Codes(items.into_iter().map(|item| item.code).collect()))
}
