//! The publisher's requests and answers.

use actix::Message;
use domain::ids::{ItemCode, OperatorNumber, StoreId};
use domain::validation::ValidationError;
use imports::ImportKind;
use messages::codec::BodyError;
use messages::v1::catalogue::{BarcodeRule, ITEMS, Item, OPERATORS, OperatorRole};
use schemars::JsonSchema;
use serde::Serialize;

use crate::import::headings::{CASHIER_FILE, ITEM_FILE};
use crate::invalid::InvalidRecord;

/// Limit per request, which is one transaction and one delta that a till applies atomically.
pub const ROWS_MAX: usize = 10_000;
/// Limit per request: hashing a PIN deliberately takes about 50 ms.
pub const OPERATORS_MAX: usize = 100;

/// Add or update items, all or none. Their past prices are ignored: the publisher tracks those itself (DS-5).
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes; unchanged items are not published again.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<PublishSummary, PublishError>")]
pub struct PutItems {
    pub items: Vec<Item>,
}

/// Remove items from the catalogue. Unknown codes are skipped.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<PublishSummary, PublishError>")]
pub struct RemoveItems {
    pub codes: Vec<ItemCode>,
}

/// Put in-store barcode rules, all or none. Prefix and length together name a rule.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<PublishSummary, PublishError>")]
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
    pub role: OperatorRole,
    /// The card's code. `None` keeps the current card; an empty string removes it.
    #[debug(skip)]
    pub card: Option<String>,
    /// Where the operator may sign on; empty: in every store. `None` keeps the current stores.
    pub stores: Option<Vec<StoreId>>,
    /// A Russian INN of twelve digits. `None` keeps the current one; an empty string removes it.
    #[debug(skip)]
    pub tax_number: Option<String>,
}

/// Put operators, all or none. No two of them may have the same card.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes; the same PIN is not published again.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<PublishSummary, PublishError>")]
pub struct PutOperators {
    pub operators: Vec<NewOperator>,
}

/// Remove operators; they cannot sign on any more.
///
/// Sender: console, REST. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<PublishSummary, PublishError>")]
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
#[rtype(result = "Result<PublishSummary, PublishError>")]
pub struct PutTillSettings {
    pub key: SettingsKey,
    /// In the format of `docs/reference/till-settings.md`.
    pub json: String,
}

/// Remove a section: a store then uses the chain's, and the chain the built-in one.
///
/// Sender: console, REST, command. Answer: what changed.
/// Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<PublishSummary, PublishError>")]
pub struct RemoveTillSettings {
    pub key: SettingsKey,
}

/// What a file lists.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum ImportSubject {
    #[default]
    Items,
    #[value(alias = "operators")]
    Cashiers,
}

impl ImportSubject {
    pub fn kind(self) -> &'static ImportKind {
        match self {
            ImportSubject::Items => &ITEM_FILE,
            ImportSubject::Cashiers => &CASHIER_FILE,
        }
    }

    pub(crate) fn dataset(self) -> &'static str {
        match self {
            ImportSubject::Items => ITEMS,
            ImportSubject::Cashiers => OPERATORS,
        }
    }
}

/// The answer with this key is the VAT rate or the tax class of new items that have none in the file.
pub const DEFAULT_TAX: &str = "vat";

/// What a request changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Published")]
pub struct PublishSummary {
    /// The version of the dataset after it.
    pub version: u64,
    pub changed: u64,
    pub unchanged: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PublishError {
    /// Nothing was changed.
    #[error(transparent)]
    Invalid(#[from] InvalidRecord),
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

impl From<sea_orm::DbErr> for PublishError {
    fn from(error: sea_orm::DbErr) -> PublishError {
        PublishError::NotStored(error.to_string())
    }
}

impl From<BodyError> for PublishError {
    fn from(error: BodyError) -> PublishError {
        PublishError::NotStored(error.to_string())
    }
}

impl From<std::io::Error> for PublishError {
    fn from(error: std::io::Error) -> PublishError {
        PublishError::Refused(format!("a file cannot be written or read: {error}"))
    }
}

impl From<ValidationError> for PublishError {
    fn from(invalid: ValidationError) -> PublishError {
        InvalidRecord::Other(invalid).into()
    }
}
