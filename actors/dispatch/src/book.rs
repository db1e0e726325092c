//! Keeps the channels that were set up on pages, and joins them with those of the settings file, which win.

use program::events::EventPublisher;
use program::feature::NodeContext;
use program::records::{Author, RecordList, RecordState, RecordStore};
use std::collections::BTreeMap;
use std::sync::Arc;

use db::{Executor, QueryExt};
use domain::validation::ValidationError;
use domain::validation_error;
use sea_orm::{DatabaseTransaction, DbErr};
use serde_json::{Value, json};
use tokio::sync::{Mutex, watch};

use crate::channel::MAIL;
use crate::packs;
use crate::settings::DispatchSettings;
use crate::stored::StoredChannel;

/// The change log lists channels among the connected systems.
const CHANNELS: RecordList = RecordList::new("dispatch_channels")
    .with_secrets(&["password", "secret", "url"])
    .giving_access()
    .logged_as("exchange", |fields| drop(fields.remove("kind")));
const CHANNELS_MAX: usize = 100;

pub(crate) type ChannelsById = BTreeMap<String, StoredChannel>;

pub(crate) struct ChannelBook {
    store: RecordStore,
    pub(crate) of_file: Arc<DispatchSettings>,
    /// It is `None` until the database was first read.
    joined: watch::Sender<Option<Arc<DispatchSettings>>>,
    /// It keeps an older reading from replacing a newer one.
    reloading: Mutex<()>,
}

/// `None` stands for a channel that does not exist.
pub(crate) struct ChannelEdit<'a> {
    pub(crate) before: Option<&'a StoredChannel>,
    pub(crate) after: Option<&'a StoredChannel>,
}

pub(crate) enum ChannelEditError {
    Invalid(ValidationError),
    Database(DbErr),
}

impl From<DbErr> for ChannelEditError {
    fn from(error: DbErr) -> ChannelEditError {
        ChannelEditError::Database(error)
    }
}

impl ChannelBook {
    pub(crate) fn new(context: &NodeContext, of_file: DispatchSettings) -> ChannelBook {
        ChannelBook {
            store: RecordStore::redone_by_caller(context, CHANNELS),
            of_file: Arc::new(of_file),
            joined: watch::Sender::default(),
            reloading: Mutex::default(),
        }
    }

    /// It needs no database, so an alarm about the database can still be sent.
    pub(crate) fn settings(&self) -> Arc<DispatchSettings> {
        self.joined.borrow().as_ref().unwrap_or(&self.of_file).clone()
    }

    /// Also reads the stored channels if the process has only just started.
    pub(crate) async fn complete_settings(&self, db: &dyn Executor) -> Result<Arc<DispatchSettings>, DbErr> {
        let known = self.joined.borrow().clone();
        match known {
            Some(settings) => Ok(settings),
            None => Ok(self.join(&self.read(db).await?)),
        }
    }

    /// Brings [`ChannelBook::settings`] up to date, and returns the stored channels that are in force.
    pub(crate) async fn reload(&self) -> Result<ChannelsById, DbErr> {
        let _turn = self.reloading.lock().await;
        let stored = self.read(&self.store.database().reader).await?;
        self.joined.send_replace(Some(self.join(&stored)));
        Ok(stored)
    }

    async fn read(&self, db: &dyn Executor) -> Result<ChannelsById, DbErr> {
        let mut stored: ChannelsById = self.store.read(db).await?;
        stored.retain(|id, _| !self.is_in_file(id));
        Ok(stored)
    }

    fn is_in_file(&self, id: &str) -> bool {
        let DispatchSettings { mail, alarms, webhooks } = &*self.of_file;
        (id == MAIL && mail.is_some())
            || alarms.iter().any(|recipient| recipient.to.email.to_string().to_lowercase() == id)
            || webhooks.iter().any(|hook| hook.channel() == id)
    }

    fn join(&self, stored: &ChannelsById) -> Arc<DispatchSettings> {
        let mut all = DispatchSettings::clone(&self.of_file);
        // Each was checked before it was stored.
        for own in stored.values().flat_map(StoredChannel::settings) {
            all.mail = all.mail.or(own.mail);
            all.alarms.extend(own.alarms);
            all.webhooks.extend(own.webhooks);
        }
        Arc::new(all)
    }

    /// Checks, stores and logs the edit, if the channel is still as it was before.
    pub(crate) async fn apply(
        &self,
        edit: ChannelEdit<'_>,
        author: Author<'_>,
        events: EventPublisher,
    ) -> Result<(), ChannelEditError> {
        // The book is older than the publisher, which is made from it.
        let store = self.store.clone().publishing_to(events);
        let mut list = store.open().await?;
        let stored = serde_json::from_value(json!(list.records())).map_err(|error| DbErr::Json(error.to_string()))?;
        self.check(stored, &edit).map_err(ChannelEditError::Invalid)?;

        let id = edit.after.or(edit.before).map(StoredChannel::id).unwrap_or_default();
        if let Some(old_id) = edit.before.map(StoredChannel::id).filter(|old_id| *old_id != id) {
            list.put(author, &old_id, Value::Null).await?;
        }
        list.put(author, &id, json!(edit.after)).await?;
        if edit.after.is_none() {
            discard_unsent(list.transaction(), &id).await?;
        }
        list.commit().await?;
        self.reload().await?;
        Ok(())
    }

    /// What the backup still had to send on a channel goes when that is removed again.
    pub(crate) fn take_part_in_restores(self: &Arc<Self>, context: &NodeContext) {
        let book = self.clone();
        context.restore_steps.redo(CHANNELS.name, async move |state: RecordState| {
            let mut list = book.store.open().await?;
            if state.stored.is_null() {
                discard_unsent(list.transaction(), &state.id).await?;
            }
            let outcome = list.redo(state);
            list.commit().await?;
            book.reload().await?;
            Ok(outcome)
        });
    }

    fn check(&self, mut stored: ChannelsById, edit: &ChannelEdit<'_>) -> Result<(), ValidationError> {
        if edit.before.is_some_and(|before| stored.remove(&before.id()).as_ref() != Some(before)) {
            return Err(validation_error!("", "stale-form"));
        }
        let Some(after) = edit.after else { return Ok(()) };
        after.settings()?;
        if self.is_in_file(&after.id()) || stored.insert(after.id(), after.clone()).is_some() {
            return Err(validation_error!("", "bad-channel-taken"));
        }
        if stored.len() > CHANNELS_MAX {
            return Err(validation_error!("", "bad-channel-count", max = CHANNELS_MAX));
        }
        Ok(())
    }
}

async fn discard_unsent(transaction: &DatabaseTransaction, channel: &str) -> Result<(), DbErr> {
    let unsent = "DELETE FROM delivery WHERE channel = $1 AND due_ms IS NOT NULL";
    db::sql(unsent, [channel.into()]).execute(transaction).await?;
    packs::discard(transaction, channel).await.map(drop)
}
