//! The child of a server's tree that publishes what the tills must know.

use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use imports::ImportDesk;
use link::notifier::Notifier;
use program::events::follow_dataset;
use program::feature::NodeContext;
use runtime::clock::Clock;
use runtime::node::{ChildRef, Tree};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::{ChildSpec, Overflow, Strategy};

use crate::events::{BusinessChanged, ItemsChanged, TillSettingsChanged};
use crate::import::headings::ITEM_FILE;
use crate::import::records::RecordImporter;
use crate::item_index::ItemIndex;
use crate::items_in_use::ItemsInUse;
use crate::pages::{CatalogueState, PublisherHandle};
use crate::publisher::{CataloguePublisher, PublisherPorts, due};

/// Requests of people and machines that may wait for the publisher; others are told that it is busy.
const MAILBOX: usize = 64;
/// How late a scheduled price may be published.
const PRICES_INTERVAL: Duration = Duration::from_secs(1);

/// Add the publisher, and return what the catalogue's pages need. `published` tells other processes about a new dataset version.
pub fn register(
    context: &mut NodeContext,
    published: Notifier,
    items_in_use: ItemsInUse,
    stock: Arc<dyn program::items::ItemStockPort>,
) -> (CatalogueState, RecordImporter) {
    let bells = [context.datasets_changed.clone(), published];
    let bell = Arc::new(move || bells.iter().for_each(Notifier::notify));
    let importer = add_publisher(&mut context.tree, &context.database, &context.clock, bell, Some(items_in_use));
    add_due_prices(&mut context.tree, &importer);
    let followers = [
        follow_dataset::<ItemsChanged>(context, "catalogue/events"),
        follow_dataset::<BusinessChanged>(context, "catalogue/business-events"),
        follow_dataset::<TillSettingsChanged>(context, "catalogue/settings-events"),
    ];
    for follower in followers {
        context.tree.child(follower);
    }
    let change = PublisherHandle::of(&importer.publisher);
    crate::unknown_barcodes::register(context, change.clone());
    let reader = context.database.reader.clone();
    let data = Arc::new(context.folder.clone());
    let index = ItemIndex::new(reader.clone());
    let database = context.database.clone();
    (CatalogueState { reader, database, index, change, importer: importer.clone(), data, stock }, importer)
}

/// Add the publisher alone. It calls `bell` after each change.
pub fn publisher(
    tree: &mut Tree,
    database: &Database,
    clock: &Clock,
    bell: Arc<dyn Fn() + Send + Sync>,
    items_in_use: Option<ItemsInUse>,
) -> (ChildRef<CataloguePublisher>, RecordImporter) {
    let importer = add_publisher(tree, database, clock, bell, items_in_use);
    (importer.publisher.clone(), importer)
}

/// Add the publisher for partners' files, and the task that publishes their prices when they are due.
pub fn importer(
    tree: &mut Tree,
    database: &Database,
    clock: &Clock,
    bell: Arc<dyn Fn() + Send + Sync>,
) -> RecordImporter {
    let importer = add_publisher(tree, database, clock, bell, None);
    add_due_prices(tree, &importer);
    importer
}

fn add_due_prices(tree: &mut Tree, importer: &RecordImporter) {
    let task_importer = importer.clone();
    let next_due = Cell::default();
    let publish = async move || due::publish(&task_importer, &next_due).await;
    tree.child(PeriodicTask::spec("catalogue/prices", Duration::ZERO, PRICES_INTERVAL, publish));
}

fn add_publisher(
    tree: &mut Tree,
    database: &Database,
    clock: &Clock,
    bell: Arc<dyn Fn() + Send + Sync>,
    items_in_use: Option<ItemsInUse>,
) -> RecordImporter {
    let desk = ImportDesk::new(&ITEM_FILE);
    let ports = PublisherPorts { database: database.clone(), clock: clock.clone(), bell, desk, items_in_use };
    let actor_ports = ports.clone();
    let spec = ChildSpec::of("catalogue/publisher", "publisher", move || CataloguePublisher::new(actor_ports.clone()));
    let publisher = tree.group("catalogue", Strategy::OneForOne).child(spec.mailbox(MAILBOX, Overflow::Refuse));
    RecordImporter { ports, publisher, _node: None }
}

/// Start a publisher for a command. A node that runs on the same database notices its changes within seconds.
pub async fn start_importer(database: &Database, clock: &Clock) -> RecordImporter {
    let mut tree = Tree::new("import");
    let importer = add_publisher(&mut tree, database, clock, Arc::new(|| ()), None);
    RecordImporter { _node: Some(tree.start().await), ..importer }
}
