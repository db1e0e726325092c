//! Exchange with third-party back-offices: goods, prices and cards come in, receipts and shifts go out.
//!
//! A [`format::ExchangeFormat`] turns bytes into records and documents into bytes. A [`partner::Partner`] does the rest: it cuts
//! the ledger into batches, delivers them, takes files in, and keeps a journal of both.
//!
//! Invariants:
//! - EX-1 Every document that a partner's format takes is in exactly one scheduled batch, however late it arrives.
//! - EX-2 A batch never changes, and keeps its id on every attempt. It appears in a folder exactly once.
//! - EX-3 A file that cannot be read to its end changes nothing, and a repeated one is not applied again.
//! - EX-4 A running number is given to one transaction, which has it in every export to that partner.
//! - EX-5 Several processes may cut for a partner at once. A cut commits only if its position is still as it was read.
//!
//! Must never: slow down the ingest of receipts, or write goods, accounts or the ledger other than through the node's
//! port.

mod amounts;
pub mod batch;
pub mod commands;
mod cursor;
mod cut;
mod cut_orders;
mod export;
pub mod folder;
pub mod foreign;
pub mod format;
pub mod formats;
pub mod http;
mod import;
mod inbox;
pub mod journal;
mod memory;
mod numbering;
pub mod pages;
pub mod partner;
pub mod partner_book;
mod receive;
pub mod rights;
pub mod serve;
pub mod settings;
pub mod soap;
mod source;
mod staging;
pub mod tree;
mod values;
mod worker;
pub mod xml;

use program::recovery::FeatureRecovery;

/// The journal notes each file that comes in, by whichever route. What went out after the backup goes out again.
pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "exchange",
    comes_back: &["changed-connections"],
    jumps: &["partner-batches"],
    loses: &["partner-files", "new-connections"],
    own_routes: &["/"],
};
