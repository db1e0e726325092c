//! Paged queries on the head office's catalogue.

use domain::ids::StoreId;
use domain::search::SearchText;
use link::datasets::encoded::{self, LiveDatasetRow};
use link::datasets::read::{by_keys, items_with_barcode};
use messages::codec::from_body;
use messages::v1::catalogue::{BARCODE_RULES, BarcodeRule, ITEMS, Item, OPERATORS, Operator};
use messages::v1::settings::TILL_SETTINGS;
use sea_orm::{DatabaseConnection, DbErr};
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::requests::SettingsKey;
use crate::sections::SectionKind;

pub const PAGE_ROWS_MAX: usize = 200;
/// A search by name stops after scanning this many rows (about 0.1 s) and returns what it has found.
pub const SEARCHED_ROWS_MAX: u64 = 20_000;
/// Rows read at once while searching.
const SEARCH_STEP_ROWS: u64 = 2_000;
/// A search text with fewer digits is not looked up as a barcode, which reads the whole catalogue.
const BARCODE_DIGITS_MIN: usize = 5;

/// A page of items in the order of their codes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ItemPage {
    pub items: Vec<Item>,
    /// Where the next page begins; `None` at the end.
    pub next_after: Option<String>,
    /// The search stopped before filling the page; there may be more matches after `next_after`.
    pub cut_short: bool,
}

/// Items after the code `after` whose code starts with `code_prefix` and whose name contains `name_part`, ignoring the
/// case and spacing of the name. If `name_part` is a barcode, the items that have it are found instead.
pub async fn items(
    db: &DatabaseConnection,
    code_prefix: &str,
    name_part: &str,
    after: Option<&str>,
    limit: usize,
) -> Result<ItemPage, DbErr> {
    let limit = limit.clamp(1, PAGE_ROWS_MAX);
    let search_text = SearchText::new(name_part);
    let as_barcode = name_part.split_whitespace().collect::<String>();
    if after.is_none() && as_barcode.bytes().filter(u8::is_ascii_digit).count() >= BARCODE_DIGITS_MIN {
        let mut items = items_with_barcode(db, &as_barcode).await?;
        items.retain(|item| item.code.0.starts_with(code_prefix));
        if !items.is_empty() {
            return Ok(ItemPage { items, ..ItemPage::default() });
        }
    }

    let mut page = ItemPage::default();
    let mut last_code = after.map(str::to_owned);
    let mut searched = 0;
    let step = if search_text.is_empty() { limit as u64 + 1 } else { SEARCH_STEP_ROWS };
    loop {
        let rows = encoded::page(db, ITEMS, code_prefix, last_code.as_deref(), step).await?;
        let at_end = (rows.len() as u64) < step;
        searched += rows.len() as u64;
        for row in rows {
            let item: Item = decode(ITEMS, &row)?;
            if search_text.is_empty() || search_text.matches(&item.name) {
                if page.items.len() == limit {
                    page.next_after = last_code;
                    return Ok(page);
                }
                page.items.push(item);
            }
            last_code = Some(row.key);
        }
        if at_end {
            return Ok(page);
        }
        if searched >= SEARCHED_ROWS_MAX {
            page.next_after = last_code;
            page.cut_short = true;
            return Ok(page);
        }
    }
}

/// Reads the whole catalogue in the order of its codes, a few thousand items at a time.
#[derive(Default)]
pub(crate) struct CatalogueScan {
    after: Option<String>,
}

impl CatalogueScan {
    pub(crate) async fn next(&mut self, db: &DatabaseConnection) -> Result<Option<Vec<Item>>, DbErr> {
        self.next_where(db, |_| true).await
    }

    /// Decodes only the items whose code is `wanted`.
    pub(crate) async fn next_where(
        &mut self,
        db: &DatabaseConnection,
        wanted: impl Fn(&str) -> bool,
    ) -> Result<Option<Vec<Item>>, DbErr> {
        let Some(rows) = self.next_rows(db, ITEMS).await? else { return Ok(None) };
        rows.iter().filter(|row| wanted(&row.key)).map(|row| decode(ITEMS, row)).collect::<Result<_, _>>().map(Some)
    }

