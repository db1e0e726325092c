//! Partners of the exchange: their state, their journal, and how far each till was exported to them.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 5] = [
    "CREATE TABLE exchange_partner (partner TEXT NOT NULL PRIMARY KEY, last_number BIGINT NOT NULL DEFAULT 0, \
     cuts BIGINT NOT NULL DEFAULT 0, runs_asked BIGINT NOT NULL DEFAULT 0, scheduled_ms BIGINT, retry_ms BIGINT, \
     alive_ms BIGINT, last_sent_ms BIGINT, last_received_ms BIGINT, send_error TEXT, receive_error TEXT)",
    "CREATE TABLE exchange_entry (partner TEXT NOT NULL, number BIGINT NOT NULL, kind TEXT NOT NULL, \
     state TEXT NOT NULL, name TEXT NOT NULL, tag TEXT NOT NULL, digest TEXT NOT NULL, created_ms BIGINT NOT NULL, \
     updated_ms BIGINT NOT NULL, attempts BIGINT NOT NULL, count BIGINT NOT NULL, answer TEXT NOT NULL, \
     oddity_count BIGINT NOT NULL, oddities TEXT NOT NULL, body {BYTES}, PRIMARY KEY (partner, number))",
    "CREATE INDEX exchange_entry_open ON exchange_entry (partner, number) WHERE state IN ('waiting', 'working')",
    "CREATE INDEX exchange_entry_tag ON exchange_entry (partner, tag, number)",
    "CREATE TABLE exchange_cursor (partner TEXT NOT NULL, store TEXT NOT NULL, till BIGINT NOT NULL, \
     version BIGINT NOT NULL, taken TEXT NOT NULL, PRIMARY KEY (partner, store, till))",
];
