//! Alarms: troubles that have lasted longer than their limit. [`PendingFaults::decide`] is pure; the rest stores its steps.

pub(crate) mod storage;

use std::collections::BTreeMap;
use std::sync::Arc;

use db::database::Database;
use db::{Executor, QueryExt, RawSql, SelectExt};
use futures_util::future::BoxFuture;
use messages::v1::business::Directory;
use migrations::fleet::{alarm, alarm_limit, alarm_silence};
use schemars::JsonSchema;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{
    ColumnTrait, DbErr, EntityTrait, FromQueryResult, IntoActiveModel, QueryFilter, QueryOrder, Set, UpdateMany,
};
use serde::Serialize;
use serde_json::{Value, json};
use web::texts::{Language, Localizer};

use crate::events::{self, EventForwarding, event};
use crate::view::{FaultKind, NodeContact, NodeNow};
use crate::wire::{NodeEvent, store_of};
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
pub type AlarmAnnouncer = Arc<dyn Fn(Vec<AlarmNotice>) -> Vec<RawSql> + Send + Sync>;
/// Sends a notice without the database. Returns whether anybody has got it.
pub type AnnounceAtOnce = Arc<dyn Fn(AlarmNotice) -> BoxFuture<'static, bool> + Send + Sync>;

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

/// Covers a node and, for a store, its tills.
#[derive(Clone, Debug, FromQueryResult)]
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
            let versions =
                trouble.detail.split(", ").filter_map(|versions| versions.split_once('/')).map(|(has, _)| has);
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

pub(crate) async fn limits(db: &dyn Executor) -> Result<AlarmDelays, DbErr> {
    let stored = alarm_limit::Entity::find().fetch_all(db).await?;
    Ok(AlarmDelays(stored.into_iter().filter_map(|limit| Some((limit.kind.parse().ok()?, limit.minutes))).collect()))
}

pub(crate) async fn store_limits(db: &dyn Executor, limits: &AlarmDelays) -> Result<(), DbErr> {
    let rows = limits
        .0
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
                (changed > 0).then(|| event(node, "alarm_acknowledged", [kind, who, why]))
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
                Some(event(node, "alarm_silenced", [kind, who, why]))
            }
            AlarmChange::EndSilences { node } => {
                let delete = alarm_silence::Entity::delete_many().filter(alarm_silence::Column::Node.eq(node));
                (delete.execute(db).await? > 0).then(|| event(node, "alarm_silence_ended", ["", who, why]))
            }
        })
    }
}

fn update_alarm(node: &str, kind: &str) -> UpdateMany<alarm::Entity> {
    alarm::Entity::update_many().filter(alarm::Column::Node.eq(node)).filter(alarm::Column::Kind.eq(kind))
}

/// The most urgent first.
pub(crate) async fn load(db: &dyn Executor, now_ms: i64) -> Result<Vec<Alarm>, DbErr> {
    let stored = alarm::Entity::find().fetch_all(db).await?;
    let silences = if stored.is_empty() { Vec::new() } else { silences(db, now_ms).await? };
    let silences: BTreeMap<_, _> =
        silences.iter().map(|silence| ((silence.node.as_str(), silence.kind.as_str()), silence.until_ms)).collect();
    let alarm = |alarm::Model { node, kind, detail, since_ms, announced, acknowledged_by }| {
        let keys = [&node, store_of(&node)].into_iter().flat_map(|node| [(node, kind.as_str()), (node, "")]);
        let silenced_until_ms = keys.filter_map(|key| silences.get(&key).copied()).max();
        let is_announced = announced != 0;
        let acknowledged_by = Some(acknowledged_by).filter(|by| !by.is_empty());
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
            [("node", pages::node_title(&l10n, directory, &alarm.node).into()), ("what", what.into())],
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
    let mut happened = Vec::new();
    let mut notices = Vec::new();
    for step in &steps {
        let (AlarmStep::Raise(alarm) | AlarmStep::Announce(alarm) | AlarmStep::Clear(alarm)) = step;
        if store_step(&transaction, step).await? {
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
    events::save(&transaction, happened, EventForwarding::KeepHere).await?;
    for statement in announce.map(|announce| announce(notices)).unwrap_or_default() {
        statement.execute(&transaction).await?;
    }
    transaction.commit().await
}
