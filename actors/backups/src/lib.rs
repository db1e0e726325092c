//! Backups of a machine, and what a server does after one of them was restored.
//!
//! Links deliver documents again. Everything else that people do is in the server's [trail](db::trail), which
//! outlives a restore in the replaced database and, sealed, at other servers.
//!
//! Invariants:
//! - BA-1 A damaged or foreign backup is refused before anything is moved.
//! - BA-2 An action that a copy of the trail has and the database lacks is redone or listed, never dropped.
//! - BA-3 A server can neither read nor forge the trail that it keeps for another.
//! - BA-4 A backup whose trail has an action also has its effect, because databases with a trail are copied first.
//!
//! Must never: know what an action means, or be needed for selling.

mod batches;
pub mod commands;
mod copying;
mod disk;
mod dumping;
pub mod going_back;
mod keeping;
mod losses;
pub mod machine;
mod manifest;
mod pages;
mod plain_copies;
mod receipts;
mod recovering;
pub mod rehearsal;
pub mod repairing;
pub mod repository;
mod restoring;
pub mod schedule;
mod scheduler;
mod setup;
pub mod unpacked;

use std::sync::{Arc, LazyLock};

use db::counters;
use link::requests::Question;
use link::revocations;
use program::feature::{NodeContext, Registration};
use program::recovery::{FeatureRecovery, RedoOutcome};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, Strategy};
use web::texts::Texts;

use crate::batches::OwnTrail;
use crate::machine::{BackupMachine, RunningServer};
use crate::recovering::RecoveryRunner;
use crate::repository::office::BackupShelfRpc;
use crate::repository::shelf::BackupShelf;
use crate::scheduler::BackupScheduler;

static TEXTS: LazyLock<Texts> = web::locales!("backups.ftl");

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "backups",
    comes_back: &["revoked-nodes"],
    jumps: &[],
    loses: &["invitations", "backup-schedule"],
    own_routes: &[pages::PATH, "/api/v1/backups"],
};

/// A server passes these to the feature.
pub struct BackupPorts {
    /// It is [`machine::HEAD_OFFICE`], or the code of the store.
    pub name: String,
    /// A store asks its head office through this.
    pub upstream: Option<ActorRef<Question>>,
    /// Of a head office's several processes, one at a time makes backups and redoes actions.
    pub is_in_charge: Arc<dyn Fn() -> bool + Send + Sync>,
}

/// Backups go by the machine's clock, even where a script sets that of the shop.
fn now_ms() -> i64 {
    Clock::system().now_ms()
}

/// It must be the last feature before the links, so that revocations are in force again before anybody connects.
///
/// | path | what it is | while it is down |
/// | --- | --- | --- |
/// | `backups/recovery` | redoes what a restore has undone, and seals new actions | both wait |
/// | `backups/offer`, `backups/keep` | at a store: exchange trails with the head office | a lost disk loses more |
/// | `backups/prune` | deletes actions after 35 days | they stay longer |
/// | `backups/arrivals` | stops awaiting the receipts that have come back | they are looked up for each page |
/// | `backups/schedule` | makes, checks and rotates backups | none are made |
/// | `backups/stop` | backs a Z report up when the program stops | it waits for the next start |
pub fn register(context: &mut NodeContext, ports: BackupPorts) -> Registration {
    let writer = context.database.writer.clone();
    context.restore_steps.redo(counters::REDO, async move |taken| {
        counters::take_again(&writer, taken).await?;
        Ok(RedoOutcome::Done)
    });
    let writer = context.database.writer.clone();
    let own_nodes = context.sections.get::<BackupMachine>().map(|machine| machine.nodes.clone()).unwrap_or_default();
    context.restore_steps.prepare(revocations::REDO, async move || {
        // The backup may come from a machine that had taken the place of the tills which were spared here.
        for node in &own_nodes {
            link::inbox::incarnations::forget_replaced(&writer, &node.name).await?;
        }
        Ok(revocations::forget_invitations(&writer).await?)
    });
    let writer = context.database.writer.clone();
    context.restore_steps.redo(revocations::REDO, async move |revocation| {
        revocations::redo(&writer, revocation).await?;
        Ok(RedoOutcome::Done)
    });

    context.restore_steps.redo(db::trail::LOG_ONLY, async |()| Ok(RedoOutcome::Done));
    let database = context.database.clone();
    context.restore_steps.redo(db::changes::ROWS_REDO, async move |rows| {
        let transaction = database.begin().await?;
        db::changes::write_rows_again(&transaction, rows).await?;
        transaction.commit().await?;
        Ok(RedoOutcome::Done)
    });

    let trail = OwnTrail::new(context.database.clone());
    let recovering = RecoveryRunner::new(context, trail.clone(), ports.is_in_charge.clone());
    context.tree.group("backups", Strategy::OneForOne);
    context.tree.child(ChildSpec::of("backups/recovery", "recovery", move || recovering.clone()));
    context.tree.child(trail.clone().pruning());
    context.tree.child(receipts::arrival_watch(context.database.clone(), ports.is_in_charge.clone()));
    setup::register(context);
    let mut shelf = None;
    match ports.upstream.clone() {
        Some(upstream) => keeping::register_at_store(context, trail, upstream),
        None => {
            keeping::register_at_office(context, trail);
            context
                .requests
                .route_spawned::<BackupShelfRpc>(shelf.insert(BackupShelf::in_data_folder(&context.folder)).clone());
        }
    }

    let server = RunningServer {
        name: ports.name,
        database: context.database.clone(),
        secrets: context.secrets.clone(),
        recoveries: context.recoveries.clone(),
        concerns: context.tree.concerns(),
    };
    let mut scheduler = None;
    if let Some(machine) = context.sections.get::<BackupMachine>().cloned() {
        machine.add_running(server.clone());
        if machine.name() == server.name && !runtime::rehearsal::is_on() {
            let own = scheduler.insert(BackupScheduler::new(server.clone(), machine, ports.upstream));
            context.tree.child(own.clone().chore(ports.is_in_charge));
            context.tree.child(own.clone().last_chore());
        }
    }
    Ok(Some(pages::pages(pages::BackupsState { server, scheduler, shelf, clock: context.clock.clone() })))
}
