//! A server's side of the calls: keeps what the nodes below report, and hands them their orders.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use db::database::Database;
use link::apply::{Peer, PeerRole};
use link::notifier::Notifier;
use link::requests::{RequestRefusal, Responder};
use messages::codec::to_body;
use program::directory::DirectoryCache;
use program::feature::{DownlinksHandle, NodeContext};
use runtime::clock::{Clock, ClockGuard};
use runtime::disk::Disk;
use tokio::sync::watch;
use uuid::Uuid;

use crate::agent::NodeAgent;
use crate::view::{FleetNow, ReceivedReport};
use crate::wire::{NodeAction, NodeOrder, NodeReport, NodeReportRequest, NodeReportRpc, store_of};
use crate::{FleetPorts, events, now_ms, orders};

const HOLD_MAX: Duration = Duration::from_secs(10);
/// One call brings at most this many reports: those of a store with its tills.
const REPORTS_MAX: usize = 1_001;
const REPORT_BYTES_MAX: usize = 16 * 1024;
/// This is ten times the largest chain.
const NODES_MAX: usize = 100_000;
/// A call is never on its way for so long.
const CLOCKS_DIFFER_MINUTES_MAX: i64 = 5;

/// Holds the state of the feature at a server. It is cheap to clone.
#[derive(Clone)]
pub struct Fleet(Arc<FleetInner>);

pub struct FleetInner {
    pub(crate) ports: FleetPorts,
    pub(crate) agent: NodeAgent,
    pub(crate) database: Database,
    /// The shop's clock gives the time zones and the ages of tills' links.
    pub(crate) clock: Clock,
    pub(crate) directory: DirectoryCache,
    pub(crate) disk: Disk,
    pub(crate) links: OnceLock<DownlinksHandle>,
    reports: Mutex<BTreeMap<String, ReceivedReport>>,
    /// Orders for the nodes below that have no outcome yet.
    pub(crate) pending: watch::Sender<Vec<NodeOrder>>,
    /// It is notified when an order was given here.
    pub(crate) ordered: Notifier,
    pub(crate) now: watch::Sender<Arc<FleetNow>>,
}

impl Deref for Fleet {
    type Target = FleetInner;

    fn deref(&self) -> &FleetInner {
        &self.0
    }
}

impl Fleet {
    pub(crate) fn new(context: &NodeContext, ports: FleetPorts) -> Fleet {
        let agent = NodeAgent { name: ports.name.clone(), node: context.tree.node(), local: ports.local.clone() };
        Fleet(Arc::new(FleetInner {
            ports,
            agent,
            database: context.database.clone(),
            clock: context.clock.clone(),
            directory: context.directory.clone(),
            disk: Disk::of(&context.folder),
            links: OnceLock::new(),
            reports: Mutex::default(),
            pending: watch::Sender::default(),
            ordered: Notifier::default(),
            now: watch::Sender::default(),
        }))
    }

    pub(crate) fn latest_reports(&self) -> MutexGuard<'_, BTreeMap<String, ReceivedReport>> {
        self.reports.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps a report unless a newer one is known. One from the future was dated by a clock that has been put right.
    pub fn receive_report(&self, report: NodeReport, at_ms: i64) {
        let future_ms = now_ms() + CLOCKS_DIFFER_MINUTES_MAX * 60_000;
        if at_ms > future_ms {
            return;
        }
        let mut reports = self.latest_reports();
        let is_accepted = match reports.get(&report.node) {
            Some(known) => known.at_ms <= at_ms || known.at_ms > now_ms(),
            None => reports.len() < NODES_MAX,
        };
        if is_accepted {
            reports.insert(report.node.clone(), ReceivedReport { report: report.into(), at_ms });
        }
    }

