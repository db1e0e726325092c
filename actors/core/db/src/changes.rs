//! The log of changes: who changed what, from what to what. A feature writes it in the transaction of its change.

pub mod packs;

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use migrations::shared::change_log;
use sea_orm::{
    ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set, Value as SqlValue,
};
use serde_json::{Map, Value, json};
use uuid::{ContextV7, NoContext, Timestamp, Uuid};

use crate::bulk::{self, UpsertSpec};
use crate::trail::{self, LogColumns, Redo, TrailAction};
use crate::{Executor, QueryExt, SelectExt, keep_existing};

/// Ids keep their order across a smaller step back of the clock.
const SET_BACK_MIN_S: u64 = 3_600;
/// Stands for a value whose name ends in `_hash`.
pub const HIDDEN: &str = "••••";

/// Of the changes of one call, the trail lists this many and counts the rest.
pub const LISTED_MAX: usize = 50;
/// A restore hands the state of a [`Redo`] of this kind to [`write_rows_again`].
pub const ROWS_REDO: &str = "log_rows";
const ROWS_PER_ACTION: usize = 2_000;

/// Each record is a flat JSON object.
pub type RecordsBySubject = BTreeMap<String, Value>;

#[derive(Clone, Debug, Default)]
pub struct LoggedChange {
    /// "items", "users" and so on. It decides who may read the entry.
    pub area: &'static str,
    /// The key of what was changed.
    pub subject: String,
    pub name: String,
    /// Empty unless it concerns exactly one store.
    pub store: String,
    /// "added", "changed", "removed", or a word of the area.
    pub action: &'static str,
    /// For each field that differs, its old and its new value.
    pub fields: Map<String, Value>,
    /// How a restore does it again. It goes to the trail alone, so it may hold what the log hides.
    pub redo: Option<Redo>,
}

impl LoggedChange {
    /// Compares two JSON objects; null stands for a record that does not exist.
    pub fn between(area: &'static str, subject: &str, before: &Value, after: &Value) -> LoggedChange {
        let action = match (before, after) {
            (Value::Null, _) => "added",
            (_, Value::Null) => "removed",
            _ => "changed",
        };
        let name = after["name"].as_str().or(before["name"].as_str()).unwrap_or_default().to_owned();
        let fields = changed_fields(before, after);
        LoggedChange { area, subject: subject.to_owned(), name, action, fields, ..LoggedChange::default() }
    }

    /// Compares two lists of records by their subjects, and returns a change for each record that differs.
    pub fn between_lists(area: &'static str, before: &RecordsBySubject, after: &RecordsBySubject) -> Vec<LoggedChange> {
        let mut changes = Vec::new();
        for subject in BTreeSet::from_iter(before.keys().chain(after.keys())) {
            let old = before.get(subject).unwrap_or(&Value::Null);
            let new = after.get(subject).unwrap_or(&Value::Null);
            if old != new {
                changes.push(LoggedChange::between(area, subject, old, new));
            }
        }
        changes
    }

    #[must_use]
    pub fn redone_by(self, redo: Redo) -> LoggedChange {
        LoggedChange { redo: Some(redo), ..self }
    }

    /// Tells whether the log leaves it out, because nothing differs.
    pub fn is_empty(&self) -> bool {
        self.action == "changed" && self.fields.is_empty()
    }

    fn as_action(&self, who: &str) -> TrailAction {
        let subject = format!("{} {}", self.subject, self.name);
        let action = TrailAction::new(self.area, self.action, subject.trim()).by(who);
        let logged =
            || LogColumns { subject: self.subject.clone(), name: self.name.clone(), store: self.store.clone() };
        TrailAction {
            redo: self.redo.clone(),
            logged: self.redo.is_some().then(logged),
            ..action.with_fields(&self.fields)
        }
    }

    /// Compares two records that have a list `stores`. The change is a store's if that was their only one.
    pub fn among_stores(area: &'static str, subject: &str, before: &Value, after: &Value) -> LoggedChange {
        let store = only_store(before, after).unwrap_or_default().to_owned();
        LoggedChange { store, ..LoggedChange::between(area, subject, before, after) }
    }
}

/// Returns the old and the new value of each field that differs. A hash is hidden, and named after its secret.
fn changed_fields(before: &Value, after: &Value) -> Map<String, Value> {
    let hide = |value: &Value| value.is_string().then_some(HIDDEN);
    let mut fields = Map::new();
    for name in [before, after].into_iter().filter_map(Value::as_object).flat_map(Map::keys) {
        let old = &before[name];
        let new = &after[name];
        if old == new {
            continue;
        }
        match name.strip_suffix("_hash") {
            Some(secret) => fields.insert(secret.to_owned(), json!([hide(old), hide(new)])),
            None => fields.insert(name.clone(), json!([old, new])),
        };
    }
    fields
}

/// Returns the store of a record that has just this one, both before and after.
fn only_store<'a>(before: &'a Value, after: &'a Value) -> Option<&'a str> {
    let stores = if before.is_null() { &after["stores"] } else { &before["stores"] };
    let has_several = !stores[1].is_null();
    let has_changed = !after.is_null() && after["stores"] != *stores;
    if has_several || has_changed { None } else { stores[0].as_str() }
}

