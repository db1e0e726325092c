//! The state of all nodes, and what is wrong with each, from their links and reports. Pure.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use domain::ability::Capability;
use link::downlinks::PeerStatus;
use messages::v1::business::Directory;
use messages::v1::view::TillMode;
use schemars::JsonSchema;
use serde::Serialize;

use crate::alarms::Alarm;
use crate::hub::HEARTBEAT;
pub use crate::hub::ReceivedReport;
use crate::wire::{NodeReport, OFFICE, Versions, store_of};

/// A node that has been silent for this long was taken out of service.
const RETIRED_AFTER_MS: i64 = 30 * 86_400_000;
/// A view that is older says nothing about the present.
const FRESH_MS: i64 = 30_000;
/// Fewer are just on their way.
const UNSENT_MIN: u64 = 20;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum NodeContact {
    Online,
    Offline,
    /// A till whose store is offline.
    #[default]
    Unknown,
}

/// In the order of urgency.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    strum::EnumString,
    strum::IntoStaticStr,
    strum::VariantArray,
    JsonSchema,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[schemars(rename = "TroubleKind")]
pub enum FaultKind {
    TillStuck,
    StorageFailed,
    DocumentsParked,
    RestoreUnreviewed,
    ClockWrong,
    OldPrices,
    ServerSilent,
    TillSilent,
    LinkIncident,
    ActorDown,
    DeviceFault,
    DiskFull,
    BackupFailed,
    BackupOld,
    PasswordGuessing,
    CertificateExpiring,
    DeliveryFailed,
    DocumentsUnsent,
    ShiftExpired,
}

