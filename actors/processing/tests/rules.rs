//! The pure rules of customer accounts: the ledger and tiers.

mod ledger;
mod tiers;
