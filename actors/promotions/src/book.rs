//! The head office's promotions and price documents: drafts, publishing, ending, and who did what.
//!
//! It has no actor. Each change is one transaction that first locks the book, so any process may make it.

mod records;
pub(crate) mod redo;
mod renames;
mod storage;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::Arc;

use chrono::{Datelike, NaiveDateTime, TimeDelta, Timelike};
use db::database::Database;
use db::{Executor, QueryExt, changes, counters};
use domain::ids::StoreId;
use domain::prices::PriceDocument;
use domain::promotion::{ID_MAX, TargetGroups};
use domain::validation::{ValidationError, check_period, check_year};
use domain::{require, validation_error};
use link::datasets;
use link::notifier::Notifier;
use messages::codec::to_body;
use messages::v1::business::Directory;
use messages::v1::promotions::{GROUPS_KEY, PROMOTIONS};
use migrations::promotions::{pricing_change, pricing_record, promotion_counter};
use runtime::clock::{Clock, TrustedTime};
use sea_orm::sea_query::OnConflict;
use sea_orm::{DatabaseTransaction, DbErr, EntityTrait, FromQueryResult, Set};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use web::idempotency::KeyedRequest;

pub(crate) use self::renames::TargetRename;
use crate::catalogue;
use crate::wording::error_message;

pub use records::{BookRecord, RecordEnding, RecordPeriod};

/// Tills keep an ended promotion this long, to reprice returns.
const KEPT_AT_TILLS: TimeDelta = TimeDelta::days(100);
/// A later start has a mistyped year.
const START_YEARS_MAX: i32 = 100;
/// The history cuts a value to this length; the record itself has all of it.
const VALUE_CHARS_MAX: usize = 300;
/// The history of zones and groups is stored under this kind.
pub(crate) const GROUPS: &str = "groups";

#[derive(Debug)]
pub enum BookError {
    Invalid(ValidationError),
    Unknown,
    Database(DbErr),
}

impl From<ValidationError> for BookError {
    fn from(invalid: ValidationError) -> BookError {
        BookError::Invalid(invalid)
    }
}

impl From<DbErr> for BookError {
    fn from(error: DbErr) -> BookError {
        BookError::Database(error)
    }
}

impl BookError {
    /// Scripts and programs get this message.
    pub fn english_message(&self) -> String {
        match self {
            BookError::Invalid(invalid) => error_message(&crate::localizer(Default::default()), invalid),
            BookError::Unknown => "there is no such record".to_owned(),
            BookError::Database(error) => error.to_string(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::Display, strum::EnumString)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum PublishState {
    Draft,
    Published,
    /// Ended at once, whatever the time in each store.
    Stopped,
    /// A draft that was thrown away. It keeps its id and its history.
    Deleted,
}

impl PublishState {
    /// The history calls the step into this state so.
    fn action(self) -> &'static str {
        if self == PublishState::Draft { "saved" } else { domain::word::word_of(&self) }
    }
}

pub struct BookEntry<R> {
    pub record: R,
    pub state: PublishState,
}

#[derive(FromQueryResult)]
pub(crate) struct RecordSummary {
    pub(crate) id: i64,
    pub(crate) name: String,
    pub(crate) state: String,
    pub(crate) from_at: String,
    pub(crate) until_at: String,
}

/// One change in the history of a record.
struct HistoryEntry<'a> {
    kind: &'a str,
    id: i64,
    who: &'a str,
    at: NaiveDateTime,
    action: &'static str,
    before: &'a Value,
    after: &'a Value,
}

#[derive(Clone)]
pub struct PromotionBook {
    pub(crate) database: Database,
    pub(crate) clock: Clock,
    notifiers: Vec<Notifier>,
}

impl PromotionBook {
    /// Every change is announced through `notifiers`.
    pub fn new(database: Database, clock: Clock, notifiers: Vec<Notifier>) -> PromotionBook {
        PromotionBook { database, clock, notifiers }
    }

    pub(crate) fn directory(&self) -> Arc<Directory> {
        self.clock.directory()
    }

    /// The head office's local time, in whole seconds.
    pub(crate) fn now(&self) -> NaiveDateTime {
        let now = self.clock.now().naive_local();
        now.with_nanosecond(0).unwrap_or(now)
    }

    async fn begin(&self) -> Result<DatabaseTransaction, DbErr> {
        let transaction = self.database.begin().await?;
        // Every change writes this row first, so the next one waits for it.
        let lock = promotion_counter::ActiveModel { key: Set("book".to_owned()), used: Set(0) };
        let replace = OnConflict::column(promotion_counter::Column::Key)
            .update_column(promotion_counter::Column::Used)
            .to_owned();
        promotion_counter::Entity::insert(lock).on_conflict(replace).execute(&transaction).await?;
        Ok(transaction)
    }

