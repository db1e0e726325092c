//! Keeps the list of each store's places, and gives its documents and movements the spelling of that list.

use std::collections::{BTreeMap, BTreeSet};

use db::json::to_json;
use db::{Executor, QueryExt};
use domain::stock::document::{StockDocument, StockDocumentKind};
use domain::text::is_same_name;
use domain::validation_error;
use sea_orm::{DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};
use web::texts::{Language, Localizer};

use super::{body, booking, queries, store};
use crate::ledger::{self, PostingCause};
use crate::recovery::setup::SetupStep;
use crate::rows::values;
use crate::rules::StockMovement;
use crate::rules::document::places::StorePlaces;
use crate::{Stock, StockError, StockTransaction, settings};

/// This setting is true once the places that documents name are on the lists.
const IS_LISTED: &str = "places-listed";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PlaceChange {
    Add { name: String },
    Rename { place: String, name: String },
    Remove { place: String },
}

fn key_of(store: &str) -> String {
    format!("places {store}")
}

pub(crate) async fn of_store(db: &dyn Executor, store: &str) -> Result<StorePlaces, DbErr> {
    settings::read(db, &key_of(store)).await
}

/// People also call the sales floor what our pages call it.
fn is_sales_floor(name: &str) -> bool {
    let is_its_name = |language| {
        let known = Localizer::new(&crate::TEXTS, language).tr("sales-floor");
        is_same_name(&known, name)
    };
    name.is_empty() || Language::ALL.into_iter().any(is_its_name)
}

/// Returns the fields of a document that name a place other than by the empty name of the sales floor.
fn named_places(document: &mut StockDocument) -> Vec<&mut String> {
    let destination = (document.kind == StockDocumentKind::Move).then_some(&mut document.party);
    [&mut document.place].into_iter().chain(destination).filter(|name| !name.is_empty()).collect()
}

/// Gives a draft's places their spelling. One that the list lacks is added to it.
pub(crate) async fn admit(change: &StockTransaction, draft: &mut StockDocument) -> Result<(), StockError> {
    if named_places(draft).is_empty() {
        return Ok(());
    }
    let mut places = of_store(&change.transaction, &draft.store).await?;
    for name in named_places(draft) {
        *name = if is_sales_floor(name) { String::new() } else { places.admit(name)? };
    }
    Ok(settings::write(&change.transaction, &key_of(&draft.store), to_json(&places)).await?)
}

fn may_name_place() -> String {
    format!("state <> 'deleted' AND (kind = 'move' OR {})", body::MAY_HAVE_PLACE)
}

/// Rewrites the documents and movements that spell a place otherwise than `places`, and stores that list.
async fn respell(change: &StockTransaction, store_code: &str, mut places: StorePlaces) -> Result<(), DbErr> {
    let transaction = &change.transaction;
    let text = format!("SELECT id FROM stock_document WHERE store = $1 AND {} ORDER BY id", may_name_place());
    let mut spellings = BTreeMap::<String, String>::new();
    let mut changed = BTreeSet::new();
    for id in db::sql(text, values![store_code]).fetch_column::<i64>(transaction).await? {
        let Some(mut document) = queries::by_ids(transaction, &[id]).await?.pop() else { continue };
        for name in named_places(&mut document) {
            let listed = || if is_sales_floor(name) { String::new() } else { places.spelling(name) };
            let spelling = spellings.entry(name.clone()).or_insert_with(listed);
            if name != spelling {
                name.clone_from(spelling);
                changed.insert(id);
            }
        }
        if changed.contains(&id) {
            store(change, &mut document).await?;
        }
    }

    spellings.retain(|old, new| old != new);
    for (old, new) in spellings {
        let text = "UPDATE stock_movement SET place = $1 WHERE store = $2 AND place = $3";
        db::sql(text, values![new, store_code, old]).execute(transaction).await?;
    }
    fold_again(change, store_code, changed).await?;
    settings::write(transaction, &key_of(store_code), to_json(&places)).await
}

/// Books each item's first movement of these documents again, which computes its stock anew from there.
async fn fold_again(change: &StockTransaction, store: &str, documents: BTreeSet<i64>) -> Result<(), DbErr> {
    let mut first = BTreeMap::<String, StockMovement>::new();
    for id in documents {
        for row in ledger::of_document(&change.transaction, id).await? {
            let movement = row.movement;
            if movement.store == store && first.get(&movement.item).is_none_or(|known| movement.key < known.key) {
                first.insert(movement.item.clone(), movement);
            }
        }
    }
    if first.is_empty() {
        return Ok(());
    }
    let within_store = StockDocument::new(StockDocumentKind::Move, store);
    booking::book(change, &within_store, first.into_values().collect(), PostingCause::Rebuild).await
}

#[derive(FromQueryResult)]
struct PlaceStock {
    place: String,
    items: i64,
}

/// Counts the items whose stock is not zero, for each place that has any. The sales floor is left out.
pub(crate) async fn stocked_items(db: &dyn Executor, store: &str) -> Result<BTreeMap<String, i64>, DbErr> {
    let text = "SELECT place, COUNT(*) AS items FROM ( \
                    SELECT place FROM stock_movement WHERE store = $1 AND place <> '' \
                    GROUP BY place, item HAVING SUM(quantity) <> 0 \
                ) stocked GROUP BY place";
    let rows: Vec<PlaceStock> = db::sql(text, values![store]).fetch_rows(db).await?;
    Ok(rows.into_iter().map(|row| (row.place, row.items)).collect())
}

impl Stock {
    /// Makes the lists from documents that were stored while places were free text, once for a database. Spellings of
    /// one name become one place, and their stock is computed again. Closed days keep their sums.
    pub async fn list_places(&self) -> Result<(), DbErr> {
        let reader = &self.database.reader;
        if settings::read::<bool>(reader, IS_LISTED).await? {
            return Ok(());
        }
        let text = format!("SELECT DISTINCT store FROM stock_document WHERE {}", may_name_place());
        for store in db::sql(text, []).fetch_column::<String>(reader).await? {
            let change = self.begin().await?;
            let places = of_store(&change.transaction, &store).await?;
            Box::pin(respell(&change, &store, places)).await?;
            change.transaction.commit().await?;
        }
        settings::write(&self.database.writer, IS_LISTED, to_json(&true)).await
    }

    /// A new name reaches all documents of the place. A place that has stock cannot be removed.
    pub(crate) async fn change_places(&self, store: &str, wanted: PlaceChange) -> Result<(), StockError> {
        if let PlaceChange::Add { name } | PlaceChange::Rename { name, .. } = &wanted
            && !name.is_empty()
            && is_sales_floor(name)
        {
            return Err(validation_error!("name", "bad-part-twice", given = name).into());
        }

        let change = self.begin().await?;
        let mut places = of_store(&change.transaction, store).await?;
        match &wanted {
            PlaceChange::Add { name } => places.add(name)?,
            PlaceChange::Rename { place, name } => places.rename(place, name)?,
            PlaceChange::Remove { place } => {
                let place = places.remove(place)?;
                if stocked_items(&change.transaction, store).await?.contains_key(&place) {
                    return Err(validation_error!("", "bad-place-stocked", given = place).into());
                }
            }
        }
        Box::pin(respell(&change, store, places)).await?;
        self.note_setup(&change.transaction, SetupStep::Places { store: store.to_owned(), change: wanted }).await?;
        Ok(change.transaction.commit().await?)
    }
}
