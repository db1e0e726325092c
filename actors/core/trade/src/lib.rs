//! Typed reading of what the tills have reported: receipts, shifts, cash movements, daily sums and stores. The feature
//! `backoffice` writes these tables, and every other crate reads them here.
//!
//! - A till numbers its receipts and its shifts from 1. A number may arrive late, so a cursor is a set of numbers.
//! - A document, its sums and its till's state are committed together. A head of the [`feed`] is never ahead of them.
//! - Every read of receipts is bounded by a key, a limit, a range of numbers, or one day of one store.
//! - A stored receipt may be damaged. The caller decodes it, and so decides what that means.
//! - A store's code in a filter is plain text, since people type it. An unknown one matches nothing.
//!
//! Must never: show an entity or SQL to a caller, keep a consumer's cursor, or change anything. The exceptions are
//! [`sales::CHECK_SUMS`], and [`sales::forget_customer`], which erases personal data.

pub mod audit;
pub mod cash;
mod columns;
pub mod feed;
pub mod past;
pub mod punches;
pub mod receipts;
pub mod sales;
pub mod salvaged;
pub mod search;
pub mod shifts;
pub mod stores;