    async fn commit(&self, transaction: DatabaseTransaction) -> Result<(), BookError> {
        transaction.commit().await?;
        self.notifiers.iter().for_each(Notifier::notify);
        Ok(())
    }

    /// Lists at most `limit` records below the id `before`, the newest first.
    pub(crate) async fn list<R: BookRecord>(&self, before: u32, limit: u32) -> Result<Vec<RecordSummary>, DbErr> {
        storage::summaries(&self.database.reader, R::KIND, before, limit).await
    }

    /// It spares decoding a document of thousands of rows.
    pub(crate) async fn summary<R: BookRecord>(&self, id: u32) -> Result<Option<RecordSummary>, DbErr> {
        Ok(self.list::<R>(id.saturating_add(1), 1).await?.pop().filter(|summary| summary.id == i64::from(id)))
    }

    pub async fn get<R: BookRecord>(&self, id: u32) -> Result<BookEntry<R>, BookError> {
        read(&self.database.reader, id)
            .await?
            .filter(|entry| entry.state != PublishState::Deleted)
            .ok_or(BookError::Unknown)
    }

    /// Lists the newest change first.
    pub(crate) async fn history(&self, kind: &str, id: u32, limit: u32) -> Result<Vec<pricing_change::Model>, DbErr> {
        storage::history(&self.database.reader, kind, id, limit).await
    }

    /// Stores a draft, and publishes it if `state` says so. A record with id 0 gets the next one, which is returned.
    pub async fn put<R: BookRecord>(&self, who: &str, record: R, state: PublishState) -> Result<u32, BookError> {
        self.put_once(who, None, record, state).await
    }

    /// Does what [`PromotionBook::put`] does, unless a request with this key has done it.
    pub(crate) async fn put_once<R: BookRecord>(
        &self,
        who: &str,
        key: Option<&KeyedRequest>,
        record: R,
        state: PublishState,
    ) -> Result<u32, BookError> {
        let transaction = self.begin().await?;
        let work = async { self.store(&transaction, who, record, state).await.map(i64::from) };
        let id = program::idempotency::once(&transaction, &self.clock, key, work).await?;
        self.commit(transaction).await?;
        u32::try_from(id).map_err(|_| BookError::Unknown)
    }

    async fn store<R: BookRecord>(
        &self,
        transaction: &DatabaseTransaction,
        who: &str,
        mut record: R,
        state: PublishState,
    ) -> Result<u32, BookError> {
        if record.id() == 0 {
            let last = storage::highest_id(transaction, R::KIND).await?;
            let next = counters::next(transaction, R::KIND, last).await?;
            record.set_id(u32::try_from(next).unwrap_or(ID_MAX + 1));
        }

        let before: Option<BookEntry<R>> = read(transaction, record.id()).await?;
        if before.as_ref().is_some_and(|entry| entry.state != PublishState::Draft) {
            return Err(validation_error!("", "bad-published").into());
        }

        let before = before.map(|entry| entry.record);
        record.complete(before.as_ref());
        record.check()?;
        if state != PublishState::Deleted {
            self.check_entered_period(&record)?;
        }

        if state == PublishState::Published {
            self.check_not_over(&record)?;
            record.publish(transaction, self.now(), self.clock.trusted()).await?;
        }
        self.write(transaction, who, state.action(), before.as_ref(), &record, state).await?;
        Ok(record.id())
    }

    fn check_entered_period(&self, record: &impl BookRecord) -> Result<(), ValidationError> {
        let RecordPeriod { from, until } = record.period();
        // Only entries are held to sensible years. Tills must still read older records, and those ended "in 1970".
        check_period(from, until)?;
        let is_too_far = from.is_some_and(|from| from.year() > self.now().year() + START_YEARS_MAX);
        require!(!is_too_far, "from", "bad-years-ahead", max = START_YEARS_MAX);
        self.check_not_skipped("from", from, record)?;
        self.check_not_skipped("until", until, record)
    }

    /// Returns the clocks of the stores where `record` holds. A price zone may have any store in it.
    fn clocks_of(&self, record: &impl BookRecord) -> Vec<Clock> {
        let directory = self.directory();
        let is_store = |place: &String| place.parse::<StoreId>().is_ok_and(|code| directory.stores.contains_key(&code));
        if record.places().is_empty() || !record.places().iter().all(is_store) {
            return self.clock.of_every_zone();
        }
        record.places().iter().map(|store| self.clock.of_store(store)).collect()
    }

