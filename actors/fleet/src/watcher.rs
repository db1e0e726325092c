//! Gathers what a server knows about all nodes, stores the reports, and raises and clears alarms.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use db::bulk::{self, UpsertSpec};
use db::{SelectExt, lease};
use link::datasets;
use link::downlinks::{PeerStatus, refresh_peers};
use link::inbox::parked;
use messages::codec::{from_body, to_body};
use messages::v1::business::Directory;
use migrations::fleet::node_report;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, Value};
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::alarms::storage::StorageAlarm;
use crate::alarms::{self, AlarmStep, PendingFaults};
use crate::view::{Alarm, FaultKind, FleetFacts, FleetNow, KnownNode, NodeContact, NodeNow, assess};
use crate::wire::{OFFICE, PRICE_DATASETS};
use crate::{Fleet, events, now_ms};

pub(crate) const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// This limits the checks to a twentieth of the time in a chain of thousands of stores.
const PAUSE_TIMES: u32 = 20;
/// So many checks lie between two writes of the reports. Processes learn of each other's reports only by these writes.
const STORE_INTERVAL: u64 = 30;
const SHARE_INTERVAL: u64 = 2;
const READ_KNOWN_INTERVAL: u64 = 5;
/// After a start the features need a moment to find their faults again, so this node's alarms stay for so many checks.
const SETTLING_CHECKS: u64 = 5;
/// Another process may store a report this long after it was made.
const SHARED_WITHIN_MS: i64 = 30_000;
/// Processes learn of a change at different moments, and would raise and clear its alarm in turn. So one decides.
const LEASE: &str = "alarms";
/// This is longer than the longest pause between two checks.
const LEASE_LIFETIME: Duration = Duration::from_secs(30);

const NODE_REPORT: UpsertSpec =
    UpsertSpec { key: &["node"], replace: &["heard_ms", "body"], ..UpsertSpec::new("node_report", &[]) };

pub(crate) struct AlarmWatcher {
    fleet: Fleet,
    /// The name under which this process holds the lease; new at every start.
    holder: String,
    state: Mutex<WatcherState>,
}

#[derive(Default)]
struct WatcherState {
    checks: u64,
    links: Vec<PeerStatus>,
    known: Vec<KnownNode>,
    pending_faults: PendingFaults,
    storage_alarm: StorageAlarm,
    last_event: u64,
    /// The time of each node's report in the database.
    stored: BTreeMap<String, i64>,
    read_ms: i64,
}

impl AlarmWatcher {
    pub(crate) fn new(fleet: Fleet) -> AlarmWatcher {
        let holder = format!("{} ({})", fleet.ports.name, uuid::Uuid::now_v7().simple());
        AlarmWatcher { fleet, holder, state: Mutex::default() }
    }

    pub(crate) async fn check_nodes(&self) -> anyhow::Result<()> {
        let fleet = &self.fleet;
        let state = &mut *self.state.lock().await;
        let reader = &fleet.database.reader;
        let ports = &fleet.ports;
        if state.checks == 0 && ports.elsewhere.is_some() {
            lease::make_table(&fleet.database.writer).await?;
            lease::offer(&fleet.database.writer, &[LEASE.to_owned()]).await?;
        }

        let Some(mut own_report) = fleet.agent.report().await else { return Ok(()) };
        state.storage_alarm.follow(fleet, own_report.concerns.get(FaultKind::StorageFailed.name()));
        for (dataset, version) in datasets::versions(reader, &PRICE_DATASETS).await? {
            own_report.served.insert(dataset.to_owned(), version);
        }
        own_report.parked = parked::count(reader).await?;
        own_report.disk_percent = fleet.disk.room().warning_percent();
        fleet.receive_report(own_report, now_ms());

        // The view must go on while the disk is full, so a write that fails is reported only at the end.
        let stored = self.store(state).await;
        if state.checks.is_multiple_of(READ_KNOWN_INTERVAL) {
            state.known = self.known().await?;
        }
        state.checks += 1;

        let links = fleet.links.get().context("the links have not started")?.reference();
        anyhow::ensure!(refresh_peers(&links, &mut state.links).await, "the link actor does not answer");
        let elsewhere = ports.elsewhere.iter().flat_map(|links| links());
        let began = Instant::now();
        let links: Vec<PeerStatus> = state.links.iter().cloned().chain(elsewhere).collect();
        let at_ms = now_ms();
        let shop_now_ms = fleet.clock.now_ms();
        let reports = fleet.latest_reports().clone();
        let mut nodes = assess(&FleetFacts {
            me: &ports.name,
            now_ms: at_ms,
            shop_now_ms,
            links: &links,
            known: &state.known,
            heard: &reports,
        });

        // The alarms of a node that is gone from this list are cleared.
        let directory = fleet.directory.current();
        nodes.retain_mut(|node| {
            if node.name == ports.name || !directory.is_closed(&node.name) {
                return true;
            }
            node.troubles.clear();
            has_work_left(node)
        });
        let pause = began.elapsed() * PAUSE_TIMES;

        let mut alarms = alarms::load(reader, at_ms).await?;
        let mut steps = state.pending_faults.decide(&nodes, &alarms, &alarms::limits(reader).await?, at_ms);
        if state.checks <= SETTLING_CHECKS {
            steps.retain(|step| !matches!(step, AlarmStep::Clear(alarm) if alarm.node == ports.name));
        }
        let decided = self.update_alarms(&mut alarms, steps, &directory, at_ms).await;
        alarms.splice(..0, state.storage_alarm.raised.clone());
        fleet.now.send_replace(Arc::new(FleetNow::new(at_ms, nodes, alarms, directory)));
        tokio::time::sleep(pause.min(POLL_INTERVAL * 10)).await;
        Ok(stored.and(decided)?)
    }

