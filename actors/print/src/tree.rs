//! The children of a print server, in starting order: the spooler, then an actor for each printer.

use std::sync::Arc;
use std::time::Duration;

use link::bell::Bell;
use migrations::database::Database;
use program::feature::Host;
use program::recovery::{RESTORED_FILE, RedoOutcome};
use runtime::chore::Chore;
use runtime::clock::Clock;
use runtime::node::{ChildRef, Tree};
use runtime::spec::{ChildSpec, Strategy};
use tokio::sync::watch;

pub use crate::printer::Place;
use crate::printer::PrinterActor;
use crate::recovery::{self, RecoveryPorts, RedoJob};
use crate::routing::PRINTERS_MAX;
use crate::spooler::{Ports, Spooler, Status};
use crate::store::Store;

/// A ticket that is being printed gets its answer, so that an orderly stop causes no repeat.
const PRINTER_SHUTDOWN: Duration = Duration::from_secs(10);
const FORGET_EVERY: Duration = Duration::from_secs(3_600);

/// How a running print server is reached.
#[derive(Clone)]
pub struct PrintServer {
    pub spooler: ChildRef<Spooler>,
    pub status: watch::Receiver<Arc<Status>>,
    pub clock: Clock,
}

/// `database` has the schema of `PrintMigrator`.
pub fn grow(tree: &mut Tree, database: Database, clock: &Clock, place: Place) -> PrintServer {
    grow_children(tree, database, clock, place, None)
}

/// The same within a store server, whose trail carries the queue through a restore.
pub fn grow_at_store(host: &mut Host, database: Database) -> PrintServer {
    let ports = RecoveryPorts { trail: host.trail.clone(), notice_file: host.folder.join(RESTORED_FILE) };
    let server = grow_children(&mut host.tree, database, &host.clock, Place::Server, Some(ports));
    let spooler = server.spooler.reference();
    host.restore_steps.redo(recovery::REDO, async move |job| {
        spooler.ask(RedoJob(job)).await?.map_err(std::io::Error::other)?;
        Ok(RedoOutcome::Done)
    });
    server
}

fn grow_children(
    tree: &mut Tree,
    database: Database,
    clock: &Clock,
    place: Place,
    recovery: Option<RecoveryPorts>,
) -> PrintServer {
    let (publish, status) = watch::channel(Arc::default());
    let (store, work) = (Store(database), Bell::new());
    let ports = Ports { store: store.clone(), clock: clock.clone(), work: work.clone(), status: publish, recovery };
    tree.group("print", Strategy::OneForOne);
    let spooler = tree.child(ChildSpec::new("print/spooler", "spooler", move || Spooler::open(ports.clone())));
    if place == Place::Server {
        let clock = clock.clone();
        let forget = async move || store.forget_old(clock.now_ms()).await;
        tree.child(Chore::spec("print/retention", FORGET_EVERY, FORGET_EVERY, forget));
    }
    // A tree is fixed once it runs, while printers are added on a page: an actor waits for each that may come.
    for index in 0..PRINTERS_MAX {
        let (spooler, status, work) = (spooler.clone(), status.clone(), work.clone());
        let printer = PrinterActor { index, place, spooler, status, work, checked: None, trouble: None };
        let group = format!("printer-{}", index + 1);
        let spec = ChildSpec::of(format!("{group}/driver"), "printer", move || printer.clone());
        tree.group(group, Strategy::OneForOne).child(spec.shutdown_timeout(PRINTER_SHUTDOWN));
    }
    PrintServer { spooler, status, clock: clock.clone() }
}
