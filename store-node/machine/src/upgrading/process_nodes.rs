//! The nodes that run in this process, as an upgrade sees them.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use fleet::Fleet;
use fleet::view::{NodeContact, NodeNow};
use futures_util::future::BoxFuture;
use messages::v1::licence::Product;
use messages::v1::view::TillView;
use rollout::local::LocalInstallation;
use rollout::local::agent::{ProcessNodes, UpgradeAgent};
use rollout::local::download::UpstreamLine;
use rollout::local::relay::StoreRelay;
use rollout::local::trial::{self, SwitchOrder};
use runtime::node::Node;
use runtime::reference::ActorRef;
use till::IsBetweenShifts;
use tokio::sync::{mpsc, watch};

use crate::nodes::{ServerNode, TillNode};
use crate::settings::StoreSettings;

const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub(super) struct StartedNode {
    pub(super) node: Node,
    pub(super) line: UpstreamLine,
    till: Option<ActorRef<IsBetweenShifts>>,
    views: Option<watch::Receiver<Arc<TillView>>>,
    /// Only a server has one.
    fleet: Option<Fleet>,
}

/// Clones share their state.
#[derive(Clone)]
pub(crate) struct NodeRoster {
    settings: Arc<StoreSettings>,
    /// A server starts before its tills, so the first has the line that leaves the process.
    started: watch::Sender<Vec<StartedNode>>,
    /// All tills of the process have it in their settings.
    pub(crate) is_held: Arc<AtomicBool>,
    /// A release on trial dials only when it has proved ready.
    pub(super) may_dial: watch::Sender<bool>,
}

impl NodeRoster {
    pub(crate) fn new(settings: &StoreSettings) -> NodeRoster {
        NodeRoster {
            settings: Arc::new(settings.clone()),
            started: watch::Sender::default(),
            is_held: Arc::new(AtomicBool::new(trial::is_on_trial())),
            may_dial: watch::Sender::new(!trial::is_on_trial()),
        }
    }

    pub(crate) fn add_server(&self, server: &ServerNode) {
        let line = UpstreamLine { requests: server.upstream.clone(), status: server.link.clone() };
        let started =
            StartedNode { node: server.node.clone(), line, till: None, views: None, fleet: server.fleet.clone() };
        self.started.send_modify(|all| all.push(started));
    }

    pub(crate) fn add_till(&self, till: &TillNode) {
        let line = UpstreamLine { requests: till.upstream.clone(), status: till.link.clone() };
        let views = Some(till.views.clone());
        let started =
            StartedNode { node: till.node.clone(), line, till: Some(till.between_shifts.clone()), views, fleet: None };
        self.started.send_modify(|all| all.push(started));
    }

    pub(crate) fn has_open_sale(&self) -> bool {
        let started = self.started.borrow();
        started.iter().filter_map(|node| node.views.as_ref()).any(|view| !view.borrow().lines.is_empty())
    }

    /// A shop's tills sell without their server, but waiters and box offices share their tables and seats through it.
    fn is_needed_by_other_tills(&self, started: &[StartedNode]) -> bool {
        let is_serving = |node: &NodeNow| {
            let has_shift = node.report.as_ref().and_then(|report| report.till.as_ref()?.shift).is_some();
            let is_own = started.iter().any(|own| own.node.name() == node.name);
            node.contact == NodeContact::Online && has_shift && !is_own
        };
        let mut fleets = started.iter().filter_map(|started| started.fleet.as_ref());
        self.settings.product != Product::Store && fleets.any(|fleet| fleet.now().nodes().iter().any(is_serving))
    }

    pub(super) fn started(&self) -> Vec<StartedNode> {
        self.started.borrow().clone()
    }

    /// Adds the agent to the topmost node, and waits for its order.
    pub(crate) async fn switch_order(
        &self,
        machine: LocalInstallation,
        relay: Option<StoreRelay>,
    ) -> Option<SwitchOrder> {
        let StartedNode { node, line, .. } = self.started().into_iter().next()?;
        let (orders, mut ordered) = mpsc::channel(1);
        let agent = UpgradeAgent { machine, nodes: Arc::new(self.clone()), line, relay, orders };
        node.add_child("rollout".to_owned(), || agent.spec()).await?;
        ordered.recv().await
    }
}

impl ProcessNodes for NodeRoster {
    fn names(&self) -> Vec<String> {
        self.started.borrow().iter().map(|started| started.node.name().to_owned()).collect()
    }

    fn folders(&self) -> Vec<PathBuf> {
        super::node_folders(&self.settings)
    }

    fn hold_tills(&self, is_held: bool) {
        self.is_held.store(is_held, Ordering::SeqCst);
    }

    fn are_between_shifts(&self) -> BoxFuture<'_, bool> {
        Box::pin(async move {
            let started = self.started();
            for till in started.iter().filter_map(|started| started.till.as_ref()) {
                if !till.ask_within(ANSWER_TIMEOUT, IsBetweenShifts).await.unwrap_or(false) {
                    return false;
                }
            }
            started.len() == super::store_folders(&self.settings).len() && !self.is_needed_by_other_tills(&started)
        })
    }
}
