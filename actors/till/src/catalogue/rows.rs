//! Reading the catalogue's tables. Every look-up goes by an index; statements have few shapes, each prepared once.

use std::collections::HashMap;

use domain::barcode::in_store::InStoreRules;
use domain::ids::OperatorNumber;
use domain::item::word_form;
use messages::codec::from_body;
use messages::v1::catalogue::{BarcodeRule, Item, Operator};
use sea_orm::{ConnectionTrait, DbErr, QueryResult};
use serde::de::DeserializeOwned;

use super::{CHOICES_MAX, Catalogue};
use crate::store::statement;

/// Kinds of `pos_identity`: barcode, item code, PLU.
pub(super) const BARCODE: i32 = 0;
pub(super) const CODE: i32 = 1;
pub(super) const PLU: i32 = 2;

/// An identity of an item: kind and value.
pub(super) type KnownAs<'a> = (i32, &'a str);

/// How many matching names are ranked. A word that matches more is too common to tell goods apart.
const NAMES_LOOKED_AT: i64 = 200;

pub(super) async fn cursor<C: ConnectionTrait>(db: &C, dataset: &str) -> Result<u64, DbErr> {
    let select = statement("SELECT version FROM dataset_cursor WHERE dataset = ?", [dataset.into()]);
    match db.query_one_raw(select).await? {
        Some(row) => u64::try_from(row.try_get_by_index::<i64>(0)?)
            .map_err(|_| DbErr::Custom(format!("the version of {dataset} is negative"))),
        None => Ok(0),
    }
}

/// Resets the cursors of datasets stored in another layout, so that they are reloaded.
pub(super) async fn load_again_unless<C: ConnectionTrait>(db: &C, layout: i64) -> Result<(), DbErr> {
    let other = db.execute_raw(statement("DELETE FROM dataset_cursor WHERE layout <> ?", [layout.into()])).await?;
    if other.rows_affected() > 0 {
        tracing::info!(layout, "the catalogue layout has changed: reloading");
    }
    Ok(())
}

