//! Writes what the publisher changes into the log of changes, and carries the name of who asked for it.

use program::recovery::datasets::{RowBodies, redo, redo_batch};
use std::collections::HashMap;

use actix::Message;
use db::changes::packs::ChangePack;
use db::changes::{self, LISTED_MAX, LoggedChange};
use link::datasets::{self, encoded};
use messages::codec::from_body;
use messages::v1::catalogue::{BarcodeRule, ITEM_PICTURES, ITEMS, Item, OPERATORS, Operator};
use messages::v1::settings::TILL_SETTINGS;
use runtime::actor::{Handle, Scope};
use sea_orm::{DatabaseTransaction, DbErr};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

use super::CataloguePublisher;
use super::blocks::BlockPlace;
use crate::import::history::BlockId;
use crate::import::plan::PlannedEdit;
use crate::sections;

/// A request in the name of a person or a token. One that comes without it is logged as a command's.
#[derive(Clone, Debug)]
pub struct OnBehalfOf<M> {
    pub author: String,
    pub message: M,
}

impl<M: Message> Message for OnBehalfOf<M> {
    type Result = M::Result;
}

impl<M: Message + 'static> Handle<OnBehalfOf<M>> for CataloguePublisher
where
    CataloguePublisher: Handle<M>,
{
    async fn handle(&mut self, OnBehalfOf { author, message }: OnBehalfOf<M>, scope: &Scope<Self>) -> M::Result {
        self.author = author;
        let result = Handle::<M>::handle(self, message, scope).await;
        self.author.clear();
        result
    }
}

pub(crate) fn item_record(item: Item) -> Value {
    json!(Item { past_prices: Vec::new(), ..item })
}

fn decode<T: DeserializeOwned>(body: Option<&[u8]>) -> Option<T> {
    from_body(body?).ok()
}

pub(crate) fn item_change(code: &str, old: Option<&Item>, new: Option<&Item>) -> LoggedChange {
    let between = |before: Value, after: Value| LoggedChange::between(ITEMS, code, &before, &after);
    let record = |item: Option<&Item>| item.cloned().map_or(Value::Null, item_record);
    match (old, new) {
        // An import has a million of the first two cases, so they take a short way.
        (None, Some(new)) => between(Value::Null, json!({ "name": new.name, "price": new.price })),
        (Some(old), Some(new)) if is_only_repriced(old, new) => LoggedChange {
            area: ITEMS,
            subject: code.to_owned(),
            name: old.name.clone(),
            action: "changed",
            fields: Map::from_iter([("price".to_owned(), json!([old.price, new.price]))]),
            ..LoggedChange::default()
        },
        _ => between(record(old), record(new)),
    }
}

fn is_only_repriced(old: &Item, new: &Item) -> bool {
    old.price != new.price && *new == Item { price: new.price, past_prices: new.past_prices.clone(), ..old.clone() }
}

fn settings_change(bodies: RowBodies<'_>, fallback: Option<&[u8]>) -> LoggedChange {
    let key = bodies.key;
    let (name, store) = key.split_once('/').unwrap_or((key, ""));
    let in_force = |body: Option<&[u8]>| {
        let kind = sections::find(name).ok()?;
        body.or(fallback).map_or(Some(kind.defaults()), |body| kind.json(body).ok())
    };
    let before = in_force(bodies.before).unwrap_or_default();
    let after = in_force(bodies.after).unwrap_or_default();

    let action = match (bodies.before, bodies.after) {
        (None, _) => "added",
        (_, None) => "removed",
        _ => "changed",
    };
    LoggedChange { store: store.to_owned(), action, ..LoggedChange::between(TILL_SETTINGS, key, &before, &after) }
}

fn operator_change(bodies: RowBodies<'_>) -> LoggedChange {
    let number = bodies.key;
    let before = json!(decode::<Operator>(bodies.before));
    let after = json!(decode::<Operator>(bodies.after));
    let redo = bodies.before.is_some().then(|| redo(OPERATORS, number, bodies.after));
    LoggedChange { redo, ..LoggedChange::among_stores(OPERATORS, number, &before, &after) }
}

/// `fallback` is the chain's section, which is in force where a store has none of its own.
fn row_change(dataset: &'static str, bodies: RowBodies<'_>, fallback: Option<&[u8]>) -> LoggedChange {
    let key = bodies.key;
    match dataset {
        ITEMS => item_change(key, decode(bodies.before).as_ref(), decode(bodies.after).as_ref()),
        TILL_SETTINGS => settings_change(bodies, fallback),
        ITEM_PICTURES => {
            let record = |body: Option<&[u8]>| body.map_or(Value::Null, |file| json!({ "bytes": file.len() }));
            LoggedChange::between(dataset, key, &record(bodies.before), &record(bodies.after))
        }
        OPERATORS => operator_change(bodies),
        _ => {
            let before = json!(decode::<BarcodeRule>(bodies.before));
            let after = json!(decode::<BarcodeRule>(bodies.after));
            LoggedChange::between(dataset, key, &before, &after)
        }
    }
}

