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
pub mod sealing;
pub mod view;
mod watcher;
pub mod wire;
mod wording;

use std::sync::{Arc, LazyLock, OnceLock};
use std::time::Duration;

use futures_util::future::BoxFuture;
use link::downlinks::PeerStatus;
use link::requests::Question;
use program::feature::{DownlinksHandle, NodeContext, Registration};
use program::recovery::FeatureRecovery;
use runtime::clock::Clock;
use runtime::node::Tree;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;
use web::texts::Texts;

use agent::NodeAgent;
use alarms::AlarmAnnouncer;
use events::EventForwarding;
pub use hub::Fleet;
pub use metrics::register_metrics;
use wire::{NodeAction, NodeOrderResult, NodeReport};

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "alarms",
    comes_back: &[],
    jumps: &[],
    loses: &["alarm-settings"],
    own_routes: &["/nodes", "/alarms/limits", "/clock", "/api/v1/clock"],
};

static TEXTS: LazyLock<Texts> = web::locales!("fleet.ftl");

const PRUNE_INTERVAL: Duration = Duration::from_secs(6 * 3_600);

/// Adds the facts and orders that only one kind of node has.
pub trait LocalNode: Send + Sync + 'static {
    /// Adds to the node's report.
    fn report<'a>(&'a self, report: &'a mut NodeReport) -> BoxFuture<'a, ()>;
    /// `None` if this node cannot do it. `by` names who gave the order, and why.
    fn act<'a>(&'a self, act: &'a NodeAction, by: &'a str) -> BoxFuture<'a, Option<NodeOrderResult>>;
}

/// A server hands these to the feature.
#[derive(Clone, Default)]
pub struct FleetPorts {
    /// The store's code, or a name of the head office's process that begins with [`wire::OFFICE`].
    pub name: String,
    pub local: Option<Arc<dyn LocalNode>>,
    /// Only a store has it.
    pub upstream: Option<ActorRef<Question>>,
    /// The links of the other processes, if the head office has several.
    pub elsewhere: Option<Arc<dyn Fn() -> Vec<PeerStatus> + Send + Sync>>,
    pub announce: Option<AlarmAnnouncer>,
    pub announce_at_once: Option<alarms::AnnounceAtOnce>,
}

impl FleetPorts {
    fn event_forwarding(&self) -> EventForwarding {
        if self.upstream.is_some() { EventForwarding::ToHeadOffice } else { EventForwarding::KeepHere }
    }
}

/// The time of operations is the machine's, even where a script sets that of the shop.
fn now_ms() -> i64 {
    Clock::system().now_ms()
}

/// Takes the calls of the nodes below. It must come before the links; [`register`] finishes the feature after them.
pub fn listen(context: &mut NodeContext, ports: FleetPorts) -> Fleet {
    let fleet = Fleet::new(context, ports);
    context.requests.route_spawned::<wire::NodeReportRpc>(fleet.clone());
    fleet
}

/// | path | what it is | while it is down |
/// | --- | --- | --- |
/// | `fleet/watch` | makes the view of all nodes, and raises alarms | pages say that they are out of date |
/// | `fleet/orders` | hands orders to the nodes below, and carries out this node's | orders get no answer |
/// | `fleet/report` | at a store: calls the head office | the head office knows only the state of the link |
/// | `fleet/prune` | deletes old events and reports | they stay longer |
pub fn register(context: &mut NodeContext, fleet: &Fleet, links: &DownlinksHandle) -> Registration {
    fleet.links.get_or_init(|| links.clone());
    let tree = context.tree.group("fleet", Strategy::OneForOne);
    let watcher = watcher::AlarmWatcher::new(fleet.clone());
    tree.child(PeriodicTask::spec("fleet/watch", Duration::ZERO, watcher::POLL_INTERVAL, async move || {
        watcher.check_nodes().await
    }));

    let for_orders = fleet.clone();
    tree.child(PeriodicTask::spec("fleet/orders", Duration::ZERO, orders::RETRY, async move || {
        orders::hand_out(&for_orders).await
    }));
    if let Some(upstream) = fleet.ports.upstream.clone() {
        tree.child(caller::spec(caller::ReportOrigin::Store(fleet.clone()), upstream));
    }

    let database = context.database.clone();
    tree.child(PeriodicTask::spec("fleet/prune", PRUNE_INTERVAL / 6, PRUNE_INTERVAL, async move || {
        events::prune(&database, Clock::system().trusted()).await
    }));
    Ok(Some(pages::pages(fleet.clone())))
}

/// Adds `fleet/report`, which calls the till's store.
pub fn register_at_till(tree: &mut Tree, name: String, local: Arc<dyn LocalNode>, upstream: ActorRef<Question>) {
    let agent = NodeAgent { name, node: tree.node(), local: Some(local) };
    tree.group("fleet", Strategy::OneForOne).child(caller::spec(caller::ReportOrigin::Till(agent), upstream));
}

/// Holds the feature between [`listen`] and [`register`].
pub type PendingFleet = OnceLock<Fleet>;
