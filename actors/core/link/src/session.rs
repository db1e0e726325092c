//! The state machines of a session, without sockets, clocks or databases.
//!
//! The lower node sends documents ([`document_sender`]) and receives datasets ([`dataset_receiver`]). The upper node
//! receives documents ([`document_receiver`]) and serves datasets ([`dataset_sender`]). Both watch that the other is
//! alive ([`keep_alive`]), and the upper one that their clocks agree ([`clocks`]). The shells in `uplink` and
//! `downlinks` feed these with frames, times and the results of transactions.
//!
//! Invariants:
//! - LK-1 A document is accepted only as the next of its channel, and only with the chain that follows from all before
//!   it.
//! - LK-2 Only committed documents are acknowledged.
//! - LK-3 Unacknowledged data never exceeds the window by more than one document.

pub mod clocks;
pub mod comparisons;
pub mod dataset_receiver;
pub mod dataset_repair;
pub mod dataset_sender;
pub mod document_receiver;
pub mod document_sender;
pub mod flow_control;
pub mod keep_alive;
pub mod meeting;

use crate::chain::{ChainHash, ChainPosition};

/// How much may be in flight unacknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SendWindow {
    pub documents: u32,
    pub bytes: u32,
}

impl Default for SendWindow {
    /// Two batches: one is being committed while the next is on its way. With a thousand links at once, 2 GiB at worst.
    fn default() -> SendWindow {
        SendWindow { documents: 1_000, bytes: 2 * 1024 * 1024 }
    }
}

/// Two databases disagree, or a peer violates the protocol. The session ends, and the operator sees the message.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize, thiserror::Error)]
pub enum LinkIncident {
    #[error(
        "fork: document {sequence} of {whose} has chain {:08x}, expected {:08x}: its history was written twice. \
         A machine that was replaced cannot come back: give a new code to its replacement or to an empty folder, and take \
         the old one's receipts with `store-node salvage`",
        hash_prefix(.theirs),
        hash_prefix(.ours)
    )]
    Fork { whose: String, sequence: u64, ours: ChainHash, theirs: ChainHash },
    #[error(
        "clone: another {whose} is linked and answers: two machines have one name, and one of them is a copy; switch one off"
    )]
    Cloned { whose: String },
    #[error(
        "replaced: another machine has taken the place of this {whose}: if this is the right one, trust it at the node above"
    )]
    Superseded { whose: String },
    #[error("fork: {whose} has the history of another machine of this name, and the documents that both keep differ")]
    Diverged { whose: String },
    #[error("not kept: {whose} wants back what follows document {after}, which is not kept here")]
    NotKept { whose: String, after: u64 },
    #[error(
        "went back: {whose} has committed {theirs} documents, but acknowledged {ours} before, and what lies between is not kept here any more: restore a newer backup of it"
    )]
    ReceiverWentBack { whose: String, ours: u64, theirs: u64 },
    #[error("hole: {whose} sends document {theirs}, the next must be {expected}")]
    Hole { whose: String, expected: u64, theirs: u64 },
    #[error("{whose} sends a document of {origin}, which it may not speak for")]
    NotItsOwn { whose: String, origin: String },
    #[error("{whose} breaks the protocol: {what}")]
    Protocol { whose: String, what: String },
}

impl LinkIncident {
    /// A short name for logs and counters.
    pub fn name(&self) -> &'static str {
        match self {
            LinkIncident::Fork { .. } | LinkIncident::Diverged { .. } => "fork",
            LinkIncident::Cloned { .. } => "clone",
            LinkIncident::Superseded { .. } => "replaced",
            LinkIncident::NotKept { .. } => "not kept",
            LinkIncident::ReceiverWentBack { .. } => "went back",
            LinkIncident::Hole { .. } => "hole",
            LinkIncident::NotItsOwn { .. } => "not its own",
            LinkIncident::Protocol { .. } => "protocol",
        }
    }
}

/// The first four bytes are enough for a person to compare.
fn hash_prefix(chain: &ChainHash) -> u32 {
    u32::from_be_bytes([chain[0], chain[1], chain[2], chain[3]])
}

pub(crate) fn fork(whose: &str, ours: ChainPosition, theirs: ChainPosition) -> LinkIncident {
    LinkIncident::Fork { whose: whose.to_owned(), sequence: ours.sequence, ours: ours.chain, theirs: theirs.chain }
}
