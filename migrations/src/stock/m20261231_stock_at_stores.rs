//! A store's copy of its stock and the deliveries that wait there, and what the head office needs to serve both.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 6] = [
    "ALTER TABLE stock_balance ADD COLUMN revision BIGINT NOT NULL DEFAULT 0",
    "CREATE INDEX stock_balance_revision ON stock_balance (store, revision, item)",
    "ALTER TABLE stock_store ADD COLUMN rebuilds BIGINT NOT NULL DEFAULT 0",
    "CREATE TABLE stock_taken_delivery (store TEXT NOT NULL, id TEXT NOT NULL, document BIGINT NOT NULL, \
     PRIMARY KEY (store, id))",
    "CREATE TABLE stock_known_level (item TEXT NOT NULL PRIMARY KEY, quantity BIGINT NOT NULL, \
     pass BIGINT NOT NULL) {BY_KEY}",
    "CREATE TABLE stock_waiting_delivery (id TEXT NOT NULL PRIMARY KEY, at_ms BIGINT NOT NULL, \
     is_sent BOOLEAN NOT NULL, last_restore TEXT NOT NULL, body TEXT NOT NULL)",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &STATEMENTS).await
    }
}
