//! The built-in back office: stores the tills' receipts in full, keeps running totals, and produces reports.
//!
//! The head office uses it for the chain, a store server for itself; both apply the same documents with the same code.
//!
//! Invariants:
//! - BO-1 A receipt is applied once: its uid and its (store, till, number) are unique. Both the ledger and the schema
//!   enforce this; the PostgreSQL schema only within a business day.
//! - BO-2 Receipts, totals and returned lines are written in one transaction, so reports always match the receipts.
//! - BO-3 A document that does not add up is parked with the reason; it never changes a total.
//! - BO-4 A return that exceeds its sale is kept and raises an incident: money is never silently lost.
//! - BO-5 The figures of a closed business day never change; late documents are shown as its correction.
//! - BO-6 A receipt counts for the day in its row. A correction moves that day and the sums, and leaves its body alone.
//!
//! Must never: compute a price or change a receipt.

pub mod abandoned_shifts;
pub mod answers;
pub mod books;
mod cash;
mod cashier_actions;
pub mod commands;
pub mod copies;
pub mod customers;
pub mod day_corrections;
pub mod days;
pub mod find_receipt;
pub mod incidents;
pub mod ledger;
mod marks;
pub mod misdated;
pub mod net_sales;
pub mod now;
pub mod old_days;
pub mod pages;
mod parked;
pub mod past_sales;
pub mod rebuild;
pub mod reports;
pub mod retention;
pub mod rights;
pub mod summing;
pub mod tills;
pub mod today;
mod totals;
pub mod voids;

pub use receipt_index::folding as indexing;

use program::recovery::FeatureRecovery;

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "sales",
    comes_back: &["receipts"],
    jumps: &[],
    loses: &[],
    own_routes: &["/stores/compare"],
};

pub const DAYS_RECOVERY: FeatureRecovery =
    FeatureRecovery { area: "days", comes_back: &[], jumps: &[], loses: &["closed-days"], own_routes: &[] };

pub const CORRECTIONS_RECOVERY: FeatureRecovery = FeatureRecovery {
    area: day_corrections::AREA,
    comes_back: &["day-corrections"],
    jumps: &[],
    loses: &[],
    own_routes: &[pages::misdated::PATH, pages::misdated::API_PATH],
};

pub const CASH_RECOVERY: FeatureRecovery = FeatureRecovery {
    area: cash::entries::AREA,
    comes_back: &["cash-entries"],
    jumps: &[],
    loses: &[],
    own_routes: &[pages::cash::PATH, pages::cash::API_PATH],
};

pub const BOOKS_RECOVERY: FeatureRecovery = FeatureRecovery {
    area: program::books::AREA,
    comes_back: &["payouts", "setting-lists", "stock-periods"],
    jumps: &[],
    loses: &[],
    own_routes: &["/money", "/api/v1/payouts", "/api/v1/account-codes", "/api/v1/closing"],
};
