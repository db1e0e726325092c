//! Alarms: troubles that have lasted longer than their limit. [`PendingFaults::decide`] is pure; the rest stores its steps.

pub(crate) mod storage;

use std::collections::BTreeMap;
use std::sync::Arc;

use db::database::Database;
use db::{Executor, QueryExt, RawSql, SelectExt};
use futures_util::future::BoxFuture;
use messages::v1::business::Directory;
use migrations::fleet::{alarm, alarm_limit, alarm_silence};
use runtime::clock::LEAP_NOTICE_MS;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{
    ColumnTrait, DbErr, EntityTrait, FromQueryResult, IntoActiveModel, QueryFilter, QueryOrder, Set, UpdateMany,
};
use serde_json::{Value, json};
use web::texts::{Language, Localizer};

use crate::TEXTS;
use crate::events::{self, EventForwarding, event};
use crate::view::Alarm;
use crate::view::{FaultKind, NodeContact, NodeFault, NodeNow};
use crate::wire::{NodeEvent, store_of};
use crate::wording::{fault_text, node_title};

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
pub type AlarmAnnouncer = Arc<dyn Fn(Vec<AlarmNotice>) -> Vec<RawSql> + Send + Sync>;
/// Sends a notice without the database. Returns whether anybody has got it.
pub type AnnounceAtOnce = Arc<dyn Fn(AlarmNotice) -> BoxFuture<'static, bool> + Send + Sync>;

/// A silence covers a node and, for a store, its tills.
#[derive(Clone, Debug, FromQueryResult)]
pub struct Silence {
    pub node: String,
    /// If it is empty, every kind is silenced.
    pub kind: String,
    pub until_ms: i64,
    pub who: String,
    pub why: String,
}

/// Holds the minutes after which a fault becomes an alarm, for the kinds for which the chain has set its own.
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

/// Remembers when each fault began. It is not stored: after a restart nodes first get time to connect again.
#[derive(Debug, Default)]
pub struct PendingFaults {
    by_node_and_kind: BTreeMap<(String, FaultKind), PendingFault>,
}

#[derive(Debug)]
struct PendingFault {
    since_ms: i64,
    /// The fault counts as new whenever this changes.
    progress: String,
}

impl PendingFaults {
    pub fn decide(&mut self, nodes: &[NodeNow], alarms: &[Alarm], limits: &AlarmDelays, now_ms: i64) -> Vec<AlarmStep> {
        let raised: BTreeMap<_, _> = alarms.iter().map(|alarm| ((alarm.node.as_str(), alarm.kind), alarm)).collect();
        let mut steps = Vec::new();
        let mut previous = std::mem::take(&mut self.by_node_and_kind);
        for node in nodes {
            for fault in &node.troubles {
                let key = (node.name.clone(), fault.kind);
                let progress = progress_of(fault);
                let since_ms = match previous.remove(&key) {
                    Some(pending) if pending.progress == progress => pending.since_ms.min(now_ms),
                    _ => now_ms,
                };
                self.by_node_and_kind.insert(key, PendingFault { since_ms, progress });

                let is_raised = raised.contains_key(&(&node.name, fault.kind));
                if !is_raised && now_ms - since_ms >= limits.minutes(fault.kind) * 60_000 {
                    steps.push(AlarmStep::Raise(Alarm {
                        node: node.name.clone(),
                        kind: fault.kind,
                        detail: fault.detail.clone(),
                        since_ms,
                        is_announced: false,
                        acknowledged_by: None,
                        silenced_until_ms: None,
                    }));
                }
            }
        }

        for alarm in alarms {
            let node = nodes.binary_search_by(|node| node.name.cmp(&alarm.node)).ok().map(|at| &nodes[at]);
            let is_pending = self.by_node_and_kind.contains_key(&(alarm.node.clone(), alarm.kind));
            if !is_pending && !node.is_some_and(|node| is_state_unknown(node) || will_repeat(node, alarm, now_ms)) {
                steps.push(AlarmStep::Clear(alarm.clone()));
            } else if !alarm.is_announced && alarm.silenced_until_ms.is_none() {
                steps.push(AlarmStep::Announce(alarm.clone()));
            }
        }
        steps
    }
}

