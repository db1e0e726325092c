//! The state of all nodes, and what is wrong with each, from their links and reports. Pure.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use domain::ability::Capability;
use link::downlinks::PeerStatus;
use messages::v1::business::Directory;
use messages::v1::view::TillMode;
use runtime::clock::{DAY_MS, describe_difference};
use schemars::JsonSchema;
use serde::Serialize;

use crate::wire::{NodeReport, OFFICE, Versions, store_of};

/// A report that has not changed is repeated this often.
pub(crate) const HEARTBEAT: Duration = Duration::from_secs(120);
/// A node that has been silent for this long was taken out of service.
const RETIRED_AFTER_MS: i64 = 30 * DAY_MS;
/// A view that is older says nothing about the present.
const FRESH_MS: i64 = 30_000;
/// Fewer unsent documents are just on their way.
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
    ClockDoubted,
    ClockWrong,
    ClockLeapt,
    OldPrices,
    ServerSilent,
    TillSilent,
    LinkIncident,
    ActorDown,
    DeviceFault,
    FiscalBlocking,
    FiscalStorageExpiring,
    FiscalNeedsService,
    FiscalClockWrong,
    ScaleSilent,
    DiskFull,
    BackupFailed,
    BackupOld,
    BackupLocal,
    StoreDamaged,
    TillDamaged,
    PortBusy,
    ServerRevoked,
    PasswordGuessing,
    LicenceInvalid,
    CertificateExpiring,
    LicenceExpiring,
    TokenExpiring,
    DeliveryFailed,
    DocumentsUnsent,
    ShiftExpired,
    UpgradeStopped,
}

