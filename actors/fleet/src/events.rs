//! The stored events of this server and of the nodes below it.

use std::time::Duration;

use db::database::Database;
use db::scratch::{rows, run};
use sea_orm::{ConnectionTrait, DbErr, Value};
use uuid::Uuid;
use web::rights::StoreScope;

use crate::now_ms;
use crate::wire::{NodeEvent, store_of};

const KEPT: Duration = Duration::from_secs(90 * 86_400);
/// Of one call. A node's own list is no longer.
const AT_ONCE: usize = 500;
const SELECT: &str = "SELECT id, at_ms, node, kind, subject, who, why FROM node_event";

/// An event of the server's own, such as an alarm.
pub(crate) fn event(node: &str, kind: &str, [subject, who, why]: [&str; 3]) -> NodeEvent {
    let [node, kind, subject, who, why] = [node, kind, subject, who, why].map(str::to_owned);
    NodeEvent { id: Uuid::now_v7(), at_ms: now_ms(), node, kind, subject, who, why }
}

/// An event that is there already is left alone. With `is_unsent` they will be passed on to the head office.
pub(crate) async fn save(db: &impl ConnectionTrait, events: Vec<NodeEvent>, is_unsent: bool) -> Result<(), DbErr> {
    for some in events.chunks(AT_ONCE) {
        let mut insert = "INSERT INTO node_event (id, at_ms, unsent, node, store, kind, subject, who, why) ".to_owned();
        db::bulk::places(&mut insert, db.get_database_backend(), some.len(), 9);
        let row = |it: &NodeEvent| {
            let texts = [&it.node, store_of(&it.node), &it.kind, &it.subject, &it.who, &it.why].map(Value::from);
            [it.id.to_string().into(), it.at_ms.into(), i64::from(is_unsent).into()].into_iter().chain(texts)
        };
        run(db, &(insert + " ON CONFLICT DO NOTHING"), some.iter().flat_map(row).collect::<Vec<_>>()).await?;
    }
    Ok(())
}

async fn read(db: &impl ConnectionTrait, rest: &str, values: Vec<Value>) -> Result<Vec<NodeEvent>, DbErr> {
    let found: Vec<(String, i64, String, String, String, String, String)> =
        rows(db, &format!("{SELECT} {rest}"), values).await?;
    let event = |(id, at_ms, node, kind, subject, who, why): (String, _, _, _, _, _, _)| NodeEvent {
        id: id.parse().unwrap_or_default(),
        at_ms,
        node,
        kind,
        subject,
        who,
        why,
    };
    Ok(found.into_iter().map(event).collect())
}

pub(crate) async fn unsent(database: &Database) -> Result<Vec<NodeEvent>, DbErr> {
    read(&database.reader, "WHERE unsent = 1 ORDER BY at_ms LIMIT 100", Vec::new()).await
}

pub(crate) async fn mark_sent(database: &Database, events: &[NodeEvent]) -> Result<(), DbErr> {
    if !events.is_empty() {
        let ids: Vec<_> = events.iter().map(|event| format!("'{}'", event.id)).collect();
        run(&database.writer, &format!("UPDATE node_event SET unsent = 0 WHERE id IN ({})", ids.join(",")), []).await?;
    }
    Ok(())
}

pub(crate) struct EventFilter<'a> {
    pub(crate) stores: &'a StoreScope,
    /// With a store, its tills too. Empty: all.
    pub(crate) node: &'a str,
    /// A part of the subject, the person or the reason.
    pub(crate) text: &'a str,
    pub(crate) until_ms: i64,
    pub(crate) limit: usize,
}

/// The newest first.
pub(crate) async fn search(database: &Database, wanted: EventFilter<'_>) -> Result<Vec<NodeEvent>, DbErr> {
    let mut filter = db::filter::SqlFilter::default();
    filter.and("at_ms <= ?", wanted.until_ms);
    filter.among("store", wanted.stores.only());
    if !wanted.node.is_empty() {
        filter.and("store = ?", store_of(wanted.node));
        if wanted.node.contains('/') {
            filter.and("node = ?", wanted.node);
        }
    }
    filter.contains(&database.reader, &["subject", "who", "why"], wanted.text);
    read(&database.reader, &format!("WHERE {} ORDER BY at_ms DESC LIMIT {}", filter.sql, wanted.limit), filter.values)
        .await
}

pub(crate) async fn prune(database: &Database) -> Result<(), DbErr> {
    let old = [
        "node_event WHERE at_ms",
        "node_report WHERE heard_ms",
        "alarm_silence WHERE until_ms",
        "node_order WHERE expires_ms",
    ];
    for old in old {
        run(&database.writer, &format!("DELETE FROM {old} < $1"), [(now_ms() - KEPT.as_millis() as i64).into()])
            .await?;
    }
    Ok(())
}
