//! Writes what the publisher changes into the log of changes, and carries the name of who asked for it.

use std::collections::HashMap;

use actix::Message;
use db::changes::{self, LoggedChange};
use link::datasets::{self, encoded};
use messages::codec::from_body;
use messages::v1::catalogue::{BarcodeRule, ITEM_PICTURES, ITEMS, Item, OPERATORS, Operator};
use messages::v1::settings::TILL_SETTINGS;
use runtime::actor::{Handle, Scope};
use sea_orm::{DatabaseTransaction, DbErr};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::CataloguePublisher;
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

/// The bodies of a row around a write. One is `None` if the row did not exist then.
#[derive(Clone, Copy)]
struct RowBodies<'a> {
    before: Option<&'a [u8]>,
    after: Option<&'a [u8]>,
}

fn decode<T: DeserializeOwned>(body: Option<&[u8]>) -> Option<T> {
    from_body(body?).ok()
}

fn item_change(code: &str, bodies: RowBodies<'_>) -> LoggedChange {
    let between = |before: Value, after: Value| LoggedChange::between(ITEMS, code, &before, &after);
    let short = |item: &Item| json!({ "name": item.name, "price": item.price });
    match (decode(bodies.before), decode(bodies.after)) {
        // An import has a million of the first two cases, so their entries are short.
        (None, Some(new)) => between(Value::Null, short(&new)),
        (Some(old), Some(new)) if differs_only_in_price(&old, &new) => between(short(&old), short(&new)),
        (old, new) => between(old.map_or(Value::Null, item_record), new.map_or(Value::Null, item_record)),
    }
}

fn differs_only_in_price(old: &Item, new: &Item) -> bool {
    *old == Item { price: old.price, past_prices: old.past_prices.clone(), ..new.clone() }
}

fn settings_change(key: &str, bodies: RowBodies<'_>, fallback: Option<&[u8]>) -> LoggedChange {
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

fn operator_change(number: &str, bodies: RowBodies<'_>) -> LoggedChange {
    let before = json!(decode::<Operator>(bodies.before));
    let after = json!(decode::<Operator>(bodies.after));
    let redo = bodies.before.is_some().then(|| program::recovery::datasets::redo(OPERATORS, number, bodies.after));
    LoggedChange { redo, ..LoggedChange::among_stores(OPERATORS, number, &before, &after) }
}

/// `fallback` is the chain's section, which is in force where a store has none of its own.
fn row_change(dataset: &'static str, key: &str, bodies: RowBodies<'_>, fallback: Option<&[u8]>) -> LoggedChange {
    match dataset {
        ITEMS => item_change(key, bodies),
        TILL_SETTINGS => settings_change(key, bodies, fallback),
        ITEM_PICTURES => {
            let record = |body: Option<&[u8]>| body.map_or(Value::Null, |file| json!({ "bytes": file.len() }));
            LoggedChange::between(dataset, key, &record(bodies.before), &record(bodies.after))
        }
        OPERATORS => operator_change(key, bodies),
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

    /// Logs how they differ now.
    pub(super) async fn log(self, transaction: &DatabaseTransaction, author: &str, at_ms: i64) -> Result<(), DbErr> {
        let PreviousRows { dataset, keys, bodies } = self;
        let fallback_keys = keys.iter().filter_map(|key| fallback_key(dataset, key));
        let wanted = keys.iter().map(String::as_str).chain(fallback_keys);
        let current = encoded::bodies(transaction, dataset, wanted).await?;

        let mut entries = Vec::new();
        for key in &keys {
            let before = bodies.get(key).map(Vec::as_slice);
            let after = current.get(key).map(Vec::as_slice);
            if before == after {
                continue;
            }
            let fallback = fallback_key(dataset, key).and_then(|section| current.get(section)).map(Vec::as_slice);
            let mut entry = row_change(dataset, key, RowBodies { before, after }, fallback);
            if dataset == ITEMS && entry.action == "added" && entries.len() < changes::LISTED_MAX {
                let item = decode(after).map_or(Value::Null, item_record);
                entry.trail_fields = LoggedChange::between(ITEMS, "", &Value::Null, &item).fields;
            }
            entries.push(entry);
        }
        changes::write(transaction, author, at_ms, entries).await
    }
}

/// New items are only counted: the file is their history, and the first import would otherwise take twice as long.
pub(super) fn of_import(dataset: &'static str, file: &str, edits: &[PlannedEdit]) -> Vec<LoggedChange> {
    let (new, known): (Vec<_>, Vec<_>) = edits.iter().partition(|edit| dataset == ITEMS && edit.before.is_none());
    let mut entries = Vec::with_capacity(known.len() + 1);
    for edit in known {
        let bodies = RowBodies { before: edit.before.as_deref(), after: edit.after.as_deref() };
        entries.push(row_change(dataset, &edit.key, bodies, None));
    }
    if !new.is_empty() {
        let count = LoggedChange::between(dataset, file, &json!({}), &json!({ "new_rows": new.len() }));
        entries.push(LoggedChange { action: "imported", ..count });
    }
    entries
}