/// A node that is still receiving prices is not stuck on old ones, however often they change.
fn progress_of(fault: &NodeFault) -> String {
    if fault.kind != FaultKind::OldPrices {
        return String::new();
    }
    let versions = fault.detail.split(", ").filter_map(|dataset| dataset.split_once('/'));
    versions.map(|(received, _served)| received).collect()
}

/// Such a node keeps its alarms (FL-4). One that is away and has no fault at all is switched off or retired.
fn is_state_unknown(node: &NodeNow) -> bool {
    node.contact == NodeContact::Unknown || (node.contact == NodeContact::Offline && !node.troubles.is_empty())
}

/// A till that is switched off for the night tells of the same leap in the morning, and nobody needs to hear that again.
fn will_repeat(node: &NodeNow, alarm: &Alarm, now_ms: i64) -> bool {
    let is_recent = now_ms - alarm.since_ms < LEAP_NOTICE_MS;
    alarm.kind == FaultKind::ClockLeapt && node.contact == NodeContact::Offline && is_recent
}

pub(crate) async fn limits(db: &dyn Executor) -> Result<AlarmDelays, DbErr> {
    let stored = alarm_limit::Entity::find().fetch_all(db).await?;
    Ok(AlarmDelays(stored.into_iter().filter_map(|limit| Some((limit.kind.parse().ok()?, limit.minutes))).collect()))
}

pub(crate) async fn store_limits(db: &dyn Executor, AlarmDelays(limits): &AlarmDelays) -> Result<(), DbErr> {
    let rows = limits
        .iter()
        .map(|(kind, minutes)| alarm_limit::ActiveModel { kind: Set(kind.name().to_owned()), minutes: Set(*minutes) });
    let replace = OnConflict::column(alarm_limit::Column::Kind).update_column(alarm_limit::Column::Minutes).to_owned();
    db::insert_all(db, rows.collect(), Some(replace)).await.map(drop)
}

pub(crate) async fn silences(db: &dyn Executor, now_ms: i64) -> Result<Vec<Silence>, DbErr> {
    alarm_silence::Entity::find()
        .filter(alarm_silence::Column::UntilMs.gt(now_ms))
        .order_by_asc(alarm_silence::Column::UntilMs)
        .fetch_rows(db)
        .await
}

/// A person makes such a change on the page of alarms.
pub(crate) enum AlarmChange<'a> {
    Acknowledge { node: &'a str, kind: &'a str },
    Silence { node: &'a str, kind: &'a str, until_ms: i64 },
    EndSilences { node: &'a str },
}

impl AlarmChange<'_> {
    /// Returns the event that tells about it, or `None` if it has changed nothing.
    pub(crate) async fn apply(self, db: &dyn Executor, who: &str, why: &str) -> Result<Option<NodeEvent>, DbErr> {
        Ok(match self {
            AlarmChange::Acknowledge { node, kind } => {
                let changed = update_alarm(node, kind)
                    .col_expr(alarm::Column::AcknowledgedBy, Expr::value(who))
                    .filter(alarm::Column::AcknowledgedBy.eq(""))
                    .execute(db)
                    .await?;
                (changed > 0).then(|| event(node, "alarm_acknowledged", kind, who, why))
            }
            AlarmChange::Silence { node, kind, until_ms } => {
                use alarm_silence::Column;

                let row = alarm_silence::Model {
                    node: node.to_owned(),
                    kind: kind.to_owned(),
                    until_ms,
                    who: who.to_owned(),
                    why: why.to_owned(),
                };
                let replace = OnConflict::columns([Column::Node, Column::Kind])
                    .update_columns([Column::UntilMs, Column::Who, Column::Why])
                    .to_owned();
                alarm_silence::Entity::insert(row.into_active_model()).on_conflict(replace).execute(db).await?;
                Some(event(node, "alarm_silenced", kind, who, why))
            }
            AlarmChange::EndSilences { node } => {
                let delete = alarm_silence::Entity::delete_many().filter(alarm_silence::Column::Node.eq(node));
                (delete.execute(db).await? > 0).then(|| event(node, "alarm_silence_ended", "", who, why))
            }
        })
    }
}

fn update_alarm(node: &str, kind: &str) -> UpdateMany<alarm::Entity> {
    alarm::Entity::update_many().filter(alarm::Column::Node.eq(node)).filter(alarm::Column::Kind.eq(kind))
}

