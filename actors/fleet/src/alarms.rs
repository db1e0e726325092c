//! Alarms: troubles that have lasted longer than their limit. [`PendingFaults::decide`] is pure; the rest stores its steps.

pub(crate) mod storage;

use std::collections::BTreeMap;
use std::sync::Arc;

use db::database::Database;
use db::scratch::{rows, run};
use futures_util::future::BoxFuture;
use messages::v1::business::Directory;
use sea_orm::{ConnectionTrait, DbErr, Statement};
use serde::Serialize;
use serde_json::{Value, json};
use web::texts::{Language, Localizer};

use crate::events::{self, event};
use crate::view::{FaultKind, NodeContact, NodeNow};
use crate::wire::store_of;
use crate::{TEXTS, pages};

/// An alarm that began or ended, for those who have subscribed.
pub struct AlarmNotice {
    /// "alarm.raised" or "alarm.cleared".
    pub event: &'static str,
    pub store: String,
    /// One line in each of [`Language::ALL`].
    pub lines: [String; 3],
    pub data: Value,
}

/// Returns the statements that queue the mail and webhooks for these notices.
pub type AlarmAnnouncer = Arc<dyn Fn(Vec<AlarmNotice>) -> Vec<Statement> + Send + Sync>;
/// Sends a notice without the database. Returns whether anybody has got it.
pub type AnnounceAtOnce = Arc<dyn Fn(AlarmNotice) -> BoxFuture<'static, bool> + Send + Sync>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Alarm {
    pub node: String,
    pub kind: FaultKind,
    pub detail: String,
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

/// Covers a node and, for a store, its tills.
#[derive(Clone, Debug)]
pub struct Silence {
    pub node: String,
    /// Empty: every kind.
    pub kind: String,
    pub until_ms: i64,
    pub who: String,
    pub why: String,
}

/// Minutes by kind, where the chain has set its own.
#[derive(Clone, Debug, Default)]
pub struct AlarmDelays(pub BTreeMap<FaultKind, i64>);

impl AlarmDelays {
    pub fn minutes(&self, kind: FaultKind) -> i64 {
        self.0.get(&kind).copied().unwrap_or(kind.default_minutes())
    }
}

#[derive(Debug, PartialEq, Eq)]
pub enum AlarmStep {
    Raise(Alarm),
    Announce(Alarm),
    Clear(Alarm),
}

/// Since when each trouble has lasted. It is not stored: after a restart nodes first get time to connect again.
#[derive(Debug, Default)]
pub struct PendingFaults(BTreeMap<(String, FaultKind), (i64, String)>);

impl PendingFaults {
    pub fn decide(&mut self, nodes: &[NodeNow], alarms: &[Alarm], limits: &AlarmDelays, now_ms: i64) -> Vec<AlarmStep> {
        let raised: BTreeMap<_, _> = alarms.iter().map(|alarm| ((alarm.node.as_str(), alarm.kind), alarm)).collect();
        let mut steps = Vec::new();
        let mut before = std::mem::take(&mut self.0);
        for (node, trouble) in nodes.iter().flat_map(|node| node.troubles.iter().map(move |trouble| (node, trouble))) {
            // A node that is still receiving prices is not stuck on old ones, however often they change.
            let versions = trouble.detail.split(", ").filter_map(|it| it.split_once('/')).map(|(has, _)| has);
            let progress: String = versions.filter(|_| trouble.kind == FaultKind::OldPrices).collect();
            let key = (node.name.clone(), trouble.kind);
            let since_ms = before.remove(&key).filter(|(_, known)| *known == progress).map_or(now_ms, |(ms, _)| ms);
            self.0.insert(key, (since_ms, progress));
            if !raised.contains_key(&(&node.name, trouble.kind))
                && now_ms - since_ms >= limits.minutes(trouble.kind) * 60_000
            {
                steps.push(AlarmStep::Raise(Alarm {
                    node: node.name.clone(),
                    kind: trouble.kind,
                    detail: trouble.detail.clone(),
                    since_ms,
                    is_announced: false,
                    acknowledged_by: None,
                    silenced_until_ms: None,
                }));
            }
        }
        for alarm in alarms {
            let node = nodes.binary_search_by(|node| node.name.cmp(&alarm.node)).ok().map(|at| &nodes[at]);
            // FL-4. A node that is away and has no trouble at all is switched off or retired.
            let is_unknown = node.is_some_and(|node| {
                node.contact == NodeContact::Unknown
                    || (node.contact == NodeContact::Offline && !node.troubles.is_empty())
            });
            if !self.0.contains_key(&(alarm.node.clone(), alarm.kind)) && !is_unknown {
                steps.push(AlarmStep::Clear(alarm.clone()));
            } else if !alarm.is_announced && alarm.silenced_until_ms.is_none() {
                steps.push(AlarmStep::Announce(alarm.clone()));
            }
        }
        steps
    }
}

