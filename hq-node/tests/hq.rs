//! A head office, tested over HTTP as browsers and machines use it, and the texts and forms of its pages.

#![allow(clippy::unwrap_used, reason = "a test binary: a failed step is a failed test")]

#[path = "hq/accounts.rs"]
mod accounts;
#[path = "hq/cluster.rs"]
mod cluster;
#[path = "hq/damage.rs"]
mod damage;
#[path = "hq/export.rs"]
mod export;
#[path = "hq/intake.rs"]
mod intake;
#[path = "hq/licensing.rs"]
mod licensing;
#[path = "hq/pages.rs"]
mod pages;
#[path = "hq/settings.rs"]
mod settings;
#[path = "hq/tills.rs"]
mod tills;
#[path = "hq/words.rs"]
mod words;
