//! Gathers what a server knows about all nodes, stores the reports, and raises and clears alarms.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use db::bulk::{self, UpsertSpec};
use db::{SelectExt, lease};
use link::datasets;
use link::downlinks::{PeerStatus, refresh_peers};
use link::inbox::parked;
use messages::codec::{from_body, to_body};
use migrations::fleet::node_report;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, Value};
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::alarms::storage::StorageAlarm;
use crate::alarms::{self, AlarmStep, PendingFaults};
use crate::view::{FaultKind, FleetFacts, FleetNow, KnownNode, assess};
use crate::wire::{OFFICE, PRICE_DATASETS};
use crate::{Fleet, events, now_ms};

pub(crate) const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Limits looking to a twentieth of the time in a chain of thousands of stores.
const PAUSE_TIMES: u32 = 20;
/// Looks between two writes of the reports. Several processes learn of each other's reports only by them.
const STORE_INTERVAL: u64 = 30;
const SHARE_INTERVAL: u64 = 2;
const READ_KNOWN_INTERVAL: u64 = 5;
/// Another process may store a report this long after it was made.
const SHARED_WITHIN_MS: i64 = 30_000;
/// Processes learn of a change at different moments, and would raise and clear its alarm in turn. So one decides.
const LEASE: &str = "alarms";
/// Longer than the longest pause between looks.
const LEASE_LIFETIME: Duration = Duration::from_secs(30);

const NODE_REPORT: UpsertSpec =
    UpsertSpec { key: &["node"], replace: &["heard_ms", "body"], ..UpsertSpec::new("node_report", &[]) };

pub(crate) struct AlarmWatcher {
    fleet: Fleet,
    /// The name under which this process holds the lease; new at every start.
    holder: String,
    memory: Mutex<WatcherState>,
}

#[derive(Default)]
struct WatcherState {
    looks: u64,
    links: Vec<PeerStatus>,
    known: Vec<KnownNode>,
    waiting: PendingFaults,
    storage_alarm: StorageAlarm,
    last_event: u64,
    /// The time of each node's report in the database.
    stored: std::collections::BTreeMap<String, i64>,
    read_ms: i64,
}

impl AlarmWatcher {
    pub(crate) fn new(fleet: Fleet) -> AlarmWatcher {
        let holder = format!("{} ({})", fleet.ports.name, uuid::Uuid::now_v7().simple());
        AlarmWatcher { fleet, holder, memory: Mutex::default() }
    }

    pub(crate) async fn check_nodes(&self) -> anyhow::Result<()> {
        let fleet = &self.fleet;
        let memory = &mut *self.memory.lock().await;
        let reader = &fleet.database.reader;
        let ports = &fleet.ports;
        if memory.looks == 0 && ports.elsewhere.is_some() {
            lease::make_table(&fleet.database.writer).await?;
            lease::offer(&fleet.database.writer, &[LEASE.to_owned()]).await?;
        }
        let Some(mut own) = fleet.agent.report().await else { return Ok(()) };
        memory.storage_alarm.follow(fleet, own.concerns.get(FaultKind::StorageFailed.name()));
        for (dataset, version) in datasets::versions(reader, &PRICE_DATASETS).await? {
            own.served.insert(dataset.to_owned(), version);
        }
        (own.parked, own.disk_percent) = (parked::count(reader).await?, fleet.disk.room().worrying());
        fleet.receive_report(own, now_ms());
        // The view must go on while the disk is full, so a write that fails is reported only at the end.
        let stored = self.store(memory).await;
        if memory.looks.is_multiple_of(READ_KNOWN_INTERVAL) {
            memory.known = self.known().await?;
        }
        memory.looks += 1;

        let links = fleet.links.get().context("the links have not started")?.reference();
        anyhow::ensure!(refresh_peers(&links, &mut memory.links).await, "the link actor does not answer");
        let elsewhere = ports.elsewhere.iter().flat_map(|links| links());
        let computing = Instant::now();
        let links: Vec<PeerStatus> = memory.links.iter().cloned().chain(elsewhere).collect();
        let at_ms = now_ms();
        let shop_now_ms = fleet.clock.now_ms();
        let heard = fleet.latest_reports().clone();
        let mut nodes = assess(&FleetFacts {
            me: &ports.name,
            now_ms: at_ms,
            shop_now_ms,
            links: &links,
            known: &memory.known,
            heard: &heard,
        });
        // The alarms of a node that is gone from this list are cleared.
        let directory = fleet.directory.current();
        // A closed node stays while it has a shift to end or receipts to deliver, so that it can be seen and ordered.
        nodes.retain_mut(|node| {
            if node.name == ports.name || !directory.is_closed(&node.name) {
                return true;
            }
            node.troubles.clear();
            // The last report of a till whose store has gone can never be corrected.
            if node.contact == crate::view::NodeContact::Unknown {
                return false;
            }
            let has_open_shift =
                |report: &crate::wire::NodeReport| report.till.as_ref().is_some_and(|facts| facts.shift.is_some());
            node.report.as_deref().is_some_and(|report| report.unsent > 0 || has_open_shift(report))
        });
        let pause = computing.elapsed() * PAUSE_TIMES;

        let mut alarms = alarms::load(reader, at_ms).await?;
        let mut steps = memory.waiting.decide(&nodes, &alarms, &alarms::limits(reader).await?, at_ms);
        // Each process tells of its own storage, without the database.
        let is_own = |node: &str| node == ports.name || node.starts_with(OFFICE);
        steps.retain(
            |step| !matches!(step, AlarmStep::Raise(it) if it.kind == FaultKind::StorageFailed && is_own(&it.node)),
        );
        let decided = async {
            if self.decides().await? && !steps.is_empty() {
                alarms::apply_steps(&fleet.database, steps, &directory, ports.announce.as_ref()).await?;
                alarms = alarms::load(reader, at_ms).await?;
            }
            Ok(())
        };
        let decided = decided.await;
        alarms.splice(..0, memory.storage_alarm.raised.clone());
        fleet.now.send_replace(Arc::new(FleetNow::new(at_ms, nodes, alarms, directory)));
        tokio::time::sleep(pause.min(POLL_INTERVAL * 10)).await;
        Ok(stored.and(decided)?)
    }