    /// Takes the steps and reloads `alarms`, unless another process decides on alarms.
    async fn update_alarms(
        &self,
        alarms: &mut Vec<Alarm>,
        mut steps: Vec<AlarmStep>,
        directory: &Directory,
        at_ms: i64,
    ) -> Result<(), DbErr> {
        let fleet = &self.fleet;
        // Each process tells of its own storage, without the database.
        let is_own_storage = |alarm: &Alarm| {
            alarm.kind == FaultKind::StorageFailed && (alarm.node == fleet.ports.name || alarm.node.starts_with(OFFICE))
        };
        steps.retain(|step| !matches!(step, AlarmStep::Raise(alarm) if is_own_storage(alarm)));

        if self.hold_lease().await? && !steps.is_empty() {
            alarms::apply_steps(&fleet.database, steps, directory, fleet.ports.announce.as_ref()).await?;
            *alarms = alarms::load(&fleet.database.reader, at_ms).await?;
        }
        Ok(())
    }

    async fn store(&self, state: &mut WatcherState) -> Result<(), DbErr> {
        let ports = &self.fleet.ports;
        let own = self.fleet.agent.events(state.last_event);
        events::save(&self.fleet.database.writer, own.events, ports.event_forwarding()).await?;
        state.last_event = own.last_number;
        if state.checks.is_multiple_of(if ports.elsewhere.is_some() { SHARE_INTERVAL } else { STORE_INTERVAL }) {
            self.store_reports(state).await?;
        }
        Ok(())
    }

    /// Returns whether alarms are this process's to raise and clear.
    async fn hold_lease(&self) -> Result<bool, DbErr> {
        let writer = &self.fleet.database.writer;
        if self.fleet.ports.elsewhere.is_none() {
            return Ok(true);
        }
        Ok(!lease::renew(writer, &self.holder, LEASE_LIFETIME).await?.is_empty()
            || !lease::take(writer, LEASE, &self.holder, LEASE_LIFETIME, 1).await?.is_empty())
    }

    /// Reads the reports from before this start or from other processes, then writes those that are newer here.
    async fn store_reports(&self, state: &mut WatcherState) -> Result<(), DbErr> {
        let fleet = &self.fleet;
        let read_ms = now_ms();
        if state.read_ms == 0 || fleet.ports.elsewhere.is_some() {
            let stored = node_report::Entity::find()
                .filter(node_report::Column::HeardMs.gt(state.read_ms - SHARED_WITHIN_MS))
                .fetch_all(&fleet.database.reader)
                .await?;
            for node_report::Model { node, heard_ms: at_ms, body } in stored {
                if state.stored.insert(node, at_ms) != Some(at_ms)
                    && let Ok(report) = from_body(&body)
                {
                    fleet.receive_report(report, at_ms);
                }
            }
            state.read_ms = read_ms;
        }
        let reports = fleet.latest_reports().clone();
        let newer: Vec<_> = reports
            .iter()
            .filter(|(node, latest)| state.stored.get(*node).is_none_or(|ms| *ms != latest.at_ms))
            .collect();
        let values: Vec<Value> = newer
            .iter()
            .flat_map(|(node, latest)| [(*node).into(), latest.at_ms.into(), to_body(&*latest.report).into()])
            .collect();

        let transaction = fleet.database.begin().await?;
        bulk::write(&transaction, &NODE_REPORT, values).await?;
        transaction.commit().await?;
        state.stored.extend(newer.into_iter().map(|(node, latest)| (node.clone(), latest.at_ms)));
        Ok(())
    }

    /// Tills of other systems have no link, so they are left out.
    async fn known(&self) -> Result<Vec<KnownNode>, DbErr> {
        let reader = &self.fleet.database.reader;
        let tills = trade::stores::own_tills(reader).await?.into_iter().map(|till| KnownNode {
            name: till.address.to_string(),
            last_ms: till.last_receipt_ms,
            has_open_shift: till.shift_open,
        });
        let peers = link::inbox::progress(reader).await?;
        let stores = peers.into_iter().filter(|node| !node.peer.contains('/') && self.fleet.ports.upstream.is_none());
        let stores =
            stores.map(|store| KnownNode { name: store.peer, last_ms: store.updated_ms, has_open_shift: false });
        Ok(stores.chain(tills).collect())
    }
}

/// A closed node stays while it has a shift to end or receipts to deliver, so that it can be seen and ordered.
fn has_work_left(node: &NodeNow) -> bool {
    // The last report of a till whose store has gone can never be corrected.
    if node.contact == NodeContact::Unknown {
        return false;
    }
    let Some(report) = &node.report else { return false };
    report.unsent > 0 || report.till.as_ref().is_some_and(|till| till.shift.is_some())
}
