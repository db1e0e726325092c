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
use print::tree::{Place, PrintServer};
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
    print_server: Arc<OnceLock<PrintServer>>,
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
        Ok(Some(Catering { orders, queue, print_server: Arc::default() }))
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

/// Also grows the print server, unless that runs on another machine: it must start first and stop last.
pub(crate) fn restaurant(host: &mut Host, ground: &Ground) -> Grown {
    let Some(Catering { orders, queue, print_server }) = ground.catering.clone() else { return Ok(None) };
    let remote = host.sections.get::<remote::Settings>().filter(|settings| settings.server.is_some()).cloned();
    let line: PrintLine = match remote {
        Some(remote) => Arc::new(move |deliver| {
            let remote = remote.clone();
            async move { remote.deliver(deliver).await }.boxed()
        }),
        None => {
            let grow = || print::tree::grow_at_store(host, queue);
            let spooler: ActorRef<Deliver> = print_server.get_or_init(grow).spooler.reference();
            Arc::new(move |deliver| {
                let spooler = spooler.clone();
                async move { spooler.ask(deliver).await.map_err(|error| error.to_string())? }.boxed()
            })
        }
    };
    Ok(Some(restaurant::pages::pages(
        restaurant::tree::grow(host, ground.parts.store.clone(), orders, ground.items.clone(), line),
        print_server.get().is_none(),
    )))
}

pub(crate) fn printing(_: &mut Host, ground: &Ground) -> Grown {
    Ok(ground.catering.as_ref().and_then(|it| it.print_server.get()).cloned().map(print::pages::pages))
}
