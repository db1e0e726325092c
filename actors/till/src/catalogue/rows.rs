//! Reading the catalogue's tables. Every look-up goes by an index; statements have few shapes, each prepared once.

use std::collections::HashMap;
use std::fmt::Write;

use db::{Executor, QueryExt, RawSql, SelectExt};
use domain::barcode::in_store::InStoreRules;
use domain::ids::{OperatorNumber, StoreId};
use domain::item::variant::{VARIANTS_MAX, sort_variants};
use domain::search::{SearchText, fold, is_hyphen};
use domain::text::word_form;
use messages::codec::from_body;
use messages::v1::catalogue::{BarcodeRule, Item, Operator};
use migrations::till::dataset_cursor;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter};
use serde::de::DeserializeOwned;

use super::{CHOICES_MAX, Catalogue};

/// Kinds of `pos_identity`: barcode, item code, PLU, and the code of the item's product.
pub(super) const BARCODE: i32 = 0;
pub(super) const CODE: i32 = 1;
pub(super) const PLU: i32 = 2;
pub(super) const PRODUCT: i32 = 3;

/// An identity of an item: kind and value.
pub(super) type ItemIdentity<'a> = (i32, &'a str);

/// How many matching names are ranked. A word that matches more is too common to tell goods apart.
const RANKED_NAMES_MAX: i64 = 200;

#[derive(FromQueryResult)]
pub(super) struct CatalogueRecord {
    pub(super) key: String,
    pub(super) body: Vec<u8>,
}

#[derive(FromQueryResult)]
struct MatchRow {
    /// This is the position of the matching identity among those asked for.
    place: i64,
    body: Vec<u8>,
}

struct MatchedItem {
    place: i64,
    item: Item,
}

pub(super) async fn cursor(db: &dyn Executor, dataset: &str) -> Result<u64, DbErr> {
    let version = dataset_cursor::Entity::find_by_id(dataset).fetch_optional(db).await?.map_or(0, |row| row.version);
    u64::try_from(version).map_err(|_| DbErr::Custom(format!("the version of {dataset} is negative")))
}

/// Resets the cursors of datasets stored in another layout, so that they are reloaded.
pub(super) async fn reset_outdated_cursors(db: &dyn Executor, layout: i64) -> Result<(), DbErr> {
    let outdated = dataset_cursor::Entity::delete_many().filter(dataset_cursor::Column::Layout.ne(layout));
    if outdated.execute(db).await? > 0 {
        tracing::info!(layout, "the catalogue layout has changed: reloading");
    }
    Ok(())
}

/// Finds the items that have any of these identities, each once: in the order of `identities`, which must not be empty,
/// then by code. A placeholder barcode may be on thousands of items, so only a few are read for each identity.
pub(super) async fn items(db: &dyn Executor, identities: &[ItemIdentity<'_>]) -> Result<Vec<Item>, DbErr> {
    let mut select = String::from("SELECT claim.place, item.body FROM (");
    let mut union = "";
    for ((kind, _), place) in identities.iter().zip(1..) {
        for table in ["pos_identity", "pos_identity_recent"] {
            let claim = format_args!("SELECT item FROM {table} WHERE value = ${place} AND kind = {kind}");
            write!(select, "{union}SELECT {place} AS place, item FROM ({claim} LIMIT {CHOICES_MAX})")
                .expect("a string takes all that is written to it");
            union = " UNION ALL ";
        }
    }
    select.push_str(") AS claim CROSS JOIN item ON item.id = claim.item");

    let values = identities.iter().map(|(_, value)| (*value).into());
    let mut found = Vec::new();
    for row in db::sql(select, values).fetch_rows::<MatchRow>(db).await? {
        found.push(MatchedItem { place: row.place, item: decode(&row.body)? });
    }
    found.sort_by(|a, b| (a.place, &a.item.code).cmp(&(b.place, &b.item.code)));
    Ok(distinct(found.into_iter().map(|matched| matched.item)))
}

/// Returns the variants of a product in the order in which they are offered.
pub(super) async fn variants(db: &dyn Executor, product: &str) -> Result<Vec<Item>, DbErr> {
    let select = format!(
        "SELECT body FROM item WHERE id IN (SELECT item FROM pos_identity WHERE value = $1 AND kind = {PRODUCT}
            UNION SELECT item FROM pos_identity_recent WHERE value = $1 AND kind = {PRODUCT} LIMIT {VARIANTS_MAX})"
    );
    let mut variants = fetch_items(db, db::sql(select, [product.into()])).await?;
    // An earlier release may have changed the row in between, and left the identity that it does not know.
    variants.retain(|item| item.variant_of.as_deref() == Some(product));
    sort_variants(&mut variants);
    Ok(variants)
}

