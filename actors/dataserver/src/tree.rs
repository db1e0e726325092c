//! The child of a head office's tree that publishes what the tills must know.

use std::sync::Arc;

use link::bell::Bell;
use migrations::database::Database;
use program::feature::{Grown, Host};
use runtime::clock::Clock;
use runtime::node::{ChildRef, Tree};
use runtime::spec::{ChildSpec, Overflow, Strategy};
use tokio::sync::watch;

use crate::pages::{Catalogue, Changes, pages};
use crate::publisher::{CataloguePublisher, PublisherPorts};
use crate::requests::ImportView;

/// Requests of people and machines that may wait for the publisher; others are told that it is busy.
const MAILBOX: usize = 64;

/// Add the publisher, and return the catalogue's pages. `published` tells other processes about a new dataset version;
/// `stores` lists the codes of the chain's stores.
pub fn grow(host: &mut Host, published: Bell, stores: Arc<dyn Fn() -> Vec<String> + Send + Sync>) -> Grown {
    let bells = [host.datasets_changed.clone(), published];
    let bell = Arc::new(move || bells.iter().for_each(Bell::ring));
    let (publisher, imports) = publisher(&mut host.tree, &host.database, &host.clock, bell);
    let (reader, data) = (host.database.reader.clone(), Arc::new(host.folder.clone()));
    Ok(Some(pages(Catalogue { reader, change: Changes::of(&publisher), imports, data, stores })))
}

/// Add the publisher alone. It calls `bell` after each change. Also returns the progress of imports.
pub fn publisher(
    tree: &mut Tree,
    database: &Database,
    clock: &Clock,
    bell: Arc<dyn Fn() + Send + Sync>,
) -> (ChildRef<CataloguePublisher>, watch::Receiver<ImportView>) {
    let (view, imports) = watch::channel(ImportView::default());
    let ports = PublisherPorts { database: database.clone(), clock: clock.clone(), bell, imports: view };
    let publisher = ChildSpec::of("catalogue/publisher", "publisher", move || CataloguePublisher::new(ports.clone()));
    (tree.group("catalogue", Strategy::OneForOne).child(publisher.mailbox(MAILBOX, Overflow::Refuse)), imports)
}