impl FaultKind {
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns how long the fault may last before it is an alarm, unless the chain has set its own limit.
    pub fn default_minutes(self) -> i64 {
        match self {
            FaultKind::DocumentsParked
            | FaultKind::LinkIncident
            | FaultKind::DiskFull
            | FaultKind::StorageFailed
            | FaultKind::RestoreUnreviewed
            | FaultKind::ClockDoubted
            | FaultKind::ClockWrong
            | FaultKind::ClockLeapt
            | FaultKind::BackupFailed
            | FaultKind::StoreDamaged
            | FaultKind::TillDamaged
            | FaultKind::PortBusy
            | FaultKind::ServerRevoked
            | FaultKind::PasswordGuessing
            | FaultKind::LicenceInvalid
            | FaultKind::CertificateExpiring
            | FaultKind::LicenceExpiring
            | FaultKind::TokenExpiring
            | FaultKind::FiscalStorageExpiring
            | FaultKind::FiscalNeedsService
            | FaultKind::FiscalClockWrong
            | FaultKind::UpgradeStopped
            | FaultKind::DeliveryFailed => 0,
            FaultKind::TillStuck | FaultKind::ActorDown => 2,
            FaultKind::OldPrices | FaultKind::DeviceFault => 5,
            FaultKind::ServerSilent => 10,
            FaultKind::TillSilent | FaultKind::DocumentsUnsent | FaultKind::BackupOld => 15,
            FaultKind::ScaleSilent | FaultKind::ShiftExpired | FaultKind::FiscalBlocking => 60,
            FaultKind::BackupLocal => 24 * 60,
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
    /// The node was last connected or heard of at this time. It is `None` while the node is online.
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Alarm {
    pub node: String,
    pub kind: FaultKind,
    pub detail: String,
    /// It counts milliseconds since 1970.
    pub since_ms: i64,
    #[serde(skip)]
    pub is_announced: bool,
    pub acknowledged_by: Option<String>,
    pub silenced_until_ms: Option<i64>,
}

impl Alarm {
    /// Nobody has seen to it yet.
    pub fn is_new(&self) -> bool {
        self.acknowledged_by.is_none() && self.silenced_until_ms.is_none()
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

#[derive(Clone, Debug)]
pub struct ReceivedReport {
    pub report: Arc<NodeReport>,
    pub at_ms: i64,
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
    line: Option<LineState>,
    known: Option<&'a KnownNode>,
    latest: Option<&'a ReceivedReport>,
}

/// A connected line ranks above one that is not, and then a newer one above an older.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
struct LineState {
    is_connected: bool,
    since_ms: i64,
}

pub fn assess(facts: &FleetFacts<'_>) -> Vec<NodeNow> {
    let mut drafts = BTreeMap::<String, NodeDraft<'_>>::new();
    let mut reporting = vec![facts.me];
    for link in facts.links {
        let draft = drafts.entry(link.name.clone()).or_default();
        // A store that moved to another gateway is reported by both.
        let line = Some(LineState { is_connected: link.connected, since_ms: link.since_ms });
        if draft.line < line {
            draft.link = Some(link);
            draft.line = line;
        }
        if let Some(presence) = &link.presence
            && link.connected
            && presence.is_valid(facts.shop_now_ms)
        {
            reporting.push(&link.name);
            for till in &presence.tills {
                let since_ms = facts.now_ms - (facts.shop_now_ms - till.since_ms);
                let line = LineState { is_connected: till.connected, since_ms };
                drafts.entry(format!("{}/{}", link.name, till.till)).or_default().line = Some(line);
            }
        }
    }
    reporting.sort_unstable();

    for known in facts.known {
        drafts.entry(known.name.clone()).or_default().known = Some(known);
    }
    for (name, latest) in facts.heard {
        drafts.entry(name.clone()).or_default().latest = Some(latest);
    }
    drafts.iter().map(|(name, draft)| assess_node(facts, name, draft, &reporting)).collect()
}

/// `reporting` is the sorted list of the servers that say which of their tills are connected.
fn assess_node(facts: &FleetFacts<'_>, name: &str, draft: &NodeDraft<'_>, reporting: &[&str]) -> NodeNow {
    let store = store_of(name);
    let is_office = store.is_empty();
    let is_till = !is_office && store != name;
    let is_connected = draft.line.is_some_and(|line| line.is_connected);
    let is_running_office =
        is_office && draft.latest.is_some_and(|latest| facts.now_ms - latest.at_ms < 2 * HEARTBEAT.as_millis() as i64);
    let contact = if name == facts.me || is_connected || is_running_office {
        NodeContact::Online
    } else if is_till && reporting.binary_search(&store).is_err() {
        NodeContact::Unknown
    } else {
        NodeContact::Offline
    };

    let silent_since_ms = if contact == NodeContact::Online { None } else { last_contact_ms(draft) };
    let report = draft.latest.map(|latest| latest.report.clone());
    let mut node = NodeNow { name: name.to_owned(), contact, silent_since_ms, report, troubles: Vec::new() };

    let is_retired = silent_since_ms.is_some_and(|since_ms| facts.now_ms - since_ms >= RETIRED_AFTER_MS);
    if contact != NodeContact::Unknown && !is_retired {
        let server = if is_till { store } else { facts.me };
        let upstream = if is_office || name == facts.me { None } else { facts.heard.get(server) };
        node.troubles = find_faults(&node, draft, upstream.map(|latest| &latest.report.served));
    }
    node
}

fn last_contact_ms(draft: &NodeDraft<'_>) -> Option<i64> {
    if let Some(line) = draft.line {
        return Some(line.since_ms);
    }
    let reported_ms = draft.latest.map(|latest| latest.at_ms);
    let delivered_ms = draft.known.map(|known| known.last_ms);
    reported_ms.max(delivered_ms).filter(|at_ms| *at_ms > 0)
}

/// Returns the most urgent fault first.
fn find_faults(node: &NodeNow, draft: &NodeDraft<'_>, served: Option<&Versions>) -> Vec<NodeFault> {
    let mut faults = Vec::new();
    let is_online = node.contact == NodeContact::Online;

    // A till that is switched off after its shift is in order, and gets its prices when it is switched on.
    let is_in_use = !node.is_till() || is_online || draft.known.is_some_and(|node| node.has_open_shift);
    if is_in_use && !is_online {
        let kind = if node.is_till() { FaultKind::TillSilent } else { FaultKind::ServerSilent };
        faults.push(NodeFault { kind, detail: String::new() });
    }
    let outdated = outdated_prices(node, draft, served);
    if is_in_use && !outdated.is_empty() {
        faults.push(NodeFault { kind: FaultKind::OldPrices, detail: outdated.join(", ") });
    }
    if let Some(detail) = draft.link.and_then(|link| link.incident.clone()) {
        faults.push(NodeFault { kind: FaultKind::LinkIncident, detail });
    }
    if is_online && let Some(report) = &node.report {
        add_actor_and_device_faults(report, &mut faults);
        add_reported_faults(report, &mut faults);
    }

    faults.sort_by_key(|fault| fault.kind);
    faults
}

/// Names each dataset of which the node has an older version than is served to it, and its scales with old prices.
fn outdated_prices(node: &NodeNow, draft: &NodeDraft<'_>, served: Option<&Versions>) -> Vec<String> {
    let mut outdated = Vec::new();
    for (dataset, head) in served.into_iter().flatten() {
        let received = match draft.link {
            Some(link) if !link.datasets.is_empty() => link.datasets.get(dataset.as_str()),
            _ => node.report.as_ref().and_then(|report| report.received.get(dataset)),
        };
        if let Some(version) = received
            && version < head
        {
            outdated.push(format!("{dataset} {version}/{head}"));
        }
    }
    if let Some(report) = &node.report
        && node.contact == NodeContact::Online
        && report.scales_behind > 0
    {
        outdated.push(format!("scales: {}", report.scales_behind));
    }
    outdated
}

fn add_actor_and_device_faults(report: &NodeReport, faults: &mut Vec<NodeFault>) {
    let mut stuck_reason = None;
    let mut actors_down = Vec::new();
    for (path, status) in &report.down {
        let detail = format!("{path} {status}");
        if report.till.is_some() && path == "sales/till" {
            stuck_reason.get_or_insert(detail);
        } else {
            actors_down.push(detail);
        }
    }

    let mut device_fault = None;
    if let Some(till) = &report.till {
        if matches!(till.mode, TillMode::WaitingForFiscal | TillMode::WaitingForTerminal) {
            stuck_reason = stuck_reason.or_else(|| till.device_fault.clone());
        } else {
            device_fault = till.device_fault.clone();
        }
    }

    if let Some(detail) = stuck_reason {
        faults.push(NodeFault { kind: FaultKind::TillStuck, detail });
    }
    if let Some(detail) = device_fault.or_else(|| report.printer_fault.clone()) {
        faults.push(NodeFault { kind: FaultKind::DeviceFault, detail });
    }
    if !actors_down.is_empty() {
        faults.push(NodeFault { kind: FaultKind::ActorDown, detail: actors_down.join(", ") });
    }
}

fn add_reported_faults(report: &NodeReport, faults: &mut Vec<NodeFault>) {
    let mut add = |kind, detail| faults.push(NodeFault { kind, detail });
    if report.parked > 0 {
        add(FaultKind::DocumentsParked, report.parked.to_string());
    }
    if report.unsent >= UNSENT_MIN {
        add(FaultKind::DocumentsUnsent, report.unsent.to_string());
    }
    if let Some(percent) = report.disk_percent {
        add(FaultKind::DiskFull, format!("{percent} %"));
    }
    if let Some(minutes) = report.clock_ahead_minutes {
        add(FaultKind::ClockWrong, describe_difference(minutes.saturating_mul(60_000)));
    }
    for (name, detail) in &report.concerns {
        // A node of a later version may have kinds that this one does not know.
        let Ok(kind) = name.parse() else { continue };
        // A clock that has leapt once more is not right again.
        if kind != FaultKind::ClockLeapt || !report.concerns.contains_key(FaultKind::ClockDoubted.name()) {
            add(kind, detail.clone());
        }
    }
    if report.till.as_ref().is_some_and(|till| till.is_shift_expired) {
        add(FaultKind::ShiftExpired, String::new());
    }
}
