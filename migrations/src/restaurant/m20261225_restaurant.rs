//! Tables of a restaurant server. A till keeps its copy of the orders in the same schema.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 7] = [
    // What is live: open orders, tickets to hand on, the menu. All of it is read at a start.
    "CREATE TABLE record (position INTEGER PRIMARY KEY, kind TEXT NOT NULL, id TEXT NOT NULL, body {BYTES} NOT NULL, \
     UNIQUE (kind, id))",
    "CREATE TABLE command (id TEXT NOT NULL PRIMARY KEY, sequence BIGINT UNIQUE, at_ms BIGINT NOT NULL, \
     outcome {BYTES} NOT NULL)",
    "CREATE INDEX command_at ON command (at_ms)",
    "CREATE TABLE sale (day TEXT NOT NULL, hour BIGINT NOT NULL, order_id TEXT NOT NULL, waiter TEXT NOT NULL, \
     place TEXT NOT NULL, guests BIGINT NOT NULL, kind TEXT NOT NULL, code TEXT NOT NULL, name TEXT NOT NULL, \
     quantity BIGINT NOT NULL, amount BIGINT NOT NULL)",
    "CREATE INDEX sale_day ON sale (day)",
    "CREATE TABLE incident (day TEXT NOT NULL, time TEXT NOT NULL, kind TEXT NOT NULL, waiter TEXT NOT NULL, \
     place TEXT NOT NULL, name TEXT NOT NULL, count BIGINT NOT NULL, amount BIGINT NOT NULL, reason TEXT NOT NULL)",
    "CREATE INDEX incident_day ON incident (day, time)",
];
