//! The head office's copy of the entries and sessions of all venues, and how far each has handed them in.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

/// No key begins with the store, or SQLite would read all years of a store for a report on one week.
const STATEMENTS: [&str; 7] = [
    "CREATE TABLE ticket_entry (store TEXT NOT NULL, id TEXT NOT NULL, kind TEXT NOT NULL, \
     business_day DATE NOT NULL, session BIGINT NOT NULL, tariff TEXT NOT NULL, count BIGINT NOT NULL, \
     amount BIGINT NOT NULL, tax BIGINT NOT NULL, PRIMARY KEY (id, store))",
    "CREATE INDEX ticket_entry_day ON ticket_entry (business_day, store)",
    "CREATE INDEX ticket_entry_session ON ticket_entry (session, store)",
    "CREATE TABLE ticket_session (store TEXT NOT NULL, id BIGINT NOT NULL, business_day DATE NOT NULL, \
     starts TEXT NOT NULL, title TEXT NOT NULL, hall TEXT NOT NULL, capacity BIGINT NOT NULL, state TEXT NOT NULL, \
     is_moved BOOLEAN NOT NULL, distributor TEXT NOT NULL, share BIGINT, PRIMARY KEY (id, store))",
    "CREATE INDEX ticket_session_day ON ticket_session (business_day, store)",
    "CREATE TABLE ticket_entry_cursor (store TEXT NOT NULL PRIMARY KEY, position BIGINT NOT NULL, mark BIGINT NOT NULL)",
    "CREATE TABLE ticket_session_cursor (store TEXT NOT NULL PRIMARY KEY, position BIGINT NOT NULL, \
     mark BIGINT NOT NULL)",
];