    /// The earliest and the latest local time in the stores where `record` holds.
    pub(crate) fn times_in_stores(&self, record: &impl BookRecord) -> RangeInclusive<NaiveDateTime> {
        let times: BTreeSet<_> = self.clocks_of(record).iter().map(|clock| clock.now().naive_local()).collect();
        times.first().copied().unwrap_or(self.now())..=times.last().copied().unwrap_or(self.now())
    }

    /// Refuses a time that the clocks of one of the record's stores skip.
    fn check_not_skipped(
        &self,
        field: &str,
        wall: Option<NaiveDateTime>,
        record: &impl BookRecord,
    ) -> Result<(), ValidationError> {
        let Some(wall) = wall else { return Ok(()) };
        for clock in self.clocks_of(record) {
            clock.instant_of(wall).map_err(|skipped| skipped.for_field(field))?;
        }
        Ok(())
    }

    fn check_not_over(&self, record: &impl BookRecord) -> Result<(), ValidationError> {
        // No store's clock is a day behind.
        let is_over = record.period().until.is_some_and(|until| until + TimeDelta::days(1) <= self.now());
        require!(!is_over, "until", "bad-past");
        Ok(())
    }

    /// Ends a published record at `until` by each store's clock, or else at once.
    pub async fn end<R: BookRecord>(&self, who: &str, id: u32, until: Option<NaiveDateTime>) -> Result<(), BookError> {
        check_year("until", until.filter(|until| until.year() != 9999))?;
        let transaction = self.begin().await?;
        let BookEntry { record: before, state } = read::<R>(&transaction, id).await?.ok_or(BookError::Unknown)?;
        self.check_not_skipped("until", until, &before)?;

        let RecordPeriod { from, until: old_end } = before.period();
        let new_end = until.unwrap_or(self.now());
        if state != PublishState::Published || (until.is_some() && old_end.is_some_and(|old_end| old_end <= new_end)) {
            return Err(validation_error!("until", "bad-not-earlier").into());
        }

        let is_at_once = until.is_none_or(|until| from.is_some_and(|from| until <= from));
        let mut record = before.clone();
        record.set_until(old_end.map_or(new_end, |old_end| old_end.min(new_end)));
        let ending = if is_at_once { RecordEnding::AtOnce } else { RecordEnding::Scheduled };
        record.end(&transaction, ending, self.clock.trusted()).await?;

        let state = if is_at_once { PublishState::Stopped } else { PublishState::Published };
        self.write(&transaction, who, "ended", Some(&before), &record, state).await?;
        self.commit(transaction).await
    }

    pub async fn groups(&self) -> Result<TargetGroups, DbErr> {
        read_groups(&self.database.reader).await
    }

    /// Replaces the zones and the groups of customers, at once.
    pub async fn put_groups(&self, who: &str, groups: &TargetGroups) -> Result<(), BookError> {
        self.change_groups(who, None, |_| Ok(groups.clone())).await
    }

    /// Nobody else can change the groups between the reading and the writing.
    pub(crate) async fn change_groups(
        &self,
        who: &str,
        rename: Option<TargetRename<'_>>,
        change: impl FnOnce(TargetGroups) -> Result<TargetGroups, ValidationError>,
    ) -> Result<(), BookError> {
        let transaction = self.begin().await?;
        let stored = read_groups(&transaction).await?;
        let before = members_by_name(&stored);
        let groups = change(stored)?;
        groups.check()?;
        let after = members_by_name(&groups);
        if let Some(rename) = &rename {
            self.follow_target(&transaction, rename).await?;
        }

        let body = to_body(&groups);
        let redo = program::recovery::datasets::redo(PROMOTIONS, GROUPS_KEY, Some(&body));
        datasets::put(&transaction, PROMOTIONS, vec![records::row(GROUPS_KEY.to_owned(), body)?]).await?;
        let entry =
            HistoryEntry { kind: GROUPS, id: 0, who, at: self.now(), action: "saved", before: &before, after: &after };
        let change = self.add_history(&transaction, entry).await?;
        changes::write(&transaction, who, self.clock.now_ms(), [change.redone_by(redo)]).await?;
        self.commit(transaction).await
    }

    /// Takes the promotions that ended long ago off the tills.
    pub(crate) async fn retire(&self, now: TrustedTime) -> Result<(), DbErr> {
        let oldest_end = now.local().naive_local() - KEPT_AT_TILLS;
        let reader = &self.database.reader;
        let old = BTreeSet::from_iter(storage::promotions_ended_before(reader, oldest_end).await?);
        let ids = catalogue::rules(reader).await?.promotions.into_iter().map(|promotion| promotion.id);
        let keys: Vec<String> = ids.filter(|id| old.contains(&i64::from(*id))).map(|id| id.to_string()).collect();

        let transaction = self.begin().await?;
        datasets::remove(&transaction, PROMOTIONS, keys).await?;
        transaction.commit().await
    }

