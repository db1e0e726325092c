//! An entry of a partner's journal, and how it is read from its row.

use migrations::exchange::exchange_entry::Column;
use sea_orm::{FromQueryResult, Value};
use strum::{Display, EnumString};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Display, EnumString)]
#[strum(serialize_all = "lowercase")]
pub enum EntryKind {
    #[default]
    Import,
    Export,
    /// An order to queue a period again.
    Resend,
    /// A period that the partner asked for.
    Pull,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Display, EnumString)]
#[strum(serialize_all = "lowercase")]
pub enum ExchangeState {
    #[default]
    Waiting,
    /// An import is running, or a batch is being handed over.
    Working,
    Done,
    /// The file was imported before.
    Repeated,
    Failed,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExchangeEntry {
    pub number: i64,
    pub kind: EntryKind,
    pub state: ExchangeState,
    /// The file or the period.
    pub name: String,
    /// The stream of an export, or the partner's key of an import.
    pub tag: String,
    /// The id of a batch, or the hash of an imported file.
    pub digest: String,
    pub created_ms: i64,
    pub updated_ms: i64,
    pub attempts: i64,
    /// Documents or records.
    pub count: i64,
    pub answer: String,
    /// Line and reason of the first thousand.
    pub oddities: Vec<(u64, String)>,
    pub oddity_count: i64,
}

impl From<EntryKind> for Value {
    fn from(kind: EntryKind) -> Value {
        kind.to_string().into()
    }
}

impl From<ExchangeState> for Value {
    fn from(state: ExchangeState) -> Value {
        state.to_string().into()
    }
}

/// A stored entry without its body, which may be large.
#[derive(FromQueryResult)]
pub(super) struct ExchangeEntryRow {
    number: i64,
    kind: String,
    state: String,
    name: String,
    tag: String,
    digest: String,
    created_ms: i64,
    updated_ms: i64,
    attempts: i64,
    count: i64,
    answer: String,
    oddities: String,
    oddity_count: i64,
}

impl ExchangeEntryRow {
    pub(super) const COLUMNS: [Column; 13] = [
        Column::Number,
        Column::Kind,
        Column::State,
        Column::Name,
        Column::Tag,
        Column::Digest,
        Column::CreatedMs,
        Column::UpdatedMs,
        Column::Attempts,
        Column::Count,
        Column::Answer,
        Column::Oddities,
        Column::OddityCount,
    ];

    pub(super) fn decode(self) -> anyhow::Result<ExchangeEntry> {
        Ok(ExchangeEntry {
            number: self.number,
            kind: self.kind.parse()?,
            state: self.state.parse()?,
            name: self.name,
            tag: self.tag,
            digest: self.digest,
            created_ms: self.created_ms,
            updated_ms: self.updated_ms,
            attempts: self.attempts,
            count: self.count,
            answer: self.answer,
            oddities: serde_json::from_str(&self.oddities)?,
            oddity_count: self.oddity_count,
        })
    }
}