/// The items that have any of these identities, each once: in the order of `ways`, which must not be empty, then by
/// code. A placeholder barcode may be on thousands of items, so only a few are read for each identity.
pub(super) async fn items<C: ConnectionTrait>(db: &C, ways: &[KnownAs<'_>]) -> Result<Vec<Item>, DbErr> {
    let claims = ways.iter().zip(1..).flat_map(|((kind, _), place)| {
        ["pos_identity", "pos_identity_recent"].map(|table| {
            format!(
                "SELECT {place} AS place, item FROM
                    (SELECT item FROM {table} WHERE value = ?{place} AND kind = {kind} LIMIT {CHOICES_MAX})"
            )
        })
    });
    let claims = claims.collect::<Vec<_>>().join(" UNION ALL ");
    let select =
        format!("SELECT claim.place, item.body FROM ({claims}) AS claim CROSS JOIN item ON item.id = claim.item");
    let mut found: Vec<(i64, Item)> = Vec::new();
    for row in db.query_all_raw(statement(&select, ways.iter().map(|(_, value)| (*value).into()))).await? {
        found.push((row.try_get_by_index(0)?, body(&row, 1)?));
    }
    found.sort_by(|a, b| (a.0, &a.1.code).cmp(&(b.0, &b.1.code)));
    Ok(distinct(found.into_iter().map(|(_, item)| item)))
}

/// The first occurrence of each item in a short list.
pub(super) fn distinct(all: impl IntoIterator<Item = Item>) -> Vec<Item> {
    let mut items: Vec<Item> = Vec::new();
    for item in all {
        if items.iter().all(|known| known.code != item.code) {
            items.push(item);
        }
    }
    items
}

/// All bodies of a small table, by key.
pub(super) async fn bodies<C: ConnectionTrait>(db: &C, table: &'static str) -> Result<HashMap<String, Vec<u8>>, DbErr> {
    let rows = db.query_all_raw(statement(&format!("SELECT key, body FROM {table}"), [])).await?;
    rows.iter().map(|row| Ok((row.try_get_by_index(0)?, row.try_get_by_index(1)?))).collect()
}

impl Catalogue {
    pub async fn operator(&self, number: &OperatorNumber) -> Result<Option<Operator>, DbErr> {
        let select = statement("SELECT body FROM operator WHERE number = ?", [number.0.as_str().into()]);
        self.reader().query_one_raw(select).await?.map(|row| body(&row, 0)).transpose()
    }

    /// The operator with this card. Staff lists are short, so a full scan is fine.
    pub async fn operator_by_card(&self, card_hash: &str) -> Result<Option<Operator>, DbErr> {
        for row in self.reader().query_all_raw(statement("SELECT body FROM operator", [])).await? {
            let operator: Operator = body(&row, 0)?;
            if operator.card_hash.as_deref() == Some(card_hash) {
                return Ok(Some(operator));
            }
        }
        Ok(None)
    }

    /// Items whose names contain every word of `text`, whole or as a prefix. An exact match comes first.
    pub async fn by_name(&self, text: &str, limit: usize) -> Result<Vec<Item>, DbErr> {
        let wanted = word_form(text);
        let words = wanted.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
        let query = words.map(|word| format!("\"{word}\"*")).collect::<Vec<_>>().join(" ");
        if query.is_empty() {
            return Ok(Vec::new());
        }
        let select = "SELECT body FROM item WHERE id IN
            (SELECT rowid FROM item_words WHERE item_words MATCH ? ORDER BY rowid LIMIT ?)";
        let rows = self.reader().query_all_raw(statement(select, [query.into(), NAMES_LOOKED_AT.into()])).await?;
        let mut items = rows.iter().map(|row| body(row, 0)).collect::<Result<Vec<Item>, DbErr>>()?;
        items.sort_by_cached_key(|item| {
            let name = word_form(&item.name);
            (name != wanted, !name.starts_with(&wanted), name)
        });
        items.truncate(limit);
        self.repriced(items).await
    }
}

/// Items whose barcode, code or PLU begins with `text`, ordered by that value. An item may come twice.
pub(super) async fn items_by_code<C: ConnectionTrait>(db: &C, text: &str, limit: usize) -> Result<Vec<Item>, DbErr> {
    // Every value with the prefix sorts between the prefix and the prefix followed by the highest character. Each table
    // returns only its first few in index order, so a short prefix never sorts a million rows.
    let select = "SELECT item.body FROM (
            SELECT value, item FROM (SELECT value, item FROM pos_identity
                WHERE value >= ?1 AND value < ?2 ORDER BY value LIMIT ?3) UNION ALL
            SELECT value, item FROM (SELECT value, item FROM pos_identity_recent
                WHERE value >= ?1 AND value < ?2 ORDER BY value LIMIT ?3)) AS claim
        CROSS JOIN item ON item.id = claim.item ORDER BY claim.value LIMIT ?3";
    let limit = i64::try_from(limit).unwrap_or(i64::MAX);
    let values = [text.into(), format!("{text}\u{10ffff}").into(), limit.into()];
    let rows = db.query_all_raw(statement(select, values)).await?;
    rows.iter().map(|row| body(row, 0)).collect()
}

/// The in-store barcode rules. An invalid one is logged and skipped, so that the other labels can still be read.
pub(super) async fn rules<C: ConnectionTrait>(db: &C) -> Result<InStoreRules, DbErr> {
    let rows = db.query_all_raw(statement("SELECT body FROM barcode_rule", [])).await?;
    let mut rules = Vec::with_capacity(rows.len());
    for row in &rows {
        match body::<BarcodeRule>(row, 0).map(|rule| rule.checked()) {
            Ok(Ok(rule)) => rules.push(rule),
            Ok(Err(bad)) => tracing::error!(reason = %bad, "skipping an invalid barcode rule"),
            Err(unreadable) => tracing::error!(reason = %unreadable, "skipping an invalid barcode rule"),
        }
    }
    Ok(InStoreRules::new(rules))
}

pub(super) fn body<T: DeserializeOwned>(row: &QueryResult, column: usize) -> Result<T, DbErr> {
    let bytes: Vec<u8> = row.try_get_by_index(column)?;
    from_body(&bytes).map_err(|error| DbErr::Custom(format!("a row of the catalogue is not readable: {error}")))
}