    /// If two clocks agree and one of them is trusted, so is the other. Returns the order that tells the caller so.
    fn compare_clock(&self, node: &str, clock_ms: i64, is_theirs_in_doubt: Option<bool>) -> Option<NodeOrder> {
        let own_ms = ClockGuard::machine_ms();
        let minutes = clock_ms.saturating_sub(own_ms).saturating_add(30_000).div_euclid(60_000);
        let ahead = (minutes.abs() > CLOCKS_DIFFER_MINUTES_MAX).then_some(minutes);
        // A server that doubts its own clock cannot say that another is wrong.
        let blamed = ahead.filter(|_| ClockGuard::is_in_doubt() != Some(true));
        let differs = ahead.filter(|_| blamed.is_none());
        if let Some(latest) = self.latest_reports().get_mut(node)
            && [latest.report.clock_ahead_minutes, latest.report.clock_differs_minutes] != [blamed, differs]
        {
            let report = Arc::make_mut(&mut latest.report);
            report.clock_ahead_minutes = blamed;
            report.clock_differs_minutes = differs;
            // The node above would take a report from before a leap for an old one.
            latest.at_ms = now_ms();
        }

        let is_own_in_doubt = ClockGuard::is_in_doubt()?;
        if ahead.is_some() || is_theirs_in_doubt? == is_own_in_doubt {
            return None;
        }
        if is_own_in_doubt {
            ClockGuard::confirm(clock_ms).ok()?;
            self.agent.node.get()?.events().note("clock_trusted", "", node, "");
            return None;
        }
        Some(self.own_order(node, NodeAction::ConfirmClock { at_ms: own_ms }))
    }

    fn lend_time(&self, node: &str) -> Option<NodeOrder> {
        let lend = NodeAction::LendTime { at_ms: ClockGuard::machine_ms() };
        (!ClockGuard::is_in_doubt()?).then(|| self.own_order(node, lend))
    }

    fn own_order(&self, node: &str, act: NodeAction) -> NodeOrder {
        NodeOrder { id: Uuid::now_v7(), node: node.to_owned(), act, who: self.ports.name.clone(), why: String::new() }
    }

    /// The latest view of all nodes.
    pub fn now(&self) -> Arc<FleetNow> {
        self.now.borrow().clone()
    }
}

impl Responder<NodeReportRpc> for Fleet {
    async fn respond(&self, from: &Peer, call: NodeReportRequest) -> Result<Vec<NodeOrder>, RequestRefusal> {
        let is_below = |node: &str| node == from.name || (from.role == PeerRole::Store && store_of(node) == from.name);
        for (report, age_ms) in call.reports.into_iter().take(REPORTS_MAX) {
            if is_below(&report.node) && to_body(&report).len() <= REPORT_BYTES_MAX {
                self.receive_report(report, now_ms().saturating_sub(age_ms.max(0)));
            }
        }
        let confirmation =
            call.clock_ms.and_then(|clock_ms| self.compare_clock(&from.name, clock_ms, call.is_clock_in_doubt));

        let new_events = call.events.into_iter().filter(|event| is_below(&event.node)).collect();
        events::save(&self.database.writer, new_events, self.ports.event_forwarding())
            .await
            .map_err(RequestRefusal::other)?;
        for (id, outcome) in &call.outcomes {
            if self.pending.borrow().iter().any(|order| order.id == *id && is_below(&order.node)) {
                orders::finish(&self.database, *id, outcome).await.map_err(RequestRefusal::other)?;
            }
        }

        if let Some(about_clock) = confirmation.or_else(|| call.needs_time.then(|| self.lend_time(&from.name))?) {
            return Ok(vec![about_clock]);
        }
        let is_new = |order: &NodeOrder| is_below(&order.node) && !call.received.contains(&order.id);
        let mut pending = self.pending.subscribe();
        let hold = Duration::from_millis(call.hold_ms).min(HOLD_MAX);
        tokio::time::timeout(hold, async { pending.wait_for(|all| all.iter().any(is_new)).await.is_ok() }).await.ok();
        Ok(pending.borrow().iter().filter(|order| is_new(order)).cloned().collect())
    }
}