/// Puts an action that was redone after a restore back into the log, if it was there.
pub async fn write_again(db: &dyn Executor, action: &TrailAction) -> Result<(), DbErr> {
    let Some(LogColumns { subject, name, store }) = &action.logged else { return Ok(()) };
    let row = change_log::ActiveModel {
        id: Set(action.id.clone()),
        at_ms: Set(action.at_ms),
        who: Set(action.who.clone()),
        area: Set(action.area.clone()),
        subject: Set(subject.clone()),
        name: Set(name.clone()),
        store: Set(store.clone()),
        action: Set(action.verb.clone()),
        fields: Set(json!(action.fields).to_string()),
    };
    change_log::Entity::insert(row).on_conflict(keep_existing()).execute(db).await?;
    Ok(())
}

/// Takes all but the number `subject` out of its entries in the log and in the trail, for an erasure. `redact_redo` does
/// the same to what a restore would do again.
pub async fn redact(
    transaction: &DatabaseTransaction,
    area: &str,
    subject: &str,
    redact_redo: impl Fn(&mut trail::Redo),
) -> Result<(), DbErr> {
    let update = "UPDATE change_log SET name = '', fields = '{}' WHERE area = $1 AND subject = $2";
    crate::sql(update, [area.into(), subject.into()]).execute(transaction).await?;
    // An action's subject has the name behind the number.
    let start = format!("%\"subject\":\"{subject}");
    let select = "SELECT body FROM trail_action WHERE area = $1 AND (body LIKE $2 OR body LIKE $3)";
    let values = [area.into(), format!("{start} %").into(), format!("{start}\"%").into()];
    for body in crate::sql(select, values).fetch_column::<String>(transaction).await? {
        trail::redact(transaction, &body, subject, &redact_redo).await?;
    }
    Ok(())
}

/// Writes to the log and to the trail. A change in which nothing differs is left out, but a restore still redoes it.
/// `who` is empty for a command or a partner's file.
pub async fn write(
    transaction: &DatabaseTransaction,
    who: &str,
    at_ms: i64,
    changes: impl IntoIterator<Item = LoggedChange>,
) -> Result<(), DbErr> {
    let mut unlisted_by_area: BTreeMap<&str, usize> = BTreeMap::new();
    let mut rows = Vec::new();
    for change in changes {
        if change.is_empty() {
            if let Some(redo) = change.redo.filter(|redo| redo.kind != trail::LOG_ONLY) {
                trail::write(transaction, &TrailAction::unlisted(redo)).await?;
            }
            continue;
        }
        if rows.len() < LISTED_MAX || change.redo.is_some() {
            trail::write(transaction, &change.as_action(who)).await?;
        } else {
            *unlisted_by_area.entry(change.area).or_default() += 1;
        }
        rows.push(LogRow::new(who, at_ms, change));
    }
    for (area, count) in unlisted_by_area {
        count_in_trail(transaction, area, who, count).await?;
    }
    write_rows(transaction, rows).await
}

/// Writes changes that one `redo` brings back together. If they are many, the list of a restore only counts them.
pub async fn write_together(
    transaction: &DatabaseTransaction,
    who: &str,
    at_ms: i64,
    mut changes: Vec<LoggedChange>,
    redo: Redo,
) -> Result<(), DbErr> {
    changes.retain(|change| !change.is_empty());
    let Some(area) = changes.first().map(|change| change.area) else {
        return trail::write(transaction, &TrailAction::unlisted(redo)).await.map(drop);
    };
    if changes.len() <= LISTED_MAX {
        let redos = std::iter::once(redo).chain(std::iter::repeat(Redo::step(trail::LOG_ONLY, &())));
        let changes = Vec::from_iter(changes.into_iter().zip(redos).map(|(change, redo)| change.redone_by(redo)));
        return write(transaction, who, at_ms, changes).await;
    }

    let action = TrailAction::new(area, "changed_together", &changes.len().to_string()).by(who);
    trail::write(transaction, &action.redone_by(redo)).await?;
    let rows = Vec::from_iter(changes.into_iter().map(|change| LogRow::new(who, at_ms, change)));
    for part in rows.chunks(ROWS_PER_ACTION) {
        trail::write(transaction, &TrailAction::unlisted(Redo::step(ROWS_REDO, &part).compressed())).await?;
    }
    write_rows(transaction, rows).await
}

/// An entry as it is stored. The trail keeps those of a large change in this form.
#[derive(Serialize, Deserialize)]
pub struct LogRow {
    id: String,
    at_ms: i64,
    who: String,
    area: String,
    subject: String,
    name: String,
    store: String,
    action: String,
    fields: String,
}

impl LogRow {
    fn new(who: &str, at_ms: i64, change: LoggedChange) -> LogRow {
        LogRow {
            id: new_id(),
            at_ms,
            who: who.to_owned(),
            area: change.area.to_owned(),
            subject: change.subject,
            name: change.name,
            store: change.store,
            action: change.action.to_owned(),
            fields: Value::Object(change.fields).to_string(),
        }
    }
}

