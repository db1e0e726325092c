//! The restaurant's children in the tree of a store server, and in that of a till.

use std::sync::Arc;
use std::time::Duration;

use domain::ids::{StoreId, TillId};
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::datasets::DatasetSource;
use link::requests::{Answer, ORDERS, Question};
use messages::codec::{from_body, to_body};
use migrations::database::Database;
use program::feature::Host;
use program::recovery::RedoOutcome;
use runtime::chore::Chore;
use runtime::clock::Clock;
use runtime::node::{ChildRef, Tree};
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, StartError, Strategy};
use sea_orm::DatabaseConnection;
use tokio::sync::watch;

use crate::command::Request;
use crate::desk::{self, Desk, OwnPrinting};
use crate::menu_keeper::{self, MenuKeeper, Published, PutSetup};
use crate::server::{self, FromTill, PrintLine, Server};
use crate::store::Store;
use crate::view::View;
use crate::wire::Report;

const FORGET_EVERY: Duration = Duration::from_secs(3_600);

/// How a running restaurant server is reached.
#[derive(Clone)]
pub struct Restaurant {
    pub requests: ActorRef<Request>,
    pub put_setup: ActorRef<PutSetup>,
    pub views: watch::Receiver<Arc<View>>,
    pub menu: watch::Receiver<Arc<Published>>,
    /// For reports.
    pub reader: DatabaseConnection,
    pub clock: Clock,
}

/// `database` has the schema of `RestaurantMigrator`.
pub fn grow(
    host: &mut Host,
    store_code: StoreId,
    database: Database,
    catalogue: Arc<dyn DatasetSource>,
    print: PrintLine,
) -> Restaurant {
    let (reader, store, clock) = (database.reader.clone(), Store(database), host.clock.clone());
    let ((published, menu), (publish, views)) = (watch::channel(Arc::default()), watch::channel(Arc::default()));
    let changed = host.datasets_changed.clone();
    let settings = host.database.reader.clone();
    let keeping = menu_keeper::Ports { store: store.clone(), catalogue, changed, settings, store_code, published };
    let serving = server::Ports {
        store: store.clone(),
        clock: clock.clone(),
        menu: menu.clone(),
        print,
        trail: host.trail.clone(),
        views: publish,
    };
    let tree = host.tree.group("restaurant", Strategy::OneForOne);
    let keeper =
        tree.child(ChildSpec::new("restaurant/menu", "menu_keeper", move || MenuKeeper::open(keeping.clone())));
    let server = tree.child(ChildSpec::new("restaurant/server", "restaurant", move || Server::open(serving.clone())));
    let now = clock.clone();
    tree.child(Chore::spec("restaurant/retention", FORGET_EVERY, FORGET_EVERY, async move || {
        store.forget_old(now.now_ms()).await
    }));
    let redoing = server.reference();
    host.restore_steps.redo(server::REDO, async move |fact| {
        redoing.ask(server::RedoFact(fact)).await??;
        Ok(RedoOutcome::Done)
    });
    host.answer = Arc::new(Tills { server: server.reference(), next: host.answer.clone() });
    Restaurant { requests: server.reference(), put_setup: keeper.reference(), views, menu, reader, clock }
}

/// Takes the tills' reports off the link.
struct Tills {
    server: ActorRef<FromTill>,
    /// Answers the requests of other features.
    next: Arc<dyn Answer>,
}

impl Answer for Tills {
    fn answer<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        if type_id != ORDERS {
            return self.next.answer(from, type_id, body);
        }
        Box::pin(async move {
            let till = from.name.rsplit('/').next().and_then(|number| number.parse().ok()).map(TillId);
            let till = till.filter(|_| from.role == PeerRole::Till).ok_or("only a till takes orders")?;
            // An empty body only asks whether the server is there.
            let probe = || Ok(Report { has_more: true, ..Report::default() });
            let report = if body.is_empty() { probe() } else { from_body(&body) }.map_err(|error| error.to_string())?;
            let news = self.server.ask(FromTill(till, report)).await.map_err(|error| error.to_string())?;
            Ok(to_body(&news.map_err(|refusal| refusal.code())?))
        })
    }
}

/// How a till's desk is reached.
#[derive(Clone)]
pub struct TillDesk {
    pub desk: ChildRef<Desk>,
    pub views: watch::Receiver<Arc<View>>,
}

/// `server` is the till's uplink.
pub fn grow_desk(
    tree: &mut Tree,
    till: TillId,
    database: Database,
    clock: &Clock,
    server: ActorRef<Question>,
    printing: OwnPrinting,
) -> TillDesk {
    let (publish, views) = watch::channel(Arc::default());
    let ports = desk::Ports { till, store: Store(database), clock: clock.clone(), server, printing, views: publish };
    let open = move || {
        let ports = ports.clone();
        async move { Desk::open(ports).await.map_err(StartError::new) }
    };
    let desk =
        tree.group("restaurant", Strategy::OneForOne).child(ChildSpec::new("restaurant/desk", "restaurant_desk", open));
    TillDesk { desk, views }
}