/// Returns the first occurrence of each item in a short list.
pub(super) fn distinct(all: impl IntoIterator<Item = Item>) -> Vec<Item> {
    let mut items: Vec<Item> = Vec::new();
    for item in all {
        if items.iter().all(|known| known.code != item.code) {
            items.push(item);
        }
    }
    items
}

/// Reads all bodies of a small table, by key.
pub(super) async fn bodies(db: &dyn Executor, table: &'static str) -> Result<HashMap<String, Vec<u8>>, DbErr> {
    let rows: Vec<CatalogueRecord> = db::sql(format!("SELECT key, body FROM {table}"), []).fetch_rows(db).await?;
    Ok(rows.into_iter().map(|row| (row.key, row.body)).collect())
}

impl Catalogue {
    pub async fn operator(&self, number: &OperatorNumber) -> Result<Option<Operator>, DbErr> {
        let select = db::sql("SELECT body FROM operator WHERE number = $1", [number.0.as_str().into()]);
        select.fetch_value::<Vec<u8>>(self.reader()).await?.as_deref().map(decode).transpose()
    }

    /// Lists by name those who may sign on in `store`, or returns `None` if they are more than `limit`.
    pub async fn staff_of(&self, store: &StoreId, limit: usize) -> Result<Option<Vec<Operator>>, DbErr> {
        let mut staff = Vec::new();
        for body in db::sql("SELECT body FROM operator", []).fetch_column::<Vec<u8>>(self.reader()).await? {
            staff.extend(Some(decode::<Operator>(&body)?).filter(|operator| operator.works_in(store)));
            if staff.len() > limit {
                return Ok(None);
            }
        }
        staff.sort_by_cached_key(|operator| fold(&operator.name));
        Ok(Some(staff))
    }

    /// Finds the operator with this card. Staff lists are short, so a full scan is fine.
    pub async fn operator_by_card(&self, card_hash: &str) -> Result<Option<Operator>, DbErr> {
        for body in db::sql("SELECT body FROM operator", []).fetch_column::<Vec<u8>>(self.reader()).await? {
            let operator: Operator = decode(&body)?;
            if operator.card_hash.as_deref() == Some(card_hash) {
                return Ok(Some(operator));
            }
        }
        Ok(None)
    }

    /// Finds items whose names contain every word of `text`, whole or as a prefix. An exact match comes first.
    pub async fn by_name(&self, text: &str, limit: usize) -> Result<Vec<Item>, DbErr> {
        let mut items = items_by_name(self.reader(), text).await?;
        items.truncate(limit);
        self.repriced(items).await
    }
}