async fn write_rows(transaction: &DatabaseTransaction, rows: Vec<LogRow>) -> Result<(), DbErr> {
    let mut values: Vec<SqlValue> = Vec::new();
    for LogRow { id, at_ms, who, area, subject, name, store, action, fields } in rows {
        values.extend([id.into(), at_ms.into()]);
        values.extend([who, area, subject, name, store, action, fields].map(SqlValue::from));
    }
    bulk::write(transaction, &CHANGE_LOG, values).await
}

/// Puts the entries of a large change back after a restore, unless they are there.
pub async fn write_rows_again(transaction: &DatabaseTransaction, rows: Vec<LogRow>) -> Result<(), DbErr> {
    let Some(last) = rows.last() else { return Ok(()) };
    if change_log::Entity::find_by_id(&last.id).fetch_optional(transaction).await?.is_some() {
        return Ok(());
    }
    write_rows(transaction, rows).await
}

async fn count_in_trail(transaction: &DatabaseTransaction, area: &str, who: &str, count: usize) -> Result<(), DbErr> {
    trail::write(transaction, &TrailAction::new(area, "more_of_the_same", &count.to_string()).by(who)).await.map(drop)
}

/// Ids sort by time. Those of `Uuid::now_v7` would stay in a wrong year until the process ends.
fn new_id() -> String {
    static CONTEXT: Mutex<ContextV7> = Mutex::new(ContextV7::new());
    let mut context = CONTEXT.lock().unwrap_or_else(PoisonError::into_inner);
    let seconds = |time: Timestamp| time.to_unix().0;
    if seconds(Timestamp::now(&*context)) > seconds(Timestamp::now(NoContext)) + SET_BACK_MIN_S {
        *context = ContextV7::new();
    }
    Uuid::new_v7(Timestamp::now(&*context)).simple().to_string()
}

/// The part of an entry that is needed to undo it.
pub struct StoredChange {
    pub id: String,
    pub area: String,
    pub subject: String,
    pub action: String,
    /// For each field that differs, its old and its new value.
    pub fields: Map<String, Value>,
}

impl From<change_log::Model> for StoredChange {
    fn from(row: change_log::Model) -> StoredChange {
        let fields = serde_json::from_str(&row.fields).unwrap_or_default();
        StoredChange { id: row.id, area: row.area, subject: row.subject, action: row.action, fields }
    }
}

pub async fn read(db: &dyn Executor, id: &str) -> Result<Option<StoredChange>, DbErr> {
    let row = match change_log::Entity::find_by_id(id).fetch_optional(db).await? {
        Some(row) => Some(row),
        None => packs::entry(db, id).await?,
    };
    Ok(row.map(StoredChange::from))
}

/// Deletes some of the entries that were written before `at_ms`. It takes few, so that other writers do not wait long.
pub async fn prune(db: &dyn Executor, at_ms: i64) -> Result<u64, DbErr> {
    let mut deleted = 0;
    for (table, rows_max) in [("change_log", 10_000), ("change_pack", 50)] {
        let delete = format!(
            "DELETE FROM {table} WHERE at_ms < $1 AND id IN (SELECT id FROM {table} ORDER BY id LIMIT {rows_max})"
        );
        deleted += crate::sql(delete, [at_ms.into()]).execute(db).await?;
    }
    Ok(deleted)
}

/// Reads up to `count` entries that `who` wrote at one moment, backwards from `last_id` or else from their newest.
pub async fn read_batch(
    db: &dyn Executor,
    area: &str,
    who: &str,
    last_id: Option<&str>,
    count: u64,
) -> Result<Vec<StoredChange>, DbErr> {
    let mut select =
        change_log::Entity::find().filter(change_log::Column::Area.eq(area)).filter(change_log::Column::Who.eq(who));
    if let Some(last_id) = last_id {
        select = select.filter(change_log::Column::Id.lte(last_id));
    }
    let rows = select.order_by_desc(change_log::Column::Id).limit(count).fetch_all(db).await?;
    let at_ms = rows.first().filter(|row| last_id.is_none_or(|id| row.id == id)).map(|row| row.at_ms);
    Ok(rows.into_iter().take_while(|row| Some(row.at_ms) == at_ms).map(StoredChange::from).collect())
}

/// `current` with the old values of `fields`. `None` if one of them is hidden, or has changed again since.
pub fn undone(current: &Value, fields: &Map<String, Value>) -> Option<Value> {
    let mut record = current.as_object().cloned().unwrap_or_default();
    for (name, values) in fields {
        let old = &values[0];
        let new = &values[1];
        if current[name] != *new || *old == HIDDEN {
            return None;
        }
        record.insert(name.clone(), old.clone());
    }
    record.retain(|_, value| !value.is_null());
    Some(record.into())
}

const CHANGE_LOG: UpsertSpec =
    UpsertSpec::new("change_log", &["id", "at_ms", "who", "area", "subject", "name", "store", "action", "fields"]);