    async fn store(&self, memory: &mut WatcherState) -> Result<(), DbErr> {
        let ports = &self.fleet.ports;
        let own = self.fleet.agent.events(memory.last_event);
        events::save(&self.fleet.database.writer, own.events, ports.event_forwarding()).await?;
        memory.last_event = own.last_number;
        if memory.looks.is_multiple_of(if ports.elsewhere.is_some() { SHARE_INTERVAL } else { STORE_INTERVAL }) {
            self.store_reports(memory).await?;
        }
        Ok(())
    }

    /// Whether alarms are this process's to raise and clear.
    async fn decides(&self) -> Result<bool, DbErr> {
        let writer = &self.fleet.database.writer;
        if self.fleet.ports.elsewhere.is_none() {
            return Ok(true);
        }
        Ok(!lease::renew(writer, &self.holder, LEASE_LIFETIME).await?.is_empty()
            || !lease::take(writer, LEASE, &self.holder, LEASE_LIFETIME, 1).await?.is_empty())
    }

    /// Reads the reports from before this start or from other processes, then writes those that are newer here.
    async fn store_reports(&self, memory: &mut WatcherState) -> Result<(), DbErr> {
        let fleet = &self.fleet;
        let read_ms = now_ms();
        if memory.read_ms == 0 || fleet.ports.elsewhere.is_some() {
            let stored = node_report::Entity::find()
                .filter(node_report::Column::HeardMs.gt(memory.read_ms - SHARED_WITHIN_MS))
                .fetch_all(&fleet.database.reader)
                .await?;
            for node_report::Model { node, heard_ms: at_ms, body } in stored {
                if memory.stored.insert(node, at_ms) != Some(at_ms) {
                    from_body(&body).into_iter().for_each(|report| fleet.receive_report(report, at_ms));
                }
            }
            memory.read_ms = read_ms;
        }
        let heard = fleet.latest_reports().clone();
        let newer: Vec<_> = heard
            .iter()
            .filter(|(node, latest)| memory.stored.get(*node).is_none_or(|ms| *ms < latest.at_ms))
            .collect();
        let values: Vec<Value> = newer
            .iter()
            .flat_map(|(node, latest)| [(*node).into(), latest.at_ms.into(), to_body(&*latest.report).into()])
            .collect();
        let transaction = fleet.database.begin().await?;
        bulk::write(&transaction, &NODE_REPORT, values).await?;
        transaction.commit().await?;
        memory.stored.extend(newer.into_iter().map(|(node, latest)| (node.clone(), latest.at_ms)));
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