pub(crate) async fn limits(db: &impl ConnectionTrait) -> Result<AlarmDelays, DbErr> {
    let stored: Vec<(String, i64)> = rows(db, "SELECT kind, minutes FROM alarm_limit", []).await?;
    Ok(AlarmDelays(stored.into_iter().filter_map(|(kind, minutes)| Some((kind.parse().ok()?, minutes))).collect()))
}

pub(crate) async fn silences(db: &impl ConnectionTrait, now_ms: i64) -> Result<Vec<Silence>, DbErr> {
    let select = "SELECT node, kind, until_ms, who, why FROM alarm_silence WHERE until_ms > $1 ORDER BY until_ms";
    let silence = |(node, kind, until_ms, who, why)| Silence { node, kind, until_ms, who, why };
    Ok(rows(db, select, [now_ms.into()]).await?.into_iter().map(silence).collect())
}

/// The most urgent first.
pub(crate) async fn load(db: &impl ConnectionTrait, now_ms: i64) -> Result<Vec<Alarm>, DbErr> {
    let select = "SELECT node, kind, detail, since_ms, announced, acknowledged_by FROM alarm";
    let stored: Vec<(String, String, String, i64, i64, String)> = rows(db, select, []).await?;
    let silences = if stored.is_empty() { Vec::new() } else { silences(db, now_ms).await? };
    let silences: BTreeMap<_, _> =
        silences.iter().map(|silence| ((silence.node.as_str(), silence.kind.as_str()), silence.until_ms)).collect();
    let alarm = |(node, kind, detail, since_ms, announced, by): (String, String, _, _, i64, String)| {
        let keys = [&node, store_of(&node)].into_iter().flat_map(|node| [(node, kind.as_str()), (node, "")]);
        let silenced_until_ms = keys.filter_map(|key| silences.get(&key).copied()).max();
        let is_announced = announced != 0;
        let acknowledged_by = Some(by).filter(|by| !by.is_empty());
        Some(Alarm {
            kind: kind.parse().ok()?,
            node,
            detail,
            since_ms,
            is_announced,
            acknowledged_by,
            silenced_until_ms,
        })
    };
    let mut alarms: Vec<Alarm> = stored.into_iter().filter_map(alarm).collect();
    alarms.sort_by_cached_key(|alarm| (!alarm.is_new(), alarm.kind, alarm.since_ms, alarm.node.clone()));
    Ok(alarms)
}

fn notice(event: &'static str, alarm: &Alarm, directory: &Directory) -> AlarmNotice {
    let line = |language| {
        let l10n = Localizer::new(&TEXTS, language);
        let what = pages::fault_text(&l10n, alarm.kind, &alarm.detail);
        l10n.tr_with(
            &event.replace('.', "-"),
            [("node", pages::called(&l10n, directory, &alarm.node).into()), ("what", what.into())],
        )
    };
    let data = json!({ "node": alarm.node, "kind": alarm.kind, "detail": alarm.detail, "since_ms": alarm.since_ms });
    AlarmNotice { event, store: store_of(&alarm.node).to_owned(), lines: Language::ALL.map(line), data }
}

/// Of several processes that take the same step, only the one whose statement changes a row tells about it.
pub(crate) async fn take(
    database: &Database,
    steps: Vec<AlarmStep>,
    directory: &Directory,
    announce: Option<&AlarmAnnouncer>,
) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let mut happened = Vec::new();
    let mut notices = Vec::new();
    for step in &steps {
        let (AlarmStep::Raise(alarm) | AlarmStep::Announce(alarm) | AlarmStep::Clear(alarm)) = step;
        let mut values = vec![(&alarm.node).into(), alarm.kind.name().into()];
        let statement = match step {
            AlarmStep::Raise(_) => {
                values.extend([(&alarm.detail).into(), alarm.since_ms.into()]);
                "INSERT INTO alarm VALUES ($1, $2, $3, $4, 0, '') ON CONFLICT DO NOTHING"
            }
            AlarmStep::Announce(_) => "UPDATE alarm SET announced = 1 WHERE node = $1 AND kind = $2 AND announced = 0",
            AlarmStep::Clear(_) => "DELETE FROM alarm WHERE node = $1 AND kind = $2",
        };
        if run(&transaction, statement, values).await? > 0 {
            let noted = |kind| event(&alarm.node, kind, [alarm.kind.name(), "", &alarm.detail]);
            match step {
                AlarmStep::Raise(_) => happened.push(noted("alarm_raised")),
                AlarmStep::Announce(_) => notices.push(notice("alarm.raised", alarm, directory)),
                AlarmStep::Clear(_) => {
                    happened.push(noted("alarm_cleared"));
                    notices.extend(alarm.is_announced.then(|| notice("alarm.cleared", alarm, directory)));
                }
            }
        }
    }
    events::save(&transaction, happened, false).await?;
    for statement in announce.map(|announce| announce(notices)).unwrap_or_default() {
        transaction.execute_raw(statement).await?;
    }
    transaction.commit().await
}
