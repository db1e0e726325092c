//! Writes what the publisher changes into the log of changes, and carries the name of who asked for it.

use std::collections::HashMap;

use actix::Message;
use db::changes::{self, LoggedChange};
use link::datasets::{self, encoded};
use messages::codec::from_body;
use messages::v1::catalogue::{BarcodeRule, ITEMS, Item, OPERATORS, Operator};
use messages::v1::settings::TILL_SETTINGS;
use runtime::actor::{Handle, Scope};
use sea_orm::{DatabaseTransaction, DbErr};
use serde_json::{Value, json};

use super::CataloguePublisher;
use crate::import::plan::PlannedEdit;
use crate::sections;

/// A request in the name of a person or a token. One that comes without it is logged as a command's.
#[derive(Clone, Debug)]
pub struct OnBehalfOf<M>(pub String, pub M);

impl<M: Message> Message for OnBehalfOf<M> {
    type Result = M::Result;
}

impl<M: Message + 'static> Handle<OnBehalfOf<M>> for CataloguePublisher
where
    CataloguePublisher: Handle<M>,
{
    async fn handle(&mut self, OnBehalfOf(who, message): OnBehalfOf<M>, scope: &Scope<Self>) -> M::Result {
        self.who = who;
        let done = Handle::<M>::handle(self, message, scope).await;
        self.who.clear();
        done
    }
}

pub(crate) fn item_record(item: Item) -> Value {
    json!(Item { past_prices: Vec::new(), ..item })
}

fn of_item(code: &str, [before, after]: [Option<&[u8]>; 2]) -> LoggedChange {
    let read = |body: Option<&[u8]>| body.and_then(|body| from_body::<Item>(body).ok());
    let short = |item: &Item| json!({ "name": item.name, "price": item.price });
    let [before, after] = match (read(before), read(after)) {
        // The usual cases, which an import has a million of.
        (None, Some(new)) => [Value::Null, short(&new)],
        (Some(old), Some(new))
            if (Item { price: old.price, past_prices: old.past_prices.clone(), ..new.clone() }) == old =>
        {
            [short(&old), short(&new)]
        }
        (old, new) => [old, new].map(|item| item.map_or(Value::Null, item_record)),
    };
    LoggedChange::between(ITEMS, code, &before, &after)
}

/// `fallback` is the chain's section, which is in force where a store has none of its own.
fn change(dataset: &'static str, key: &str, bodies: [Option<&[u8]>; 2], fallback: Option<&[u8]>) -> LoggedChange {
    let of = |read: &dyn Fn(&[u8]) -> Option<Value>| bodies.map(|body| body.and_then(read).unwrap_or_default());
    match dataset {
        ITEMS => of_item(key, bodies),
        TILL_SETTINGS => {
            let (name, store) = key.split_once('/').unwrap_or((key, ""));
            let in_force = |body: Option<&[u8]>| {
                let kind = sections::find(name).ok()?;
                body.or(fallback).map_or(Some(kind.defaults()), |body| kind.json(body).ok())
            };
            let [before, after] = bodies.map(|body| in_force(body).unwrap_or_default());
            let action = match bodies {
                [None, _] => "added",
                [_, None] => "removed",
                _ => "changed",
            };
            LoggedChange { store: store.to_owned(), action, ..LoggedChange::between(dataset, key, &before, &after) }
        }
        OPERATORS => {
            let [before, after] = of(&|body| from_body::<Operator>(body).ok().map(|operator| json!(operator)));
            let redo = bodies[0].map(|_| program::recovery::datasets::redo(dataset, key, bodies[1]));
            LoggedChange { redo, ..LoggedChange::among_stores(dataset, key, &before, &after) }
        }
        _ => {
            let [before, after] = of(&|body| from_body::<BarcodeRule>(body).ok().map(|rule| json!(rule)));
            LoggedChange::between(dataset, key, &before, &after)
        }
    }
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
    pub(super) async fn log(self, transaction: &DatabaseTransaction, who: &str, at_ms: i64) -> Result<(), DbErr> {
        let PreviousRows { dataset, keys, bodies } = self;
        let section =
            |key: &'_ str| key.split_once('/').filter(|_| dataset == TILL_SETTINGS).map(|(name, _)| name.to_owned());
        let sections: Vec<String> = keys.iter().filter_map(|key| section(key)).collect();
        let now = encoded::bodies(transaction, dataset, keys.iter().chain(&sections).map(String::as_str)).await?;
        let entry = |key: &String| {
            let fallback = section(key).and_then(|name| now.get(&name)).map(Vec::as_slice);
            change(dataset, key, [&bodies, &now].map(|rows| rows.get(key).map(Vec::as_slice)), fallback)
        };
        let mut entries: Vec<LoggedChange> =
            keys.iter().filter(|key| bodies.get(*key) != now.get(*key)).map(entry).collect();
        for added in
            entries.iter_mut().take(changes::LISTED_MAX).filter(|change| dataset == ITEMS && change.action == "added")
        {
            let item = now.get(&added.subject).and_then(|body| from_body(body).ok()).map(item_record);
            added.trail_fields = LoggedChange::between(ITEMS, "", &Value::Null, &item.unwrap_or_default()).fields;
        }
        changes::write(transaction, who, at_ms, entries).await
    }
}

/// New items are only counted: the file is their history, and the first import would otherwise take twice as long.
pub(super) fn of_import(dataset: &'static str, file: &str, edits: &[PlannedEdit]) -> Vec<LoggedChange> {
    let (new, known): (Vec<_>, Vec<_>) = edits.iter().partition(|edit| dataset == ITEMS && edit.before.is_none());
    let counted = LoggedChange {
        action: "imported",
        ..LoggedChange::between(dataset, file, &json!({}), &json!({ "new_rows": new.len() }))
    };
    let entries =
        known.into_iter().map(|edit| change(dataset, &edit.key, [edit.before.as_deref(), edit.after.as_deref()], None));
    entries.chain((!new.is_empty()).then_some(counted)).collect()
}
