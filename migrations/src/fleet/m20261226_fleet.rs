//! What nodes report, what happened to them, orders on their way, alarms, and documents that were put away.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 10] = [
    "CREATE TABLE node_report (node TEXT NOT NULL PRIMARY KEY, heard_ms BIGINT NOT NULL, body {BYTES} NOT NULL)",
    "CREATE TABLE node_event (id TEXT NOT NULL PRIMARY KEY, at_ms BIGINT NOT NULL, node TEXT NOT NULL, store TEXT NOT \
     NULL, kind TEXT NOT NULL, subject TEXT NOT NULL, who TEXT NOT NULL, why TEXT NOT NULL, unsent BIGINT NOT NULL)",
    "CREATE INDEX node_event_time ON node_event (at_ms)",
    "CREATE INDEX node_event_store ON node_event (store, at_ms)",
    "CREATE INDEX node_event_unsent ON node_event (at_ms) WHERE unsent = 1",
    "CREATE TABLE node_order (id TEXT NOT NULL PRIMARY KEY, expires_ms BIGINT NOT NULL, body {BYTES} NOT NULL, \
     outcome {BYTES})",
    "CREATE TABLE alarm (node TEXT NOT NULL, kind TEXT NOT NULL, detail TEXT NOT NULL, since_ms BIGINT NOT NULL, \
     announced BIGINT NOT NULL, acknowledged_by TEXT NOT NULL, PRIMARY KEY (node, kind))",
    "CREATE TABLE alarm_silence (node TEXT NOT NULL, kind TEXT NOT NULL, until_ms BIGINT NOT NULL, who TEXT NOT NULL, \
     why TEXT NOT NULL, PRIMARY KEY (node, kind))",
    "CREATE TABLE alarm_limit (kind TEXT NOT NULL PRIMARY KEY, minutes BIGINT NOT NULL)",
    "CREATE TABLE parked_away (store TEXT NOT NULL, till BIGINT NOT NULL, sequence BIGINT NOT NULL, id TEXT NOT NULL \
     PRIMARY KEY, type_id BIGINT NOT NULL, body {BYTES} NOT NULL)",
];
