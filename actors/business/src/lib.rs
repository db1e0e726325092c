//! The business, its stores and their tills: their records at the head office, and the pages that edit them.
//!
//! Invariants:
//! - BU-1 A chain has one currency. A record that would bring a second one is refused.
//! - BU-2 A record is never removed and its code never changes, so old receipts keep their names.
//! - BU-3 A change of a record and its entry in the log of changes are one transaction.

pub mod admission;
pub mod checks;
mod day_end;
pub mod devices;
pub mod records;
pub mod registering;
pub mod rights;
pub mod settings;
pub mod setup;
pub mod stores;

use program::recovery::FeatureRecovery;

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "business",
    comes_back: &["business", "stores"],
    jumps: &[],
    loses: &[],
    own_routes: &["/business", "/settings", "/setup", "/start", "/api/v1/business", "/api/v1/stores"],
};
