//! OpenService: where the restaurant, the print server and the till meet, at a store server and at a till.

mod checks;
pub mod print_node;

use std::path::Path;
use std::sync::{Arc, OnceLock};

use anyhow::Context;
use domain::ids::TillId;
use futures_util::FutureExt;
use link::requests::Question;
use messages::v1::kitchen::Deliver;
use messages::v1::licence::Product;
use migrations::database::Database;
use migrations::{PrintMigrator, RestaurantMigrator};
use print::remote;
use print::tree::Place;
use program::feature::{Grown, Host};
use restaurant::desk::OwnPrinting;
use restaurant::server::PrintLine;
use restaurant::tree::TillDesk;
use runtime::clock::Clock;
use runtime::node::Tree;
use runtime::reference::ActorRef;
use till::ParticipantFactory;

use crate::tree::Ground;
use crate::tui::Language;

/// The databases of a node that runs OpenService.
#[derive(Clone)]
pub struct Catering {
    pub orders: Database,
    pub queue: Database,
    /// The print server within a store server, once it has its place in the tree.
    spooler: Arc<OnceLock<ActorRef<Deliver>>>,
}

impl Catering {
    /// `None` for another product.
    pub async fn open(product: Product, folder: &Path) -> anyhow::Result<Option<Catering>> {
        if product != Product::Service {
            return Ok(None);
        }
        let failed = |file| format!("cannot open the database {}", folder.join(file).display());
        let orders = Database::open_sqlite::<RestaurantMigrator>(&folder.join(restaurant::FILE)).await;
        let queue = Database::open_sqlite::<PrintMigrator>(&folder.join(print::FILE)).await;
        let (orders, queue) =
            (orders.with_context(|| failed(restaurant::FILE))?, queue.with_context(|| failed(print::FILE))?);
        Ok(Some(Catering { orders, queue, spooler: Arc::default() }))
    }

    /// Adds a till's own print queue and its desk. `server` is the till's uplink.
    pub(crate) fn grow_desk(
        &self,
        tree: &mut Tree,
        till: TillId,
        clock: &Clock,
        server: ActorRef<Question>,
    ) -> TillDesk {
        let spooler = print::tree::grow(tree, self.queue.clone(), clock, Place::Till).spooler;
        let printing =
            OwnPrinting { deliver: spooler.reference(), routing: spooler.reference(), hand_over: spooler.reference() };
        restaurant::tree::grow_desk(tree, till, self.orders.clone(), clock, server, printing)
    }
}

/// What lets a till take the payment of checks. `language` is that of its refusals and of the service charge's line.
pub(crate) fn participant(desk: &TillDesk, language: Language) -> ParticipantFactory {
    let desk = desk.desk.clone();
    Arc::new(move || Box::new(checks::Checks { desk: desk.clone(), language }))
}

/// The settings of the print server, if it runs on another machine.
fn elsewhere(host: &Host) -> Option<remote::Settings> {
    host.sections.get::<remote::Settings>().filter(|settings| settings.server.is_some()).cloned()
}

pub(crate) fn restaurant(host: &mut Host, ground: &Ground) -> Grown {
    let Some(Catering { orders, spooler, .. }) = ground.catering.clone() else { return Ok(None) };
    let remote = elsewhere(host);
    let is_remote = remote.is_some();
    let line: PrintLine = Arc::new(move |deliver| {
        let (remote, spooler) = (remote.clone(), spooler.get().cloned());
        async move {
            match (remote, spooler) {
                (Some(remote), _) => remote.deliver(deliver).await,
                (None, Some(spooler)) => spooler.ask(deliver).await.map_err(|error| error.to_string())?,
                (None, None) => Err("this node has no print server".to_owned()),
            }
        }
        .boxed()
    });
    Ok(Some(restaurant::pages::pages(restaurant::tree::grow(host, orders, line), is_remote)))
}

pub(crate) fn printing(host: &mut Host, ground: &Ground) -> Grown {
    let Some(catering) = ground.catering.as_ref().filter(|_| elsewhere(host).is_none()) else { return Ok(None) };
    let server = print::tree::grow(&mut host.tree, catering.queue.clone(), &host.clock, Place::Server);
    catering.spooler.get_or_init(|| server.spooler.reference());
    Ok(Some(print::pages::pages(server)))
}
