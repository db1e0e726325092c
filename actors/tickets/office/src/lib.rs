//! One programme for a chain. The head office keeps shows and prices, and sends orders about sessions. Each venue asks
//! for both, stays the only writer of its schedule, and reports what that looks like.
//!
//! Invariants:
//! - I-T13 A venue carries out an order at most once, and not on a session that has changed since the order was given.
//! - I-T14 A venue cannot edit what the head office keeps, and loses nothing of its own unless that was agreed by name.
//! - I-T15 A restored head office takes a venue's newer programme back, and sends an older one only if somebody saves it.

pub mod book;
mod file;
mod log;
mod pages;

use std::time::Duration;

use program::feature::{NodeContext, Registration};
use program::recovery::{FeatureRecovery, RedoOutcome};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;

use crate::book::ProgrammeBook;

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: log::AREA,
    comes_back: &["programme"],
    jumps: &[],
    loses: &[],
    own_routes: &["/programme", "/api/v1/programme"],
};

const COUNT_INTERVAL: Duration = Duration::from_secs(10);

/// `programme/venues` notices the venues that have reported to the head office's other processes.
pub fn register(context: &mut NodeContext) -> Registration {
    let book = ProgrammeBook::new(context.database.clone(), context.clock.clone());
    context.requests.route_spawned::<tickets::chain::wire::SyncProgrammeRpc>(book.clone());
    let restored = book.clone();
    context.restore_steps.redo(log::AREA, async move |change| {
        restored.redo(change).await?;
        Ok(RedoOutcome::Done)
    });
    let counted = book.clone();
    let count =
        PeriodicTask::spec("programme/venues", Duration::ZERO, COUNT_INTERVAL, async move || counted.stores().await);
    context.tree.group("programme", Strategy::OneForOne).child(count);
    Ok(Some(crate::pages::pages(book).also(tickets::pages::OfficeLog(context.database.clone()))))
}
