//! Encrypts the passwords and keys of outside services within the database.
//!
//! The key is a file of the server, so a dump, a replica or a copy of the database gives none of them away.

mod sealing;

use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use data_encoding::HEXLOWER_PERMISSIVE;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::Serialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::{Value, json};

pub use self::sealing::SealingKey;
use crate::database::Database;
use crate::{Executor, node_settings};

const SEALED_PREFIX: &str = "openstore-sealed:";
const PURPOSE: &[&str] = &["stored secret"];

/// Names one of the [`node_settings`], and its fields that are secrets. Those may be at any depth.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SecretSetting {
    pub name: &'static str,
    pub fields: &'static [&'static str],
}

/// The worst state comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SecretsState {
    Protected,
    Plain,
    /// They were encrypted with a key that this server lacks.
    Unreadable,
}

/// Clones share their state.
#[derive(Clone)]
pub struct SecretBox {
    key_file: PathBuf,
    key: Arc<OnceLock<SealingKey>>,
    settings: Arc<Mutex<Vec<SecretSetting>>>,
}

impl fmt::Debug for SecretBox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SecretBox({})", self.key_file.display())
    }
}

impl SecretSetting {
    fn visit(self, value: &mut Value, on_secret: &mut dyn FnMut(&mut String)) {
        for (name, field) in value.as_object_mut().into_iter().flatten() {
            match field {
                Value::String(text) if !text.is_empty() && self.fields.contains(&name.as_str()) => on_secret(text),
                _ => self.visit(field, on_secret),
            }
        }
    }
}

impl SecretBox {
    /// The file has 64 hexadecimal digits. It is read when it is first needed, and until it exists nothing is encrypted.
    pub fn new(key_file: PathBuf) -> SecretBox {
        SecretBox { key_file, key: Arc::default(), settings: Arc::default() }
    }

    /// Returns the text of a new key's file.
    pub fn new_key_text() -> String {
        HEXLOWER_PERMISSIVE.encode(&SealingKey::random().0) + "\n"
    }

    fn key(&self) -> Option<&SealingKey> {
        self.key.get().or_else(|| {
            let text = std::fs::read(&self.key_file).ok()?;
            let bytes = HEXLOWER_PERMISSIVE.decode(text.trim_ascii()).ok()?.try_into().ok()?;
            Some(self.key.get_or_init(|| SealingKey(bytes)))
        })
    }

    /// A text that is sealed already stays as it is.
    pub fn seal(&self, secret: &str) -> String {
        match self.key().filter(|_| !secret.starts_with(SEALED_PREFIX)) {
            Some(key) => format!("{SEALED_PREFIX}{}", key.seal(PURPOSE, &secret)),
            None => secret.to_owned(),
        }
    }

    /// A text of another key stays as it is, so that saving a form does not destroy it.
    pub fn open(&self, stored: &str) -> String {
        let opened = stored.strip_prefix(SEALED_PREFIX).and_then(|sealed| self.key()?.open(PURPOSE, sealed));
        opened.unwrap_or_else(|| stored.to_owned())
    }

    /// Returns the default if nobody has set it.
    pub async fn read<T: DeserializeOwned + Default>(
        &self,
        db: &dyn Executor,
        setting: SecretSetting,
    ) -> Result<T, DbErr> {
        let Some(mut value) = node_settings::read(db, setting.name).await? else { return Ok(T::default()) };
        setting.visit(&mut value, &mut |text| *text = self.open(text));
        serde_json::from_value(value)
            .map_err(|error| DbErr::Custom(format!("the setting {} cannot be read: {error}", setting.name)))
    }

    /// Others who do so wait until the transaction ends. `T` must be readable from an empty object.
    pub async fn read_for_update<T: DeserializeOwned + Default>(
        &self,
        transaction: &DatabaseTransaction,
        setting: SecretSetting,
    ) -> Result<T, DbErr> {
        node_settings::read_for_update::<IgnoredAny>(transaction, setting.name).await?;
        self.read(transaction, setting).await
    }

    /// Returns `value` as it is stored.
    pub fn sealed(&self, setting: SecretSetting, value: &impl Serialize) -> Value {
        let mut value = json!(value);
        setting.visit(&mut value, &mut |text| *text = self.seal(text));
        value
    }

    pub async fn write(&self, db: &dyn Executor, setting: SecretSetting, value: &impl Serialize) -> Result<(), DbErr> {
        node_settings::write(db, setting.name, &self.sealed(setting, value)).await
    }

    /// Includes the setting in [`SecretBox::state`] and [`SecretBox::seal_stored`].
    pub fn watch(&self, setting: SecretSetting) {
        let mut settings = self.settings.lock().unwrap_or_else(PoisonError::into_inner);
        if !settings.contains(&setting) {
            settings.push(setting);
        }
    }

    fn watched(&self) -> Vec<SecretSetting> {
        self.settings.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub async fn state(&self, db: &dyn Executor) -> Result<SecretsState, DbErr> {
        let mut worst = SecretsState::Protected;
        for setting in self.watched() {
            setting.visit(&mut node_settings::read(db, setting.name).await?, &mut |text| {
                if !text.starts_with(SEALED_PREFIX) {
                    worst = worst.max(SecretsState::Plain);
                } else if self.open(text) == *text {
                    worst = SecretsState::Unreadable;
                }
            });
        }
        Ok(worst)
    }

    /// Encrypts what an earlier release, or a server without a key, has stored.
    pub async fn seal_stored(&self, database: &Database) -> Result<(), DbErr> {
        for setting in self.watched() {
            let stored: Value = node_settings::read(&database.reader, setting.name).await?;
            if self.sealed(setting, &stored) == stored {
                continue;
            }
            let transaction = database.begin().await?;
            let value: Value = self.read_for_update(&transaction, setting).await?;
            self.write(&transaction, setting, &value).await?;
            transaction.commit().await?;
        }
        Ok(())
    }
}