    async fn write<R: BookRecord>(
        &self,
        transaction: &DatabaseTransaction,
        who: &str,
        action: &'static str,
        before: Option<&R>,
        record: &R,
        state: PublishState,
    ) -> Result<(), DbErr> {
        let id = i64::from(record.id());
        let body = json!(record);
        write_row(transaction, record, &body, state).await?;

        let at = self.now();
        // A new record is its own history.
        let before = before.map(|before| json!(before));
        let entry =
            HistoryEntry { kind: R::KIND, id, who, at, action, before: before.as_ref().unwrap_or(&body), after: &body };
        let mut change = self.add_history(transaction, entry).await?;
        if before.is_none() {
            change.fields = differences(&Value::Null, &body);
        }
        change.redo = Some(match action {
            "ended" => redo::of_ending(who, record, state, at),
            _ => redo::of_storing(who, record, state, at),
        });
        changes::write(transaction, who, self.clock.now_ms(), [change]).await
    }

    /// Adds to the record's own history, and returns the entry for the log of changes.
    async fn add_history(
        &self,
        transaction: &DatabaseTransaction,
        entry: HistoryEntry<'_>,
    ) -> Result<changes::LoggedChange, DbErr> {
        let HistoryEntry { kind, id, who, at, action, before, after } = entry;
        let fields = differences(before, after);
        let text = "INSERT INTO pricing_change (kind, id, number, at, who, action, changes) \
                    SELECT $1, $2, COALESCE(MAX(number), 0) + 1, $3, $4, $5, $6 FROM pricing_change WHERE kind = $1 AND id = $2";
        let values = [
            kind.into(),
            id.into(),
            at.to_string().into(),
            who.into(),
            action.into(),
            json!(fields).to_string().into(),
        ];
        db::sql(text, values).execute(transaction).await?;

        let area = if kind == PriceDocument::KIND { "prices" } else { "promotions" };
        let name = after["name"].as_str().unwrap_or(kind).to_owned();
        Ok(changes::LoggedChange {
            area,
            subject: id.to_string(),
            name,
            action,
            fields,
            ..changes::LoggedChange::default()
        })
    }
}

async fn write_row<R: BookRecord>(
    transaction: &DatabaseTransaction,
    record: &R,
    body: &Value,
    state: PublishState,
) -> Result<(), DbErr> {
    let moment = |at: Option<NaiveDateTime>| at.map(|at| at.to_string()).unwrap_or_default();
    let RecordPeriod { from, until } = record.period();
    let row = pricing_record::ActiveModel {
        kind: Set(R::KIND.to_owned()),
        id: Set(i64::from(record.id())),
        name: Set(record.name().to_owned()),
        state: Set(state.to_string()),
        from_at: Set(moment(from)),
        until_at: Set(moment(until)),
        body: Set(body.to_string()),
    };
    storage::put(transaction, row).await
}

async fn read_groups(db: &dyn Executor) -> Result<TargetGroups, DbErr> {
    Ok(catalogue::by_keys(db, PROMOTIONS, [GROUPS_KEY]).await?.remove(GROUPS_KEY).unwrap_or_default())
}

fn members_by_name(groups: &TargetGroups) -> Value {
    groups.zones.iter().chain(&groups.customers).map(|(name, members)| (name.clone(), json!(members))).collect()
}

fn short_text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.chars().take(VALUE_CHARS_MAX).collect(),
        other => other.to_string().replace('"', "").chars().take(VALUE_CHARS_MAX).collect(),
    }
}

/// Returns the old and the new value of each field that differs, in short.
fn differences(before: &Value, after: &Value) -> serde_json::Map<String, Value> {
    let names: BTreeSet<&String> =
        [before, after].into_iter().filter_map(Value::as_object).flat_map(|object| object.keys()).collect();
    let changed = names.into_iter().filter(|name| before[*name] != after[*name] && *name != "secret");
    changed.map(|name| (name.clone(), json!([short_text(&before[name]), short_text(&after[name])]))).collect()
}

async fn read<R: BookRecord>(db: &dyn Executor, id: u32) -> Result<Option<BookEntry<R>>, DbErr> {
    let Some(row) = storage::get(db, R::KIND, id).await? else {
        return Ok(None);
    };
    let unreadable = |error: &dyn std::fmt::Display| DbErr::Custom(format!("{} {id} cannot be read: {error}", R::KIND));
    let record = serde_json::from_str(&row.body).map_err(|error| unreadable(&error))?;
    let state = row.state.parse().map_err(|error| unreadable(&error))?;
    Ok(Some(BookEntry { record, state }))
}