/// Returns the key of the chain's section if `key` names that of a store.
fn fallback_key<'a>(dataset: &str, key: &'a str) -> Option<&'a str> {
    let (section, _) = key.split_once('/')?;
    (dataset == TILL_SETTINGS).then_some(section)
}

/// Rows as they were before a write.
pub(super) struct PreviousRows {
    dataset: &'static str,
    keys: Vec<String>,
    bodies: HashMap<String, Vec<u8>>,
}

impl PreviousRows {
    pub(super) async fn read(
        transaction: &DatabaseTransaction,
        dataset: &'static str,
        mut keys: Vec<String>,
    ) -> Result<PreviousRows, DbErr> {
        keys.sort();
        keys.dedup();
        datasets::lock(transaction, dataset).await?;
        let bodies = encoded::bodies(transaction, dataset, keys.iter().map(String::as_str)).await?;
        Ok(PreviousRows { dataset, keys, bodies })
    }

    /// Logs how they differ now, and tells the trail how to bring that back.
    pub(super) async fn log(self, transaction: &DatabaseTransaction, author: &str, at_ms: i64) -> Result<(), DbErr> {
        let PreviousRows { dataset, keys, bodies } = self;
        let fallback_keys = keys.iter().filter_map(|key| fallback_key(dataset, key));
        let wanted = keys.iter().map(String::as_str).chain(fallback_keys);
        let current = encoded::bodies(transaction, dataset, wanted).await?;

        let mut rows = Vec::new();
        let mut entries = Vec::new();
        for key in &keys {
            let row = RowBodies {
                key,
                before: bodies.get(key).map(Vec::as_slice),
                after: current.get(key).map(Vec::as_slice),
            };
            if row.before == row.after {
                continue;
            }
            let fallback = fallback_key(dataset, key).and_then(|section| current.get(section)).map(Vec::as_slice);
            entries.push(row_change(dataset, row, fallback));
            rows.push(row);
        }

        // Cashiers have their own rule, because a restore must not let new ones in.
        if dataset == OPERATORS {
            return changes::write(transaction, author, at_ms, entries).await;
        }
        if rows.len() > LISTED_MAX {
            return changes::write_together(transaction, author, at_ms, entries, redo_batch(dataset, &rows)).await;
        }
        let redone = |(row, entry): (RowBodies<'_>, LoggedChange)| entry.redone_by(redo(dataset, row.key, row.after));
        let entries = Vec::from_iter(rows.into_iter().zip(entries).map(redone));
        changes::write(transaction, author, at_ms, entries).await
    }
}

/// What a block of an import writes into the log.
#[derive(Debug)]
pub(super) struct ImportLog {
    entries: Vec<LoggedChange>,
    pack: Option<ChangePack>,
}

impl ImportLog {
    /// `changes` are those of the rows that were there before. New items are only counted: the file is their history.
    pub(super) fn new(place: &BlockPlace, changes: Vec<LoggedChange>, new_items: usize) -> Result<ImportLog, DbErr> {
        if place.is_logged_in_packs() && changes.len() > LISTED_MAX {
            return Ok(ImportLog::packed(place, ChangePack::new(ITEMS, &changes)?, new_items));
        }
        Ok(ImportLog { entries: changes, pack: None }.counting(place, new_items))
    }

    pub(super) fn packed(place: &BlockPlace, pack: ChangePack, new_items: usize) -> ImportLog {
        ImportLog { entries: Vec::new(), pack: Some(pack) }.counting(place, new_items)
    }

    fn counting(mut self, place: &BlockPlace, new_items: usize) -> ImportLog {
        let BlockId { dataset, file, .. } = &place.id;
        if new_items > 0 {
            let count = LoggedChange::between(dataset, file, &json!({}), &json!({ "new_rows": new_items }));
            self.entries.push(LoggedChange { action: "imported", ..count });
        }
        self
    }

    pub(super) fn of_edits(place: &BlockPlace, edits: &[PlannedEdit]) -> Result<ImportLog, DbErr> {
        let dataset = place.id.dataset;
        let mut changes = Vec::new();
        for edit in edits.iter().filter(|edit| dataset != ITEMS || edit.before.is_some()) {
            let bodies = RowBodies { key: &edit.key, before: edit.before.as_deref(), after: edit.after.as_deref() };
            changes.push(row_change(dataset, bodies, None));
        }
        let new_items = edits.len() - changes.len();
        ImportLog::new(place, changes, new_items)
    }

    pub(super) async fn write(&self, transaction: &DatabaseTransaction, who: &str, at_ms: i64) -> Result<(), DbErr> {
        if let Some(pack) = &self.pack {
            pack.write(transaction, who, at_ms).await?;
        }
        changes::write(transaction, who, at_ms, self.entries.iter().cloned()).await
    }
}
