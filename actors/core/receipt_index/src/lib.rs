//! An inverted index of each business day's receipts, with the day's sums by item.
//!
//! The ledger stores a [`DigestBatch`] together with its receipts. In the background, [`folding`] turns digests into
//! segments and merges small segments. Every receipt is in one digest or in one segment, and a reader takes both from
//! one snapshot, so its answer does not depend on how far folding has come.
//!
//! A reader gets `None` for a day that the index does not cover, and must then read the receipts or the stores' sums.
//! The types here are stored without the names of their fields. A change to one, or to the terms of a receipt, needs a
//! migration that marks all days as unread.
//!
//! Must never: hold anything that cannot be made again from the receipts, or make two writers of receipts share a row.

mod digest;
pub mod folding;
mod item_sales;
mod search;
mod segment;
mod storage;
mod terms;

pub use digest::{DigestBatch, DigestRows};
pub use item_sales::{TalliedItem, TalliedSums, item_sales};
pub use search::{IndexHits, find};
pub use terms::{IndexField, SearchClause, has_words, special_kinds};
