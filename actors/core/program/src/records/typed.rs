//! The rules that all lists of a [`Record`] share: ids, names, limits, the archive, and secrets that stay hidden.

use std::collections::BTreeMap;
use std::marker::PhantomData;

use domain::text::name_form;
use domain::validation::{ValidationError, check_text};
use domain::validation_error;
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::Serialize;
use serde_json::{Value, json};
use uuid::Uuid;
use web::forms::FieldKind;
use web::forms::{self, Field, FormData};
use web::http_error::HttpError;
use web::page::AppState;
use web::texts::Texts;

use super::{
    ActionOutcome, Author, ListPlace, ListedRecord, Record, RecordBook, RecordFields, RecordList, RecordSheet,
    RecordState, RecordStore, RecordSubject, RecordUse, RecordsPage, is_archived, without_archive_mark,
};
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

impl<R: Record> AppState for Records<R> {
    fn texts() -> &'static Texts {
        R::texts()
    }
}

fn own_fields<R: Record>(stored: &Value) -> Result<R, DbErr> {
    let unreadable = |error| DbErr::Custom(format!("a record of {} cannot be read: {error}", R::LIST.name));
    serde_json::from_value(without_archive_mark(stored)).map_err(unreadable)
}

/// Checks a record that is to be stored under `id` among `all`.
fn check_place(all: &BTreeMap<String, Value>, id: &str, record: &Value, in_use_max: usize) -> Vec<ValidationError> {
    let name_of = |record: &Value| name_form(record["name"].as_str().unwrap_or_default());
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

    async fn stored(&self) -> Result<BTreeMap<String, Value>, DbErr> {
        self.store.read(&self.store.database().reader).await
    }

    /// Returns them in the order in which they were added, also those that are archived.
    pub async fn all(&self) -> Result<Vec<StoredRecord<R>>, DbErr> {
        let typed =
            |(id, stored)| Ok(StoredRecord { id, is_archived: is_archived(&stored), record: own_fields(&stored)? });
        self.stored().await?.into_iter().map(typed).collect()
    }

    /// Returns those that are to be offered, by their ids.
    pub async fn in_use(&self) -> Result<BTreeMap<String, R>, DbErr> {
        let in_use = self.all().await?.into_iter().filter(|stored| !stored.is_archived);
        Ok(in_use.map(|stored| (stored.id, stored.record)).collect())
    }
}

fn typed<R: Record>(stored: &Value) -> Result<R, HttpError> {
    own_fields(stored).map_err(HttpError::internal)
}

/// An empty field keeps a secret, so this one removes it.
fn removal_flag(secret: &str) -> String {
    format!("remove_{secret}")
}

impl<R: Record> RecordBook for Records<R> {
    type Right = R::Right;
    type Shown = StoredRecord<R>;

    const LIST: RecordList = R::LIST;
    const PLACE: ListPlace = R::PLACE;

    async fn list(page: &RecordsPage<R>) -> Result<Vec<ListedRecord>, HttpError> {
        let listed = |(id, stored)| {
            let record: R = typed(&stored)?;
            let name = record.name().to_owned();
            Ok(ListedRecord { id, kind: String::new(), name, summary: record.summary(&page.l10n), stored })
        };
        page.stored().await.map_err(HttpError::internal)?.into_iter().map(listed).collect()
    }

    fn sheet(page: &RecordsPage<R>, subject: RecordSubject<'_>) -> Result<RecordSheet, HttpError> {
        let Some(before) = subject.before else {
            return Ok(RecordSheet { fields: R::fields(page), ..RecordSheet::default() });
        };
        let record: R = typed(&before.stored)?;
        let is_secret = |name: &str| R::LIST.secrets.contains(&name);
        let for_editing = |field: Field| {
            let is_kept =
                is_secret(&field.name) && before.stored[&field.name].as_str().is_some_and(|text| !text.is_empty());
            if !is_kept {
                return vec![field];
            }
            let label = page.l10n.tr_with("record-secret-remove", [("field", field.label.as_str().into())]);
            let removal = field.is_optional().then(|| Field::new(removal_flag(&field.name), label, FieldKind::Flag));
            [field.optional().help(page.tr("record-secret-kept"))].into_iter().chain(removal).collect()
        };
        let mut values = json!(record);
        values.as_object_mut().into_iter().for_each(|fields| fields.retain(|name, _| !is_secret(name)));
        let fields = R::fields(page).into_iter().flat_map(for_editing).collect();
        Ok(RecordSheet { fields, values, notes: Vec::new(), actions: record.actions(&page.l10n) })
    }

    fn read(
        _: &RecordsPage<R>,
        subject: RecordSubject<'_>,
        mut fields: RecordFields,
    ) -> Result<RecordState, HttpError> {
        for name in R::LIST.secrets {
            let is_removed = fields.remove(&removal_flag(name)) == Some(Value::Bool(true));
            if !is_removed && fields.get(*name).is_none_or(Value::is_null) {
                fields.insert((*name).to_owned(), subject.stored()[*name].clone());
            }
        }
        fields.retain(|_, value| !value.is_null());
        // The fields' kinds leave only the texts of tables unchecked.
        let record: R = serde_json::from_value(fields.into())
            .map_err(|error| HttpError::against_rules(forms::as_sentence(&error.to_string())))?;
        // Ids sort by time.
        let id = subject.before.map_or_else(|| Uuid::now_v7().simple().to_string(), |before| before.id.clone());
        Ok(RecordState { id, stored: json!(record) })
    }

    async fn put(page: &RecordsPage<R>, before: Option<&ListedRecord>, after: RecordState) -> Result<(), HttpError> {
        let mut list = page.store.open().await.map_err(HttpError::internal)?;
        if !after.stored.is_null() {
            let mut errors = check_place(list.records(), &after.id, &after.stored, R::IN_USE_MAX);
            // A record that a stricter rule would now refuse can still be archived.
            let is_only_archived = before.is_some_and(|before| before.state().archived_if(true).stored == after.stored);
            if !is_only_archived {
                errors.extend(typed::<R>(&after.stored)?.check());
            }
            if !errors.is_empty() {
                return Err(forms::refuse_invalid(&page.l10n, &R::fields(page), &errors));
            }
        }
        list.put(Author::of(page), &after.id, after.stored).await.map_err(HttpError::internal)?;
        list.commit().await.map_err(HttpError::internal)
    }

    async fn errors_of(page: &RecordsPage<R>, record: RecordState) -> Result<Vec<ValidationError>, HttpError> {
        let all = page.stored().await.map_err(HttpError::internal)?;
        Ok([check_place(&all, &record.id, &record.stored, R::IN_USE_MAX), typed::<R>(&record.stored)?.check()].concat())
    }

    async fn uses(page: &RecordsPage<R>, record: &ListedRecord) -> Result<Vec<RecordUse>, HttpError> {
        typed::<R>(&record.stored)?.uses(page.store.database(), &record.id).await.map_err(HttpError::internal)
    }

    async fn act(page: &RecordsPage<R>, record: &ListedRecord, sent: &FormData) -> Result<ActionOutcome, HttpError> {
        typed::<R>(&record.stored)?.act(page, sent).await
    }
}