impl FaultKind {
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// How long it may last before it is an alarm, unless the chain has set its own limit.
    pub fn default_minutes(self) -> i64 {
        match self {
            FaultKind::DocumentsParked
            | FaultKind::LinkIncident
            | FaultKind::DiskFull
            | FaultKind::StorageFailed
            | FaultKind::RestoreUnreviewed
            | FaultKind::ClockWrong
            | FaultKind::BackupFailed
            | FaultKind::PasswordGuessing
            | FaultKind::CertificateExpiring
            | FaultKind::DeliveryFailed => 0,
            FaultKind::TillStuck | FaultKind::ActorDown => 2,
            FaultKind::OldPrices | FaultKind::DeviceFault => 5,
            FaultKind::ServerSilent => 10,
            FaultKind::TillSilent | FaultKind::DocumentsUnsent | FaultKind::BackupOld => 15,
            FaultKind::ShiftExpired => 60,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct NodeFault {
    pub kind: FaultKind,
    /// In English, or just a number.
    pub detail: String,
}

#[derive(Clone, Debug, Default)]
pub struct NodeNow {
    pub name: String,
    pub contact: NodeContact,
    /// When it was last connected, or last heard of; `None` while it is online.
    pub silent_since_ms: Option<i64>,
    /// The last one, however old. Nodes of earlier versions send none.
    pub report: Option<Arc<NodeReport>>,
    pub troubles: Vec<NodeFault>,
}

impl NodeNow {
    pub fn is_till(&self) -> bool {
        !self.name.starts_with(OFFICE) && self.name.contains('/')
    }

    /// Returns the capabilities that its last report does not claim, and none while it has sent no report.
    pub fn too_old_for(&self) -> Vec<Capability> {
        let Some(report) = &self.report else { return Vec::new() };
        Capability::ALL
            .into_iter()
            .filter(|ability| !report.abilities.iter().any(|name| name == ability.name()))
            .collect()
    }

    /// The first release sends no reports, and neither does a node in its first seconds.
    pub fn may_be_too_old(&self) -> bool {
        self.report.is_none() && self.contact == NodeContact::Online && !self.name.starts_with(OFFICE)
    }

    pub fn is_store(&self) -> bool {
        store_of(&self.name) == self.name
    }
}

#[derive(Clone, Debug, Default)]
pub struct FleetNow {
    pub at_ms: i64,
    /// They are sorted by name.
    nodes: Vec<NodeNow>,
    /// The most urgent comes first.
    alarms: Vec<Alarm>,
    /// It has the names of the stores and tills.
    pub directory: Arc<Directory>,
    /// Every page names these, so they are collected only once. Whatever changes `nodes` or `alarms` must clear them.
    unattended: OnceLock<Vec<UnattendedFault>>,
}

/// A fault that nobody has acknowledged or silenced.
#[derive(Clone, Debug)]
pub(crate) struct UnattendedFault {
    pub(crate) node: String,
    pub(crate) kind: FaultKind,
    pub(crate) is_alarm: bool,
}

impl FleetNow {
    pub(crate) fn new(at_ms: i64, nodes: Vec<NodeNow>, alarms: Vec<Alarm>, directory: Arc<Directory>) -> FleetNow {
        FleetNow { at_ms, nodes, alarms, directory, unattended: OnceLock::new() }
    }

    pub fn nodes(&self) -> &[NodeNow] {
        &self.nodes
    }

    pub fn alarms(&self) -> &[Alarm] {
        &self.alarms
    }

    pub(crate) fn set_alarms(&mut self, alarms: Vec<Alarm>) {
        self.alarms = alarms;
        self.unattended.take();
    }

    /// Alarms come first, and among equals the most urgent kind.
    pub(crate) fn unattended_faults(&self) -> &[UnattendedFault] {
        self.unattended.get_or_init(|| {
            let alarms: BTreeMap<_, _> =
                self.alarms.iter().map(|alarm| ((alarm.node.as_str(), alarm.kind), alarm)).collect();
            let mut faults = Vec::new();
            for alarm in alarms.values().filter(|alarm| alarm.is_new()) {
                faults.push(UnattendedFault { node: alarm.node.clone(), kind: alarm.kind, is_alarm: true });
            }
            for node in &self.nodes {
                for fault in node.troubles.iter().filter(|fault| !alarms.contains_key(&(&node.name, fault.kind))) {
                    faults.push(UnattendedFault { node: node.name.clone(), kind: fault.kind, is_alarm: false });
                }
            }
            // The nodes stay in the order of their names.
            faults.sort_by_key(|fault| (!fault.is_alarm, fault.kind));
            faults
        })
    }

    pub fn node(&self, name: &str) -> Option<&NodeNow> {
        self.nodes.binary_search_by(|node| node.name.as_str().cmp(name)).ok().map(|at| &self.nodes[at])
    }

    pub(crate) fn is_stale(&self, now_ms: i64) -> bool {
        now_ms - self.at_ms > FRESH_MS
    }
}

/// A node that has delivered documents here at some time.
#[derive(Clone, Debug)]
pub struct KnownNode {
    pub name: String,
    pub last_ms: i64,
    pub has_open_shift: bool,
}

pub struct FleetFacts<'a> {
    pub me: &'a str,
    pub now_ms: i64,
    /// The time by which a store's report on its tills' links is dated.
    pub shop_now_ms: i64,
    pub links: &'a [PeerStatus],
    pub known: &'a [KnownNode],
    pub heard: &'a BTreeMap<String, ReceivedReport>,
}

#[derive(Default)]
struct NodeDraft<'a> {
    link: Option<&'a PeerStatus>,
    /// Whether it is connected, and since when.
    line: Option<(bool, i64)>,
    known: Option<&'a KnownNode>,
    heard: Option<&'a ReceivedReport>,
}

pub fn assess(facts: &FleetFacts<'_>) -> Vec<NodeNow> {
    let mut drafts = BTreeMap::<String, NodeDraft<'_>>::new();
    let mut reporting = vec![facts.me];
    for link in facts.links {
        let draft = drafts.entry(link.name.clone()).or_default();
        // A store that moved to another gateway is reported by both.
        if draft.line < Some((link.connected, link.since_ms)) {
            (draft.link, draft.line) = (Some(link), Some((link.connected, link.since_ms)));
        }
        if let Some(presence) =
            link.presence.as_ref().filter(|presence| link.connected && presence.is_valid(facts.shop_now_ms))
        {
            reporting.push(&link.name);
            for till in &presence.tills {
                let line = (till.connected, facts.now_ms - (facts.shop_now_ms - till.since_ms));
                drafts.entry(format!("{}/{}", link.name, till.till)).or_default().line = Some(line);
            }
        }
    }
    reporting.sort_unstable();
    facts.known.iter().for_each(|known| drafts.entry(known.name.clone()).or_default().known = Some(known));
    facts.heard.iter().for_each(|(name, heard)| drafts.entry(name.clone()).or_default().heard = Some(heard));
    let node = |(name, draft): (&String, &NodeDraft<'_>)| {
        let store = store_of(name);
        let is_till = !store.is_empty() && store != name;
        let contact = match (draft.line, draft.heard) {
            _ if name == facts.me => NodeContact::Online,
            (Some((true, _)), _) => NodeContact::Online,
            (_, Some(heard)) if store.is_empty() && facts.now_ms - heard.at_ms < 2 * HEARTBEAT.as_millis() as i64 => {
                NodeContact::Online
            }
            _ if is_till && reporting.binary_search(&store).is_err() => NodeContact::Unknown,
            _ => NodeContact::Offline,
        };
        let last_heard =
            draft.heard.map(|report| report.at_ms).max(draft.known.map(|node| node.last_ms)).filter(|ms| *ms > 0);
        let silent_since_ms = draft.line.map(|(_, ms)| ms).or(last_heard).filter(|_| contact != NodeContact::Online);
        let report = draft.heard.map(|heard| heard.report.clone());
        let mut node = NodeNow { name: name.clone(), contact, silent_since_ms, report, troubles: Vec::new() };
        if contact != NodeContact::Unknown && silent_since_ms.is_none_or(|ms| facts.now_ms - ms < RETIRED_AFTER_MS) {
            let above = facts
                .heard
                .get(if is_till { store } else { facts.me })
                .filter(|_| !store.is_empty() && name != facts.me);
            node.troubles = troubles(&node, draft, above.map(|above| &above.report.served));
        }
        node
    };
    drafts.iter().map(node).collect()
}

fn clock_difference(minutes: i64) -> String {
    match minutes.unsigned_abs() {
        0..120 => format!("{minutes:+} min"),
        120..2_880 => format!("{:+} h", minutes / 60),
        _ => format!("{:+} d", minutes / 1_440),
    }
}

fn troubles(node: &NodeNow, draft: &NodeDraft<'_>, served: Option<&Versions>) -> Vec<NodeFault> {
    let mut all = Vec::new();
    let report = node.report.as_deref();
    let is_online = node.contact == NodeContact::Online;
    let mut add = |kind, detail: Option<String>| all.extend(detail.map(|detail| NodeFault { kind, detail }));
    let count = |count: u64, least: u64| (count >= least).then(|| count.to_string());
    let till = report.and_then(|report| report.till.as_ref());

    // A till that is switched off after its shift is in order, and gets its prices when it is switched on.
    let is_in_use = !node.is_till() || is_online || draft.known.is_some_and(|node| node.has_open_shift);
    add(
        if node.is_till() { FaultKind::TillSilent } else { FaultKind::ServerSilent },
        (!is_online && is_in_use).then(String::new),
    );
    let has = |dataset: &String| match draft.link.filter(|link| !link.datasets.is_empty()) {
        Some(link) => link.datasets.get(dataset.as_str()).copied(),
        None => report?.received.get(dataset).copied(),
    };
    let behind = served.into_iter().flatten().filter_map(|(dataset, head)| {
        has(dataset).filter(|version| version < head).map(|version| format!("{dataset} {version}/{head}"))
    });
    let scales = report
        .filter(|report| is_online && report.scales_behind > 0)
        .map(|report| format!("scales: {}", report.scales_behind));
    let behind: Vec<String> = behind.chain(scales).collect();
    add(FaultKind::OldPrices, (is_in_use && !behind.is_empty()).then(|| behind.join(", ")));
    add(FaultKind::LinkIncident, draft.link.and_then(|link| link.incident.clone()));

    if let Some(report) = report.filter(|_| is_online) {
        let down = |(path, status): &(String, String)| format!("{path} {status}");
        let (sales, others): (Vec<_>, Vec<_>) =
            report.down.iter().partition(|(path, _)| till.is_some() && path == "sales/till");
        let is_waiting =
            till.is_some_and(|facts| matches!(facts.mode, TillMode::WaitingForFiscal | TillMode::WaitingForTerminal));
        let fault = till.and_then(|facts| facts.device_fault.clone());
        add(FaultKind::TillStuck, sales.first().copied().map(down).or(fault.clone().filter(|_| is_waiting)));
        add(FaultKind::DeviceFault, fault.filter(|_| !is_waiting).or_else(|| report.printer_fault.clone()));
        add(
            FaultKind::ActorDown,
            (!others.is_empty()).then(|| others.into_iter().map(down).collect::<Vec<_>>().join(", ")),
        );
        add(FaultKind::DocumentsParked, count(report.parked, 1));
        add(FaultKind::DocumentsUnsent, count(report.unsent, UNSENT_MIN));
        add(FaultKind::DiskFull, report.disk_percent.map(|percent| format!("{percent} %")));
        add(FaultKind::ClockWrong, report.clock_ahead_minutes.map(clock_difference));
        for (name, detail) in &report.concerns {
            // A node of a later version may have kinds that this one does not know.
            if let Ok(kind) = name.parse() {
                add(kind, Some(detail.clone()));
            }
        }
        add(FaultKind::ShiftExpired, till.filter(|facts| facts.is_shift_expired).map(|_| String::new()));
    }
    all.sort_by_key(|trouble| trouble.kind);
    all
}