/// Returns the most urgent alarm first.
pub(crate) async fn load(db: &dyn Executor, now_ms: i64) -> Result<Vec<Alarm>, DbErr> {
    let stored = alarm::Entity::find().fetch_all(db).await?;
    let silences = if stored.is_empty() { Vec::new() } else { silences(db, now_ms).await? };
    let silences: BTreeMap<_, _> =
        silences.iter().map(|silence| ((silence.node.as_str(), silence.kind.as_str()), silence.until_ms)).collect();

    let mut alarms = Vec::new();
    for row in stored {
        let Ok(kind) = row.kind.parse() else { continue };
        let node = row.node.as_str();
        let store = store_of(node);
        let covering = [(node, row.kind.as_str()), (node, ""), (store, row.kind.as_str()), (store, "")];
        let silenced_until_ms = covering.iter().filter_map(|key| silences.get(key).copied()).max();
        alarms.push(Alarm {
            node: row.node,
            kind,
            detail: row.detail,
            since_ms: row.since_ms,
            is_announced: row.announced != 0,
            acknowledged_by: Some(row.acknowledged_by).filter(|name| !name.is_empty()),
            silenced_until_ms,
        });
    }
    alarms.sort_by_cached_key(|alarm| (!alarm.is_new(), alarm.kind, alarm.since_ms, alarm.node.clone()));
    Ok(alarms)
}

fn alarm_event(kind: &str, alarm: &Alarm) -> NodeEvent {
    event(&alarm.node, kind, alarm.kind.name(), "", &alarm.detail)
}

fn notice(event: &'static str, alarm: &Alarm, directory: &Directory) -> AlarmNotice {
    let line = |language| {
        let l10n = Localizer::new(&TEXTS, language);
        let what = fault_text(&l10n, alarm.kind, &alarm.detail);
        l10n.tr_with(
            &event.replace('.', "-"),
            [("node", node_title(&l10n, directory, &alarm.node).into()), ("what", what.into())],
        )
    };
    let data = json!({ "node": alarm.node, "kind": alarm.kind, "detail": alarm.detail, "since_ms": alarm.since_ms });
    AlarmNotice { event, store: store_of(&alarm.node).to_owned(), lines: Language::ALL.map(line), data }
}

/// Returns whether a row has changed.
async fn store_step(db: &dyn Executor, step: &AlarmStep) -> Result<bool, DbErr> {
    let changed = match step {
        AlarmStep::Raise(alarm) => {
            let row = alarm::Model {
                node: alarm.node.clone(),
                kind: alarm.kind.name().to_owned(),
                detail: alarm.detail.clone(),
                since_ms: alarm.since_ms,
                announced: 0,
                acknowledged_by: String::new(),
            };
            alarm::Entity::insert(row.into_active_model()).on_conflict(db::keep_existing()).execute(db)
        }
        AlarmStep::Announce(alarm) => update_alarm(&alarm.node, alarm.kind.name())
            .col_expr(alarm::Column::Announced, Expr::value(1_i64))
            .filter(alarm::Column::Announced.eq(0_i64))
            .execute(db),
        AlarmStep::Clear(alarm) => {
            alarm::Entity::delete_by_id((alarm.node.clone(), alarm.kind.name().to_owned())).execute(db)
        }
    };
    Ok(changed.await? > 0)
}

/// Of several processes that take the same step, only the one whose statement changes a row tells about it.
pub(crate) async fn apply_steps(
    database: &Database,
    steps: Vec<AlarmStep>,
    directory: &Directory,
    announce: Option<&AlarmAnnouncer>,
) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let mut new_events = Vec::new();
    let mut notices = Vec::new();
    for step in &steps {
        if !store_step(&transaction, step).await? {
            continue;
        }
        match step {
            AlarmStep::Raise(alarm) => new_events.push(alarm_event("alarm_raised", alarm)),
            AlarmStep::Announce(alarm) => notices.push(notice("alarm.raised", alarm, directory)),
            AlarmStep::Clear(alarm) => {
                new_events.push(alarm_event("alarm_cleared", alarm));
                if alarm.is_announced {
                    notices.push(notice("alarm.cleared", alarm, directory));
                }
            }
        }
    }

    events::save(&transaction, new_events, EventForwarding::KeepHere).await?;
    for statement in announce.map(|announce| announce(notices)).unwrap_or_default() {
        statement.execute(&transaction).await?;
    }
    transaction.commit().await
}
