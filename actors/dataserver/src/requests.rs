//! The publisher's requests and answers.

use std::path::PathBuf;

use actix::Message;
use domain::ids::{ItemCode, OperatorNumber, StoreId};
use messages::v1::catalogue::{BarcodeRule, Item, Role};
use serde::Serialize;

use crate::invalid::Invalid;

/// Limit per request, which is one transaction and one delta that a till applies atomically.
pub const ROWS_MAX: usize = 10_000;
/// Limit per request: hashing a PIN deliberately takes about 50 ms.
pub const OPERATORS_MAX: usize = 100;

/// Add or update items, all or none. Their past prices are ignored: the publisher tracks those itself (DS-5).
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes; unchanged items are not published again.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Published, PublishError>")]
pub struct PutItems {
    pub items: Vec<Item>,
}

/// Remove items from the catalogue. Unknown codes are skipped.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Published, PublishError>")]
pub struct RemoveItems {
    pub codes: Vec<ItemCode>,
}

/// Put in-store barcode rules, all or none. Prefix and length together name a rule.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Published, PublishError>")]
pub struct PutBarcodeRules {
    pub rules: Vec<BarcodeRule>,
}

/// An operator whose PIN and card are not hashed yet.
#[derive(Clone, derive_more::Debug)]
pub struct NewOperator {
    pub number: OperatorNumber,
    pub name: String,
    /// `None` keeps an existing operator's PIN.
    #[debug(skip)]
    pub pin: Option<String>,
    pub role: Role,
    /// The card's code. `None` keeps the current card; an empty string removes it.
    #[debug(skip)]
    pub card: Option<String>,
}

/// Put operators, all or none. No two of them may have the same card.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes; the same PIN is not published again.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Published, PublishError>")]
pub struct PutOperators {
    pub operators: Vec<NewOperator>,
}

/// Remove operators; they cannot sign on any more.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Published, PublishError>")]
pub struct RemoveOperators {
    pub numbers: Vec<OperatorNumber>,
}

/// Identifies a section of the till settings, for all stores or for one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingsKey {
    pub section: String,
    pub store: Option<StoreId>,
}

impl std::fmt::Display for SettingsKey {
    /// The key of the dataset row.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.store {
            Some(store) => write!(f, "{}/{store}", self.section),
            None => f.write_str(&self.section),
        }
    }
}

/// Put a section of the settings of the tills.
///
/// Sender: console, REST, command. Answer: what changed.
/// Repeat: yes; an unchanged section is not published again.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Published, PublishError>")]
pub struct PutTillSettings {
    pub key: SettingsKey,
    /// In the format of `deploy/TILL-SETTINGS.md`.
    pub json: String,
}

/// Remove a section: a store then uses the chain's, and the chain the built-in one.
///
/// Sender: console, REST, command. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Published, PublishError>")]
pub struct RemoveTillSettings {
    pub key: SettingsKey,
}

/// Start importing a file of items. The whole file is validated before the first row is published.
///
/// Sender: console, REST, command. Answer: at once; progress is published as [`ImportView`].
/// Repeat: yes, but it is refused while another import runs.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<(), PublishError>")]
pub struct ImportItems {
    pub file: PathBuf,
    /// The file name to show in messages.
    pub name: String,
    /// Publish the good rows and leave the bad ones out.
    pub skip_bad: bool,
}

/// What a request changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Published {
    /// The version of the dataset after it.
    pub version: u64,
    pub changed: u64,
    pub unchanged: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PublishError {
    /// Nothing was changed.
    #[error(transparent)]
    Invalid(#[from] Invalid),
    /// A refusal that no form can cause, such as an unreadable file; it is not translated.
    #[error("{0}")]
    Refused(String),
    #[error("{count} rows are too many for one request: at most {count_max} are taken")]
    TooMany { count: usize, count_max: usize },
    #[error("{0} is being imported: wait until it ends")]
    Busy(String),
    /// The same request may be sent again.
    #[error("nothing was changed, because the database failed: {0}")]
    NotStored(String),
}

/// The progress of an import.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ImportView {
    pub name: String,
    pub phase: ImportPhase,
    /// Rows read in this phase.
    pub rows: u64,
    pub bytes_done: u64,
    pub bytes_total: u64,
    pub changed: u64,
    pub unchanged: u64,
    pub bad_rows: u64,
    /// The first of the bad rows, as `file:line column: why`.
    pub bad: Vec<Invalid>,
    pub failure: Option<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ImportPhase {
    /// No import has run since the node started.
    #[default]
    None,
    Checking,
    Applying,
    /// Published.
    Done,
    /// Bad rows; nothing was published.
    Refused,
    /// The file or the database failed; what was published before stays.
    Failed,
}

impl ImportPhase {
    pub fn is_running(self) -> bool {
        matches!(self, ImportPhase::Checking | ImportPhase::Applying)
    }
}
