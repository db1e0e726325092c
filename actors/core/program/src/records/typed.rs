//! The rules that all lists of a [`Record`] share: ids, names, limits, the archive, and secrets that stay hidden.

use std::collections::BTreeMap;
use std::marker::PhantomData;

use domain::text::name_form;
use domain::validation::{ValidationError, check_text};
use domain::validation_error;
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::Serialize;
use serde_json::{Map, Value, json};
use uuid::Uuid;
use web::forms::{self, Field};
use web::http_error::HttpError;
use web::page::AppState;
use web::texts::{Localizer, Texts};

use super::list::ARCHIVED;
use super::{Author, Record, RecordStore, RecordUse};
use crate::feature::NodeContext;

const NAME_CHARS_MAX: usize = 60;
const ARCHIVED_MAX: usize = 1_000;

/// Reads and changes the list of `R`. Clones share their state.
#[derive(Clone)]
pub struct Records<R> {
    store: RecordStore,
    record: PhantomData<R>,
}

#[derive(Clone, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct StoredRecord<R> {
    /// The server gives it, and it never changes.
    #[serde(default)]
    pub id: String,
    /// An archived record is no longer offered, but what refers to it stays whole.
    #[serde(default, rename = "archived")]
    pub is_archived: bool,
    #[serde(flatten)]
    pub record: R,
}

#[derive(Debug)]
pub(super) enum ListChangeError {
    Unknown,
    Invalid(Vec<ValidationError>),
    Database(DbErr),
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub(super) enum RemovalOutcome {
    Removed,
    /// Something refers to the record.
    Archived,
}

impl From<DbErr> for ListChangeError {
    fn from(error: DbErr) -> ListChangeError {
        ListChangeError::Database(error)
    }
}

impl ListChangeError {
    /// A field that is not among `fields` is called by its name.
    pub(super) fn refusal(self, l10n: &Localizer, fields: &[Field]) -> HttpError {
        match self {
            ListChangeError::Unknown => HttpError::not_found(l10n.tr("record-unknown")),
            ListChangeError::Invalid(errors) => forms::refuse_invalid(l10n, fields, &errors),
            ListChangeError::Database(error) => HttpError::internal(error),
        }
    }
}

impl<R: Record> AppState for Records<R> {
    fn texts() -> &'static Texts {
        R::texts()
    }
}

impl<R: Record> StoredRecord<R> {
    /// Gives the record an id. Ids sort by time.
    pub(super) fn new(record: R) -> StoredRecord<R> {
        StoredRecord { id: Uuid::now_v7().simple().to_string(), is_archived: false, record }
    }

    fn from_json(id: String, mut stored: Value) -> Result<StoredRecord<R>, DbErr> {
        let is_archived = stored.as_object_mut().and_then(|fields| fields.remove(ARCHIVED)).is_some();
        let unreadable = |error| DbErr::Custom(format!("a record of {} cannot be read: {error}", R::LIST.name));
        Ok(StoredRecord { id, is_archived, record: serde_json::from_value(stored).map_err(unreadable)? })
    }

    fn to_json(&self) -> Value {
        let mut stored = json!(self.record);
        if self.is_archived {
            stored[ARCHIVED] = true.into();
        }
        stored
    }

    /// Returns what pages and programs may see.
    pub(super) fn without_secrets(&self) -> Value {
        let mut shown = json!(self);
        if let Some(fields) = shown.as_object_mut() {
            fields.retain(|name, _| !R::LIST.secrets.contains(&name.as_str()));
        }
        shown
    }

    /// Adds this record's secrets to the `fields` of its next version, where those name none.
    pub(super) fn keep_secrets(&self, fields: &mut Map<String, Value>) {
        let own = json!(self.record);
        for name in R::LIST.secrets.iter().filter(|name| !own[**name].is_null()) {
            fields.entry(*name).or_insert_with(|| own[*name].clone());
        }
    }
}

