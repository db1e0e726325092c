//! The stored events of this server and of the nodes below it.

use std::time::Duration;

use db::database::Database;
use db::{Executor, QueryExt};
use migrations::fleet::{alarm_silence, node_event, node_order, node_report};
use runtime::clock::TrustedTime;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, Value};
use uuid::Uuid;
use web::rights::StoreScope;

use crate::now_ms;
use crate::wire::{NodeEvent, store_of};

const RETENTION: Duration = Duration::from_secs(90 * 86_400);
/// One insert takes this many events. A node's own list is no longer.
const EVENTS_PER_INSERT: usize = 500;
const SELECT: &str = "SELECT id, at_ms, node, store, kind, subject, who, why, unsent FROM node_event";

/// It says whether stored events are passed on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum EventForwarding {
    KeepHere,
    ToHeadOffice,
}

/// Makes an event of the server's own, such as an alarm.
pub(crate) fn event(node: &str, kind: &str, subject: &str, who: &str, why: &str) -> NodeEvent {
    NodeEvent {
        id: Uuid::now_v7(),
        at_ms: now_ms(),
        node: node.to_owned(),
        kind: kind.to_owned(),
        subject: subject.to_owned(),
        who: who.to_owned(),
        why: why.to_owned(),
    }
}

/// An event that is there already is left alone.
pub(crate) async fn save(db: &dyn Executor, events: Vec<NodeEvent>, forwarding: EventForwarding) -> Result<(), DbErr> {
    for chunk in events.chunks(EVENTS_PER_INSERT) {
        let mut insert = "INSERT INTO node_event (id, at_ms, unsent, node, store, kind, subject, who, why) ".to_owned();
        db::bulk::places(&mut insert, db.backend(), chunk.len(), 9);
        let values = chunk.iter().flat_map(|event| row_values(event, forwarding));
        let insert = db::sql(insert + " ON CONFLICT DO NOTHING", values);
        insert.execute(db).await?;
    }
    Ok(())
}

fn row_values(event: &NodeEvent, forwarding: EventForwarding) -> [Value; 9] {
    let is_unsent = forwarding == EventForwarding::ToHeadOffice;
    [
        event.id.to_string().into(),
        event.at_ms.into(),
        i64::from(is_unsent).into(),
        event.node.as_str().into(),
        store_of(&event.node).into(),
        event.kind.as_str().into(),
        event.subject.as_str().into(),
        event.who.as_str().into(),
        event.why.as_str().into(),
    ]
}

async fn read(db: &dyn Executor, clauses: &str, values: Vec<Value>) -> Result<Vec<NodeEvent>, DbErr> {
    let rows = db::sql(format!("{SELECT} {clauses}"), values).fetch_rows(db).await?;
    let event = |node_event::Model { id, at_ms, node, kind, subject, who, why, .. }| NodeEvent {
        id: id.parse().unwrap_or_default(),
        at_ms,
        node,
        kind,
        subject,
        who,
        why,
    };
    Ok(rows.into_iter().map(event).collect())
}

pub(crate) async fn unsent(database: &Database) -> Result<Vec<NodeEvent>, DbErr> {
    read(&database.reader, "WHERE unsent = 1 ORDER BY at_ms LIMIT 100", Vec::new()).await
}

pub(crate) async fn mark_sent(database: &Database, events: &[NodeEvent]) -> Result<(), DbErr> {
    if !events.is_empty() {
        let ids = Vec::from_iter(events.iter().map(|event| event.id.to_string()));
        node_event::Entity::update_many()
            .col_expr(node_event::Column::Unsent, Expr::value(0_i64))
            .filter(node_event::Column::Id.is_in(ids))
            .execute(&database.writer)
            .await?;
    }
    Ok(())
}

pub(crate) struct EventFilter<'a> {
    pub(crate) stores: &'a StoreScope,
    /// A store includes its tills. An empty name matches all nodes.
    pub(crate) node: &'a str,
    /// A part of the subject, the person or the reason.
    pub(crate) text: &'a str,
    pub(crate) until_ms: i64,
    pub(crate) limit: usize,
}

/// Returns the newest event first.
pub(crate) async fn search(database: &Database, query: EventFilter<'_>) -> Result<Vec<NodeEvent>, DbErr> {
    let mut filter = db::filter::SqlFilter::default();
    filter.and("at_ms <= ?", query.until_ms);
    filter.among("store", query.stores.only());
    if !query.node.is_empty() {
        filter.and("store = ?", store_of(query.node));
        if query.node.contains('/') {
            filter.and("node = ?", query.node);
        }
    }
    filter.contains(&database.reader, &["subject", "who", "why"], query.text);

    let clauses = format!("WHERE {} ORDER BY at_ms DESC LIMIT {}", filter.sql, query.limit);
    read(&database.reader, &clauses, filter.values).await
}

pub(crate) async fn prune(database: &Database, now: TrustedTime) -> Result<(), DbErr> {
    let writer = &database.writer;
    let oldest_ms = now.ms() - RETENTION.as_millis() as i64;
    node_event::Entity::delete_many().filter(node_event::Column::AtMs.lt(oldest_ms)).execute(writer).await?;
    node_report::Entity::delete_many().filter(node_report::Column::HeardMs.lt(oldest_ms)).execute(writer).await?;
    alarm_silence::Entity::delete_many().filter(alarm_silence::Column::UntilMs.lt(oldest_ms)).execute(writer).await?;
    node_order::Entity::delete_many().filter(node_order::Column::ExpiresMs.lt(oldest_ms)).execute(writer).await?;
    Ok(())
}
