//! Who may use the pages and the API of a server, and the log of what they changed.
//!
//! Invariants:
//! - AC-1 Nobody gives a user or a token a right or a store that they lack themselves, or changes one that has such.
//! - AC-2 Nobody changes their own rights, so the last administrator cannot lock everybody out.
//! - AC-3 A change of a user or a token and its entry in the log are one transaction.
//!
//! Must never: keep a password or a token other than as its hash, or put a secret into the log.

pub mod commands;
mod pages;
pub mod people;
pub mod second_factor;
pub mod sign_in;

use std::time::Duration;

use program::feature::{Grown, Host};
use runtime::chore::Chore;
use runtime::spec::Strategy;

/// Three years.
const CHANGES_KEPT_MS: i64 = 1_096 * 86_400_000;
const PRUNE_EVERY: Duration = Duration::from_secs(3_600);

/// `access/prune` deletes old entries of the log. At a store, users are not bound to stores.
pub fn grow(host: &mut Host, is_store: bool) -> Grown {
    let (database, clock) = (host.database.clone(), host.clock.clone());
    // The oldest 10,000 at most, so that other writers do not wait long.
    let old = "DELETE FROM change_log WHERE at_ms < $1 AND id IN (SELECT id FROM change_log ORDER BY id LIMIT 10000)";
    let prune = async move || migrations::run(&database.writer, old, [(clock.now_ms() - CHANGES_KEPT_MS).into()]).await;
    host.tree.group("access", Strategy::OneForOne).child(Chore::spec("access/prune", PRUNE_EVERY, PRUNE_EVERY, prune));
    Ok(Some(pages::pages(host, is_store)))
}
