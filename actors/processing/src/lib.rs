//! The processing centre of customer accounts: one node of it, at the head office (root) or at a store (subordinate).
//!
//! A commit is one block: the postings of a batch and the rows that changed. Answers and messages leave only after
//! their block is durable, so everything that was ever answered is in the book.
//!
//! Must never: base a decision on the wall clock, or post to a book that has lost acknowledged operations.

pub mod blocks;
pub mod book_lease;
pub mod campaigns;
pub mod commands;
pub mod contacts;
mod customer_import;
pub mod day_sums;
pub mod desk;
pub mod events;
pub mod head_note;
pub mod host;
pub mod intake;
pub mod ledger_writer;
pub mod machine;
pub mod misaddressed;
pub mod moving_in;
pub mod pages;
mod personal_data;
pub mod pipe;
pub mod port;
pub mod recovery;
pub mod rights;
pub mod root_client;
pub mod root_side;
pub mod rules;
pub mod settlement_feed;
pub mod statement;
pub mod store;
pub mod store_side;
pub mod tiers;
pub mod tree;

use program::recovery::FeatureRecovery;

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "accounts",
    comes_back: &["customers", "gift-cards", "account-payments"],
    jumps: &["customers"],
    loses: &["account-desk"],
    own_routes: &["/accounts", "/api/accounts"],
};

pub const STORE_RECOVERY: FeatureRecovery =
    FeatureRecovery { area: "accounts", comes_back: &["account-payments"], jumps: &[], loses: &[], own_routes: &[] };

/// The name of the book's file in the folder of its node. It is separate because it has its own writer.
pub const FILE: &str = "accounts.sqlite";
