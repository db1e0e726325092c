//! Keeps the partners that were set up on pages. Each is stored with the keys of a table `[exchange.NAME]`, and a
//! table of the same name in the settings file wins over it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use db::database::Database;
use program::events::EventPublisher;
use program::feature::NodeContext;
use program::records::{Author, RecordList, RecordState, RecordStore, is_archived};
use sea_orm::DbErr;
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::settings::{ExchangeSettings, PartnerAddress, PartnerSettings};

pub(crate) const PARTNERS_MAX: usize = 50;
pub(crate) const PARTNERS: RecordList = RecordList::new("exchange_partners")
    // An address may have a password or a token in it.
    .with_secrets(&["password", "remote_password", "remote_token", "from", "to"])
    .giving_access()
    .logged_as(crate::RECOVERY.area, show_addresses);

#[derive(Clone)]
pub struct PartnerBook {
    pub(crate) database: Database,
    store: RecordStore,
    /// The node's data folder.
    pub(crate) folder: PathBuf,
    pub(crate) of_file: Arc<ExchangeSettings>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum PartnerEditError {
    #[error("the name is taken, or somebody has just changed the partner")]
    Conflict,
    #[error("there are {PARTNERS_MAX} partners already")]
    TooMany,
    #[error("{0:#}")]
    Invalid(#[from] anyhow::Error),
    #[error(transparent)]
    Database(#[from] DbErr),
}

impl PartnerBook {
    pub(crate) fn new(database: &Database, folder: &Path, of_file: ExchangeSettings) -> PartnerBook {
        let folder = std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned());
        let store = RecordStore::new(PARTNERS, database.clone(), program::secrets::of_server(&folder));
        PartnerBook { database: database.clone(), store, folder, of_file: Arc::new(of_file) }
    }

    pub fn of(context: &NodeContext) -> PartnerBook {
        let of_file = context.sections.get().cloned().unwrap_or_default();
        let store = RecordStore::of(context, PARTNERS);
        PartnerBook { store, ..PartnerBook::new(&context.database, &context.folder, of_file) }
    }

    pub(crate) fn publishing_to(self, events: EventPublisher) -> PartnerBook {
        PartnerBook { store: self.store.publishing_to(events), ..self }
    }

    pub async fn has_any(&self) -> Result<bool, DbErr> {
        Ok(!self.of_file.0.is_empty() || !self.stored().await?.is_empty())
    }

    pub(crate) fn is_in_file(&self, name: &str) -> bool {
        self.of_file.0.contains_key(name)
    }

    /// A relative folder of a stored partner lies in this one.
    pub(crate) fn own_folder(&self) -> PathBuf {
        self.folder.join(program::recovery::PARTNERS_FOLDER)
    }

    pub(crate) async fn stored(&self) -> Result<BTreeMap<String, Value>, DbErr> {
        self.store.read(&self.database.reader).await
    }

    /// Reads the partners of both the file and the pages.
    pub(crate) async fn all(&self) -> anyhow::Result<BTreeMap<String, PartnerSettings>> {
        self.with_file(&self.stored().await?)
    }

    fn with_file(&self, stored: &BTreeMap<String, Value>) -> anyhow::Result<BTreeMap<String, PartnerSettings>> {
        let mut all = self.of_file.0.clone();
        for (name, value) in stored.iter().filter(|(name, value)| !self.is_in_file(name) && !is_archived(value)) {
            let mut settings = PartnerSettings::deserialize(value).with_context(|| format!("partner \"{name}\""))?;
            for address in settings.from.iter_mut().chain(&mut settings.to) {
                if let PartnerAddress::Folder(folder) = address {
                    *folder = self.own_folder().join(&folder);
                }
            }
            all.insert(name.clone(), settings);
        }
        Ok(all)
    }

    /// Stores the edit and logs it, if the partner is still as it was `before`. Null stands for none.
    pub(crate) async fn apply(
        &self,
        before: &Value,
        after: RecordState,
        author: Author<'_>,
    ) -> Result<(), PartnerEditError> {
        let RecordState { id: name, stored: after } = after;
        let name = name.as_str();
        let mut list = self.store.open().await?;
        if self.is_in_file(name) || list.records().get(name).unwrap_or(&Value::Null) != before {
            return Err(PartnerEditError::Conflict);
        }
        let is_removal = after.is_null();
        list.put(author, name, after).await?;
        if !is_removal {
            if list.records().len() > PARTNERS_MAX {
                return Err(PartnerEditError::TooMany);
            }
            ExchangeSettings::try_from(self.with_file(list.records())?).map_err(anyhow::Error::from)?;
        }
        Ok(list.commit().await?)
    }
}

/// The log shows an address without its password.
fn show_addresses(fields: &mut Map<String, Value>) {
    for name in ["from", "to"] {
        if let Some(Value::String(address)) = fields.remove(name) {
            fields.insert(format!("{name}_address"), PartnerAddress::from(address).to_string().into());
        }
    }
}
