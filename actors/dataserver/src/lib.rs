//! The data server: maintains, at the head office, the data that tills need in order to sell.
//!
//! One actor, the [`CataloguePublisher`](publisher::CataloguePublisher), is the only writer of items, in-store barcode
//! rules, operators and till settings. It writes dataset rows, which the link replicates by version to the stores and,
//! unchanged, to each till's catalogue. A store that owns its items ([`owner`]) has a publisher for them.
//!
//! Invariants:
//! - DS-1 Data that breaks a rule of `domain` is not published; the answer names the field and the reason.
//! - DS-2 Unchanged rows are not published again, so a nightly import of the whole catalogue costs the tills nothing.
//! - DS-3 A file with a bad row changes nothing, unless the caller asked to skip bad rows.
//! - DS-4 The link is notified after the commit, never before.
//! - DS-5 Earlier prices of an item are taken from what was published, never from the sender.
//! - DS-6 Applying a preview or undoing an import never overwrites a field that was edited in between.
//! - DS-7 A partner's file never puts an item on sale at a price of zero, and never replaces the catalogue by nothing.
//! - DS-8 Undoing an import keeps the new items that have stock or were sold.
//!
//! Must never: store a PIN or card code in clear, or hold the database's writer beyond one bounded transaction.

pub mod browse;
pub mod commands;
mod events;
pub mod export;
pub mod import;
pub mod invalid;
pub mod item_index;
mod items;
pub mod items_in_use;
pub mod owner;
pub mod pages;
pub mod pictures;
pub mod pin;
mod product_matrix;
pub mod publisher;
pub mod requests;
mod rows;
mod rules;
mod schedule;
pub mod sections;
mod tax_classes;
pub mod tree;
mod unknown_barcodes;

use std::sync::LazyLock;

use program::recovery::FeatureRecovery;
use web::texts::Texts;

static TEXTS: LazyLock<Texts> = web::locales!(
    "catalogue.ftl",
    "edit.ftl",
    "fiscal.ftl",
    "import.ftl",
    "packs.ftl",
    "setting-parts.ftl",
    "till-settings.ftl",
    "variants.ftl"
);

/// Every change goes through the publisher, which logs it.
pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "items",
    comes_back: &["items", "changed-cashiers"],
    jumps: &[],
    loses: &["imports", "new-cashiers"],
    own_routes: &["/catalogue", "/tills", "/api/v1"],
};

pub const STORE_RECOVERY: FeatureRecovery =
    FeatureRecovery { area: "items", comes_back: &[], jumps: &[], loses: &["own-items"], own_routes: &[] };
