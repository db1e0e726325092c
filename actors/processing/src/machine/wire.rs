//! Messages between a store and the root. Any of them may be lost, repeated, delayed or reordered.
//!
//! The store asks and the root answers, so the root never connects to a store. Normally `Push` is answered by `Downs`
//! and `Ack`. After startup or a mismatch they exchange `Hello`, `Welcome` with a single-use nonce, and `LogSync`.

use messages::codec::{BodyError, from_body, to_body};
use serde::{Deserialize, Serialize};

use super::NodeId;
use super::log::{LogEnd, LogEntry, LogHash};
use crate::rules::ledger::AccountId;

/// Most entries of one log in one message.
pub const ENTRIES_MAX: usize = 256;
/// Longest number of a card or a phone, in bytes.
pub const NUMBER_BYTES_MAX: usize = 64;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToRoot {
    pub from: NodeId,
    /// The latest epoch of the root that the store knows.
    #[serde(default)]
    pub epoch: u32,
    pub say: StoreMessage,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StoreMessage {
    Hello,
    Sync(Box<LogSync>),
    Push {
        epoch: u32,
        inc: u32,
        up: Vec<LogEntry>,
        /// How many down-log entries the store has applied.
        down_next: u64,
        /// All tills have reported, and nothing is missing in the store's book.
        #[serde(default)]
        trusted: bool,
        /// The up-log position that the root last acknowledged.
        #[serde(default)]
        up_next: u64,
    },
    /// Ask for a customer's record or for rights.
    Want {
        epoch: u32,
        inc: u32,
        down_next: u64,
        who: WantTarget,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WantTarget {
    Number(String),
    /// At least this much of this wallet.
    Account {
        account: AccountId,
        amount: i64,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogSync {
    pub nonce: u64,
    pub inc: u32,
    /// The store was restored from a backup, or suspects it.
    pub restored: bool,
    /// Some of its tills have not reported yet since its start, so it may have been restored and not know it.
    #[serde(default)]
    pub unheard: bool,
    pub up: LogEnd,
    pub down: LogEnd,
    /// Up-log entries that the root lacks.
    pub ups: Vec<LogEntry>,
    /// Down-log entries that the root has lost.
    pub downs: Vec<LogEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RootReply {
    Welcome {
        epoch: u32,
        nonce: u64,
        up: LogEnd,
        down_next: u64,
        /// The hash of the last down-log entry.
        down_chain: LogHash,
    },
    Ack {
        epoch: u32,
        inc: u32,
        up_next: u64,
        down_next: u64,
        /// The root waits for this store's tills to report their operations.
        recover: bool,
        /// The nonce of the `LogSync` being answered; zero for other messages.
        nonce: u64,
    },
    Downs {
        epoch: u32,
        /// Up-log entries that the store has lost.
        ups: Vec<LogEntry>,
        downs: Vec<LogEntry>,
    },
}

/// A store's request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RootRequest {
    /// The number that the store was given; zero: it has none yet.
    pub node: NodeId,
    pub messages: Vec<ToRoot>,
    /// Long poll: the root may delay its answer until it has news.
    pub waits: bool,
    /// The store gets names and phones as a dataset. Those of earlier releases leave it out.
    #[serde(default)]
    pub has_contacts: bool,
}

/// The root's response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RootResponse {
    /// The number of the store that asked.
    pub node: NodeId,
    pub replies: Vec<RootReply>,
}

impl RootRequest {
    pub fn to_body(&self) -> Vec<u8> {
        to_body(self)
    }

    pub fn from_body(body: &[u8]) -> Result<RootRequest, BodyError> {
        from_body(body)
    }
}
