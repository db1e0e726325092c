//! The ledger of customer accounts: scripts with their outcomes, a naive model, and starts from pages.

mod language;
mod lots;
mod model;
mod pages;
mod properties;
mod scripts;
