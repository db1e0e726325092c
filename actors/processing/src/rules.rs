//! The rules of customer accounts, as pure functions. Those that a till needs too are in `domain::loyalty`.
//!
//! Must never: use a float, read the time, wait, log, or use the rest of this crate.

pub mod ledger;
pub mod tiers;
