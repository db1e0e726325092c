//! The one writer of the dataset [`BUSINESS`].

mod unattended;

use std::sync::Arc;

use db::changes::{self, LoggedChange};
use db::database::Database;
use domain::ids::StoreId;
use domain::validation::ValidationError;
use link::datasets;
use link::notifier::Notifier;
use messages::codec::to_body;
use messages::v1::business::{BUSINESS, Business, Directory, Safeguards, StoreRecord, TillRecord};
use program::directory::DirectoryCache;
use program::feature::NodeContext;
use program::recovery::datasets::redo;
use runtime::clock::Clock;
use sea_orm::DbErr;
use serde::Serialize;
use serde_json::Value;
use web::forms::FormError;
use web::http_error::HttpError;

use crate::checks::{check_business, check_store, check_till};

#[derive(Debug, thiserror::Error)]
pub enum RecordError {
    #[error("the field \"{}\" is not valid: {}", .0.field, .0.key)]
    Invalid(ValidationError),
    #[error(transparent)]
    Database(#[from] DbErr),
}

impl From<ValidationError> for RecordError {
    fn from(invalid: ValidationError) -> RecordError {
        RecordError::Invalid(invalid)
    }
}

/// Checks, stores and publishes records. In each method `who` is the user's name, or empty for the program itself.
#[derive(Clone)]
pub struct BusinessRecords {
    database: Database,
    clock: Clock,
    cache: DirectoryCache,
    /// They tell the stores' links, and the head office's other processes, about a change.
    notifiers: [Notifier; 2],
}

impl BusinessRecords {
    pub fn new(context: &NodeContext, published: Notifier) -> BusinessRecords {
        BusinessRecords {
            database: context.database.clone(),
            clock: context.clock.clone(),
            cache: context.directory.clone(),
            notifiers: [context.datasets_changed.clone(), published],
        }
    }

    pub fn directory(&self) -> Arc<Directory> {
        self.cache.current()
    }

    pub async fn put_business(&self, who: &str, business: &Business) -> Result<(), RecordError> {
        let directory = self.latest().await?;
        check_business(business, &directory)?;
        let change = LoggedChange::between(BUSINESS, Business::KEY, &json(&directory.business), &json(business));
        Ok(self.publish(who, to_body(business), change).await?)
    }

    pub async fn put_safeguards(&self, who: &str, safeguards: Safeguards) -> Result<(), DbErr> {
        let before = json(&self.latest().await?.safeguards);
        let change = LoggedChange::between(BUSINESS, Safeguards::KEY, &before, &json(&safeguards));
        self.publish(who, to_body(&safeguards), change).await
    }

    pub async fn put_store(&self, who: &str, store: &StoreRecord) -> Result<(), RecordError> {
        let change = self.store_change(store).await?;
        Ok(self.publish(who, to_body(store), change).await?)
    }

    async fn store_change(&self, store: &StoreRecord) -> Result<LoggedChange, RecordError> {
        let directory = self.latest().await?;
        check_store(store, &directory)?;
        let before = json(&directory.stores.get(&store.code));
        let change = LoggedChange::between(BUSINESS, &StoreRecord::key(&store.code), &before, &json(store));
        Ok(LoggedChange { store: store.code.to_string(), ..change })
    }

    pub async fn put_till(&self, who: &str, till: &TillRecord) -> Result<(), RecordError> {
        let directory = self.latest().await?;
        check_till(till, &directory)?;
        let before = json(&directory.tills.get(&till.address()));
        let change = LoggedChange::between(BUSINESS, &TillRecord::key(&till.address()), &before, &json(till));
        Ok(self.publish(who, to_body(till), LoggedChange { store: till.store.to_string(), ..change }).await?)
    }

    /// Logs something that was done to a store or till without changing its record. `key` is that of the record.
    pub async fn note(&self, who: &str, key: &str, store: &StoreId, action: &'static str) -> Result<(), DbErr> {
        let change = LoggedChange::between(BUSINESS, key, &Value::Null, &serde_json::json!({ action: true }));
        let change = LoggedChange { store: store.to_string(), action, ..change };
        let transaction = self.database.begin().await?;
        changes::write(&transaction, who, self.clock.now_ms(), [change]).await?;
        transaction.commit().await
    }

    /// Another process of the head office may have written since this one last looked.
    async fn latest(&self) -> Result<Arc<Directory>, DbErr> {
        self.cache.refresh().await?;
        Ok(self.cache.current())
    }

    /// The subject of `change` is the key of the row.
    async fn publish(&self, who: &str, body: Vec<u8>, change: LoggedChange) -> Result<(), DbErr> {
        if change.fields.is_empty() {
            return Ok(());
        }
        let transaction = self.database.begin().await?;
        let redo = redo(BUSINESS, &change.subject, Some(&body));
        datasets::put(&transaction, BUSINESS, vec![(change.subject.clone(), body)]).await?;
        changes::write(&transaction, who, self.clock.now_ms(), [change.redone_by(redo)]).await?;
        transaction.commit().await?;
        self.notifiers.iter().for_each(Notifier::notify);
        self.cache.refresh().await
    }
}

fn json(record: &impl Serialize) -> Value {
    serde_json::to_value(record).unwrap_or_default()
}

impl From<RecordError> for FormError {
    fn from(error: RecordError) -> FormError {
        match error {
            RecordError::Invalid(invalid) => invalid.into(),
            RecordError::Database(error) => HttpError::internal(error).into(),
        }
    }
}