/// Checks a record that is to be stored under `id` among `all`.
fn check_place(all: &BTreeMap<String, Value>, id: &str, record: &Value, in_use_max: usize) -> Vec<ValidationError> {
    let name_of = |record: &Value| name_form(record["name"].as_str().unwrap_or_default());
    let is_archived = |record: &Value| record[ARCHIVED] == true;
    let others = all.iter().filter(|(other, _)| *other != id).map(|(_, other)| other);
    let mut errors =
        Vec::from_iter(check_text("name", record["name"].as_str().unwrap_or_default(), NAME_CHARS_MAX).err());

    let is_renamed = all.get(id).is_none_or(|before| name_of(before) != name_of(record));
    match others.clone().find(|other| is_renamed && name_of(other) == name_of(record)) {
        Some(other) if is_archived(other) => errors.push(validation_error!("name", "bad-record-name-archived")),
        Some(_) => errors.push(validation_error!("name", "bad-record-name")),
        None => {}
    }

    let count_alike = others.filter(|other| is_archived(other) == is_archived(record)).count();
    if is_archived(record) && count_alike >= ARCHIVED_MAX {
        errors.push(validation_error!("", "bad-record-archive", max = ARCHIVED_MAX));
    } else if !is_archived(record) && count_alike >= in_use_max {
        errors.push(validation_error!("", "bad-record-count", max = in_use_max));
    }
    errors
}

impl<R: Record> Records<R> {
    pub fn of(context: &NodeContext) -> Records<R> {
        Records { store: RecordStore::of(context, R::LIST), record: PhantomData }
    }

    /// Returns them in the order in which they were added, also those that are archived.
    pub async fn all(&self) -> Result<Vec<StoredRecord<R>>, DbErr> {
        let stored = self.store.read(&self.store.database().reader).await?;
        stored.into_iter().map(|(id, record)| StoredRecord::from_json(id, record)).collect()
    }

    /// Returns those that are to be offered, by their ids.
    pub async fn in_use(&self) -> Result<BTreeMap<String, R>, DbErr> {
        let in_use = self.all().await?.into_iter().filter(|stored| !stored.is_archived);
        Ok(in_use.map(|stored| (stored.id, stored.record)).collect())
    }

    pub(super) async fn get(&self, id: &str) -> Result<StoredRecord<R>, ListChangeError> {
        self.all().await?.into_iter().find(|stored| stored.id == id).ok_or(ListChangeError::Unknown)
    }

    pub(super) async fn uses(&self, stored: &StoredRecord<R>) -> Result<Vec<RecordUse>, DbErr> {
        let mut uses = stored.record.uses(self.store.database(), &stored.id).await?;
        uses.retain(|usage| usage.count > 0);
        Ok(uses)
    }

    /// Returns what [`Records::save`] would refuse.
    pub(super) async fn errors_of(&self, stored: &StoredRecord<R>) -> Result<Vec<ValidationError>, DbErr> {
        let all = self.store.read(&self.store.database().reader).await?;
        Ok([check_place(&all, &stored.id, &stored.to_json(), R::IN_USE_MAX), stored.record.check()].concat())
    }

    /// Adds the record, or replaces the one with its id.
    pub(super) async fn save(&self, author: Author<'_>, stored: &StoredRecord<R>) -> Result<(), ListChangeError> {
        self.write(author, stored, stored.record.check()).await
    }

    /// A record that a stricter rule would now refuse can still be archived.
    pub(super) async fn archive(&self, author: Author<'_>, stored: StoredRecord<R>) -> Result<(), ListChangeError> {
        self.write(author, &StoredRecord { is_archived: true, ..stored }, Vec::new()).await
    }

    async fn write(
        &self,
        author: Author<'_>,
        stored: &StoredRecord<R>,
        own_errors: Vec<ValidationError>,
    ) -> Result<(), ListChangeError> {
        let record = stored.to_json();
        let mut list = self.store.open().await?;
        let errors = [check_place(list.records(), &stored.id, &record, R::IN_USE_MAX), own_errors].concat();
        if !errors.is_empty() {
            return Err(ListChangeError::Invalid(errors));
        }
        list.put(author, &stored.id, record).await?;
        Ok(list.commit().await?)
    }

    pub(super) async fn remove(
        &self,
        author: Author<'_>,
        stored: StoredRecord<R>,
    ) -> Result<RemovalOutcome, ListChangeError> {
        if !self.uses(&stored).await?.is_empty() {
            return self.archive(author, stored).await.map(|()| RemovalOutcome::Archived);
        }
        let mut list = self.store.open().await?;
        list.put(author, &stored.id, Value::Null).await?;
        list.commit().await?;
        Ok(RemovalOutcome::Removed)
    }
}
