//! Every node of the chain in one view: their state, their events, alarms, and orders to them.
//!
//! Requests only go up the link, so each node calls the one above with its report, and the answer brings its orders. A
//! store passes on the reports and events of its tills, and their orders. Within a server, orders go through its
//! database, so that any process of a head office can give one.
//!
//! Invariants:
//! - FL-1 An order is carried out within seconds or never: none waits for a node that is away.
//! - FL-2 An order that changes something becomes an event, with who gave it and why.
//! - FL-3 An alarm is announced once, in the transaction that marks it as announced. The alarm that nothing can be
//!   stored is the exception: it lives in memory, and goes out past the queue.
//! - FL-4 What is not known is shown as unknown, and ends no alarm.
//!
//! Must never: be needed for selling, or carry money.

mod agent;
pub mod alarms;
mod caller;
pub mod commands;
mod events;
mod hub;
mod metrics;
mod orders;
mod pages;
pub mod view;
mod watcher;
pub mod wire;

use std::sync::{Arc, LazyLock, OnceLock};
use std::time::Duration;

use futures_util::future::BoxFuture;
use link::downlinks::PeerStatus;
use link::requests::Question;
use program::feature::{Grown, Host, Links};
use program::recovery::Recovery;
use runtime::chore::Chore;
use runtime::clock::Clock;
use runtime::node::Tree;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;
use web::texts::Texts;

use agent::Agent;
use alarms::Announce;
pub use hub::Fleet;
pub use metrics::register_metrics;
use wire::{Act, Outcome, Report};

pub const RECOVERY: Recovery = Recovery {
    area: "alarms",
    comes_back: &[],
    jumps: &[],
    loses: &["alarm-settings"],
    own_routes: &["/nodes", "/alarms/limits"],
};

static TEXTS: LazyLock<Texts> = web::locales!("fleet.ftl");

const PRUNE_EVERY: Duration = Duration::from_secs(6 * 3_600);

/// What only one kind of node knows and can do.
pub trait Local: Send + Sync + 'static {
    /// Adds to the node's report.
    fn report<'a>(&'a self, report: &'a mut Report) -> BoxFuture<'a, ()>;
    /// `None` if this node cannot do it. `by` names who gave the order, and why.
    fn act<'a>(&'a self, act: &'a Act, by: &'a str) -> BoxFuture<'a, Option<Outcome>>;
}

/// What a server gives the feature.
#[derive(Clone, Default)]
pub struct Ports {
    /// The store's code, or a name of the head office's process that begins with [`wire::OFFICE`].
    pub name: String,
    pub local: Option<Arc<dyn Local>>,
    /// At a store.
    pub above: Option<ActorRef<Question>>,
    /// The links of the other processes, if the head office has several.
    pub elsewhere: Option<Arc<dyn Fn() -> Vec<PeerStatus> + Send + Sync>>,
    pub announce: Option<Announce>,
    pub announce_at_once: Option<alarms::AnnounceAtOnce>,
}

/// The time of operations is the machine's, even where a script sets that of the shop.
fn now_ms() -> i64 {
    Clock::system().now_ms()
}

/// Takes the calls of the nodes below. It must come before the links; [`grow`] finishes the feature after them.
pub fn listen(host: &mut Host, ports: Ports) -> Fleet {
    let fleet = Fleet::new(host, ports);
    host.answer = Arc::new(hub::Calls { fleet: fleet.clone(), next: host.answer.clone() });
    fleet
}

/// | path | what it is | while it is down |
/// | --- | --- | --- |
/// | `fleet/watch` | makes the view of all nodes, and raises alarms | pages say that they are out of date |
/// | `fleet/orders` | hands orders to the nodes below, and carries out this node's | orders get no answer |
/// | `fleet/report` | at a store: calls the head office | the head office knows only the state of the link |
/// | `fleet/prune` | deletes old events and reports | they stay longer |
pub fn grow(host: &mut Host, fleet: &Fleet, links: &Links) -> Grown {
    fleet.links.get_or_init(|| links.clone());
    let tree = host.tree.group("fleet", Strategy::OneForOne);
    let watcher = watcher::Watcher::new(fleet.clone());
    tree.child(Chore::spec("fleet/watch", Duration::ZERO, watcher::LOOK_EVERY, async move || watcher.look().await));
    let own = fleet.clone();
    tree.child(Chore::spec("fleet/orders", Duration::ZERO, orders::RETRY, async move || orders::hand_out(&own).await));
    if let Some(above) = fleet.ports.above.clone() {
        tree.child(caller::spec(caller::Source::Store(fleet.clone()), above));
    }
    let database = host.database.clone();
    tree.child(Chore::spec("fleet/prune", PRUNE_EVERY / 6, PRUNE_EVERY, async move || events::prune(&database).await));
    Ok(Some(pages::pages(fleet.clone())))
}

/// Adds `fleet/report`, which calls the till's store.
pub fn grow_at_till(tree: &mut Tree, name: String, local: Arc<dyn Local>, above: ActorRef<Question>) {
    let agent = Agent { name, node: tree.node(), local: Some(local) };
    tree.group("fleet", Strategy::OneForOne).child(caller::spec(caller::Source::Till(agent), above));
}

/// Holds the feature between [`listen`] and [`grow`].
pub type Listening = OnceLock<Fleet>;
