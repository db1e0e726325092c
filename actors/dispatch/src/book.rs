//! Keeps the channels that were set up on pages, and joins them with those of the settings file, which win.

use program::events::EventPublisher;
use program::feature::NodeContext;
use program::records::{Author, ListedRecord, RecordList, RecordState, RecordStore, is_archived};
use std::collections::BTreeMap;
use std::sync::Arc;

use db::{Executor, QueryExt};
use domain::require;
use domain::validation::ValidationError;
use sea_orm::{DatabaseTransaction, DbErr};
use serde_json::Value;
use tokio::sync::{Mutex, watch};

use crate::channel::MAIL;
use crate::packs;
use crate::settings::DispatchSettings;
use crate::stored::StoredChannel;

/// The change log lists channels among the connected systems.
pub(crate) const CHANNELS: RecordList = RecordList::new("dispatch_channels")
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

    /// Returns the stored channels that the file leaves, also those that are archived.
    pub(crate) async fn stored(&self) -> Result<BTreeMap<String, Value>, DbErr> {
        self.stored_in(&self.store.database().reader).await
    }

    async fn stored_in(&self, db: &dyn Executor) -> Result<BTreeMap<String, Value>, DbErr> {
        let mut stored: BTreeMap<String, Value> = self.store.read(db).await?;
        stored.retain(|id, _| !self.is_in_file(id));
        Ok(stored)
    }

    async fn read(&self, db: &dyn Executor) -> Result<ChannelsById, DbErr> {
        let in_use = self.stored_in(db).await?.into_iter().filter(|(_, stored)| !is_archived(stored));
        serde_json::from_value(in_use.collect()).map_err(|error| DbErr::Json(error.to_string()))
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
        before: Option<&ListedRecord>,
        after: RecordState,
        author: Author<'_>,
        events: EventPublisher,
    ) -> Result<(), ChannelEditError> {
        // The book is older than the publisher, which is made from it.
        let store = self.store.clone().publishing_to(events);
        let mut list = store.open().await?;
        self.check(list.records(), before, &after.id).map_err(ChannelEditError::Invalid)?;

        if let Some(before) = before.filter(|before| before.id != after.id) {
            list.put(author, &before.id, Value::Null).await?;
        }
        if is_out_of_use(&after.stored) {
            discard_unsent(list.transaction(), &after.id).await?;
        }
        list.put(author, &after.id, after.stored).await?;
        list.commit().await?;
        self.reload().await?;
        Ok(())
    }

    /// What the backup still had to send on a channel goes when that is removed again.
    pub(crate) fn take_part_in_restores(self: &Arc<Self>, context: &NodeContext) {
        let book = self.clone();
        context.restore_steps.redo(CHANNELS.name, async move |state: RecordState| {
            let mut list = book.store.open().await?;
            if is_out_of_use(&state.stored) {
                discard_unsent(list.transaction(), &state.id).await?;
            }
            let outcome = list.redo(state);
            list.commit().await?;
            book.reload().await?;
            Ok(outcome)
        });
    }

    fn check(
        &self,
        stored: &BTreeMap<String, Value>,
        before: Option<&ListedRecord>,
        id: &str,
    ) -> Result<(), ValidationError> {
        require!(before.is_none_or(|before| stored.get(&before.id) == Some(&before.stored)), "", "stale-form");
        let is_free = before.is_some_and(|before| before.id == id) || !stored.contains_key(id);
        require!(is_free && !self.is_in_file(id), "", "bad-channel-taken");
        require!(before.is_some() || stored.len() < CHANNELS_MAX, "", "bad-channel-count", max = CHANNELS_MAX);
        Ok(())
    }
}

fn is_out_of_use(stored: &Value) -> bool {
    stored.is_null() || is_archived(stored)
}

async fn discard_unsent(transaction: &DatabaseTransaction, channel: &str) -> Result<(), DbErr> {
    let unsent = "DELETE FROM delivery WHERE channel = $1 AND due_ms IS NOT NULL";
    db::sql(unsent, [channel.into()]).execute(transaction).await?;
    packs::discard(transaction, channel).await.map(drop)
}
