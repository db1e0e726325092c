//! The head office's copy of the entries of all restaurants, and how far each has handed them in.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 3] = [
    "CREATE TABLE restaurant_entry (store TEXT NOT NULL, id TEXT NOT NULL, business_day DATE NOT NULL, \
     hour BIGINT NOT NULL, time TEXT NOT NULL, at_ms BIGINT NOT NULL, till BIGINT NOT NULL, \
     is_incident BOOLEAN NOT NULL, kind TEXT NOT NULL, order_id TEXT NOT NULL, waiter TEXT NOT NULL, \
     table_waiter TEXT NOT NULL, place TEXT NOT NULL, guests BIGINT NOT NULL, code TEXT NOT NULL, \
     name TEXT NOT NULL, dish TEXT NOT NULL, quantity BIGINT NOT NULL, amount BIGINT NOT NULL, \
     reason TEXT NOT NULL, goods TEXT NOT NULL, is_redone BOOLEAN NOT NULL, PRIMARY KEY (store, id))",
    "CREATE INDEX restaurant_entry_day ON restaurant_entry (business_day, store)",
    "CREATE TABLE restaurant_cursor (store TEXT NOT NULL PRIMARY KEY, position BIGINT NOT NULL, mark BIGINT NOT NULL)",
];