fn words_of(form: &str) -> impl Iterator<Item = &str> {
    form.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// "Pont-l’Évêque" gives itself and "l’Évêque".
fn tails_of(word: &str) -> impl Iterator<Item = &str> {
    let signs = word.match_indices(is_hyphen);
    [word].into_iter().chain(signs.map(|(at, sign)| &word[at + sign.len()..]))
}

/// Returns the words by whose beginnings a name is found: "l’Été" gives "l", "été", "ete" and "lete". Those that are not
/// folded come first, and serve a till that goes back to an earlier release.
pub(super) fn indexed_words(name: &str) -> Vec<String> {
    let mut words = Vec::from_iter(words_of(&word_form(name)).map(str::to_owned));
    let folded_parts = Vec::from_iter(words.iter().flat_map(|word| word.split('ʼ')).map(fold));
    let tails = Vec::from_iter(name.split_whitespace().flat_map(tails_of).map(fold));
    for word in folded_parts.iter().map(String::as_str).chain(tails.iter().flat_map(|tail| words_of(tail))) {
        if !word.is_empty() && words.iter().all(|known| known != word) {
            words.push(word.to_owned());
        }
    }
    words
}

pub(super) fn typed_words(text: &SearchText) -> impl Iterator<Item = &str> {
    text.words().iter().flat_map(|word| words_of(word))
}

/// Returns the items of [`Catalogue::by_name`] with their own prices.
pub(super) async fn items_by_name(db: &dyn Executor, text: &str) -> Result<Vec<Item>, DbErr> {
    let query = typed_words(&SearchText::new(text)).map(|word| format!("\"{word}\"*")).collect::<Vec<_>>().join(" ");
    if query.is_empty() {
        return Ok(Vec::new());
    }

    let select = "SELECT body FROM item WHERE id IN
        (SELECT rowid FROM item_words WHERE item_words MATCH $1 ORDER BY rowid LIMIT $2)";
    let mut items = fetch_items(db, db::sql(select, [query.into(), RANKED_NAMES_MAX.into()])).await?;
    let wanted = fold(text);
    items.sort_by_cached_key(|item| {
        let name = fold(&item.name);
        (name != wanted, !name.starts_with(&wanted), name)
    });
    Ok(items)
}

/// Finds items whose barcode, code, PLU or product code begins with `text`, ordered by that value. An item may come twice.
pub(super) async fn items_by_code(db: &dyn Executor, text: &str, limit: usize) -> Result<Vec<Item>, DbErr> {
    // Every value with the prefix sorts between the prefix and the prefix followed by the highest character. Each table
    // returns only its first few in index order, so a short prefix never sorts a million rows.
    let select = "SELECT item.body FROM (
            SELECT value, item FROM (SELECT value, item FROM pos_identity
                WHERE value >= $1 AND value < $2 ORDER BY value LIMIT $3) UNION ALL
            SELECT value, item FROM (SELECT value, item FROM pos_identity_recent
                WHERE value >= $1 AND value < $2 ORDER BY value LIMIT $3)) AS claim
        CROSS JOIN item ON item.id = claim.item ORDER BY claim.value LIMIT $3";
    let limit = i64::try_from(limit).unwrap_or(i64::MAX);
    let values = [text.into(), format!("{text}\u{10ffff}").into(), limit.into()];
    fetch_items(db, db::sql(select, values)).await
}

async fn fetch_items(db: &dyn Executor, bodies: RawSql) -> Result<Vec<Item>, DbErr> {
    bodies.fetch_column::<Vec<u8>>(db).await?.iter().map(|body| decode(body)).collect()
}

/// Reads the in-store barcode rules. An invalid one is logged and skipped, so that the other labels can still be read.
pub(super) async fn rules(db: &dyn Executor) -> Result<InStoreRules, DbErr> {
    // With the cast, a value of another type spoils only its own rule.
    let bodies: Vec<Vec<u8>> = db::sql("SELECT CAST(body AS BLOB) FROM barcode_rule", []).fetch_column(db).await?;
    let mut rules = Vec::with_capacity(bodies.len());
    for body in &bodies {
        match decode::<BarcodeRule>(body).map(|rule| rule.checked()) {
            Ok(Ok(rule)) => rules.push(rule),
            Ok(Err(bad)) => tracing::error!(reason = %bad, "skipping an invalid barcode rule"),
            Err(unreadable) => tracing::error!(reason = %unreadable, "skipping an invalid barcode rule"),
        }
    }
    Ok(InStoreRules::new(rules))
}

pub(super) fn decode<T: DeserializeOwned>(body: &[u8]) -> Result<T, DbErr> {
    from_body(body).map_err(|error| DbErr::Custom(format!("a row of the catalogue is not readable: {error}")))
}