    /// Returns the next live rows of any dataset without decoding them.
    pub(crate) async fn next_rows(
        &mut self,
        db: &DatabaseConnection,
        dataset: &str,
    ) -> Result<Option<Vec<LiveDatasetRow>>, DbErr> {
        let rows = encoded::page(db, dataset, "", self.after.as_deref(), SEARCH_STEP_ROWS).await?;
        let Some(last) = rows.last() else { return Ok(None) };
        self.after = Some(last.key.clone());
        Ok(Some(rows))
    }
}

pub async fn item(db: &DatabaseConnection, code: &str) -> Result<Option<Item>, DbErr> {
    encoded::row(db, ITEMS, code).await?.map(|row| decode(ITEMS, &row)).transpose()
}

/// Returns the items in the order of `codes`, each once. Unknown codes are left out.
pub async fn with_codes(db: &DatabaseConnection, codes: &[String]) -> Result<Vec<Item>, DbErr> {
    let mut found = by_keys::<Item>(db, ITEMS, Vec::from_iter(codes.iter().map(String::as_str))).await?;
    Ok(codes.iter().filter_map(|code| found.remove(code)).collect())
}

/// The in-store barcode rules; a shop has a handful.
pub async fn barcode_rules(db: &DatabaseConnection) -> Result<Vec<BarcodeRule>, DbErr> {
    encoded::page(db, BARCODE_RULES, "", None, PAGE_ROWS_MAX as u64)
        .await?
        .iter()
        .map(|row| decode(BARCODE_RULES, row))
        .collect()
}

/// A page of operators, ordered by number, starting after `after`.
pub async fn operators(db: &DatabaseConnection, after: Option<&str>, limit: usize) -> Result<Vec<Operator>, DbErr> {
    let limit = limit.clamp(1, PAGE_ROWS_MAX) as u64;
    encoded::page(db, OPERATORS, "", after, limit).await?.iter().map(|row| decode(OPERATORS, row)).collect()
}

pub async fn operator(db: &DatabaseConnection, number: &str) -> Result<Option<Operator>, DbErr> {
    encoded::row(db, OPERATORS, number).await?.map(|row| decode(OPERATORS, &row)).transpose()
}

/// A page of the keys of published till settings ("cash", "cash/S0012"), starting after `after`.
pub async fn till_settings(db: &DatabaseConnection, after: Option<&str>, limit: usize) -> Result<Vec<String>, DbErr> {
    let limit = limit.clamp(1, PAGE_ROWS_MAX) as u64;
    Ok(encoded::page(db, TILL_SETTINGS, "", after, limit).await?.into_iter().map(|row| row.key).collect())
}

/// The codes of the first `limit` stores that have a `section` of their own.
pub async fn stores_with_section(db: &DatabaseConnection, section: &str, limit: u64) -> Result<Vec<String>, DbErr> {
    let prefix = format!("{section}/");
    let rows = encoded::page(db, TILL_SETTINGS, &prefix, None, limit).await?;
    Ok(rows.iter().filter_map(|row| row.key.strip_prefix(&prefix)).map(str::to_owned).collect())
}

/// The section published for exactly this store, or for the chain. There is no fallback.
pub async fn till_section(
    db: &DatabaseConnection,
    section: SectionKind,
    store: Option<&StoreId>,
) -> Result<Option<Value>, DbErr> {
    let key = SettingsKey { section: section.name.to_owned(), store: store.cloned() }.to_string();
    let row = encoded::row(db, TILL_SETTINGS, &key).await?;
    row.map(|row| section.json(&row.body).map_err(|error| unreadable(TILL_SETTINGS, &row, &error))).transpose()
}

fn decode<T: DeserializeOwned>(dataset: &str, row: &LiveDatasetRow) -> Result<T, DbErr> {
    from_body(&row.body).map_err(|error| unreadable(dataset, row, &error))
}

fn unreadable(dataset: &str, row: &LiveDatasetRow, error: &dyn std::fmt::Display) -> DbErr {
    DbErr::Custom(format!("row \"{}\" of {dataset}: {error}", row.key))
}
