//! The head office keeps each venue's online shop: its purchases, waiting lists and copy of the venue, and the posters.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 13] = [
    "CREATE TABLE ticket_shop (store TEXT NOT NULL PRIMARY KEY, body {BYTES} NOT NULL)",
    "CREATE TABLE ticket_mirror (store TEXT NOT NULL, name TEXT NOT NULL, version BIGINT NOT NULL, \
     body {BYTES} NOT NULL, PRIMARY KEY (store, name))",
    "CREATE INDEX ticket_mirror_version ON ticket_mirror (store, version)",
    "CREATE TABLE ticket_purchase (id TEXT NOT NULL PRIMARY KEY, store TEXT NOT NULL, number BIGINT NOT NULL, \
     placed_ms BIGINT NOT NULL, session BIGINT NOT NULL, search TEXT NOT NULL, status TEXT NOT NULL, \
     ends_ms BIGINT NOT NULL, payment TEXT, trouble TEXT, venue_turn BIGINT, due_ms BIGINT, body {BYTES} NOT NULL)",
    "CREATE INDEX ticket_purchase_store ON ticket_purchase (store, number)",
    "CREATE INDEX ticket_purchase_placed ON ticket_purchase (placed_ms)",
    "CREATE INDEX ticket_purchase_payment ON ticket_purchase (payment) WHERE payment IS NOT NULL",
    "CREATE INDEX ticket_purchase_trouble ON ticket_purchase (trouble) WHERE trouble IS NOT NULL",
    "CREATE INDEX ticket_purchase_venue ON ticket_purchase (store, venue_turn) WHERE venue_turn IS NOT NULL",
    "CREATE INDEX ticket_purchase_due ON ticket_purchase (due_ms) WHERE due_ms IS NOT NULL",
    "CREATE TABLE ticket_waiting (id TEXT NOT NULL PRIMARY KEY, store TEXT NOT NULL, session BIGINT NOT NULL, \
     email TEXT NOT NULL, joined_ms BIGINT NOT NULL, status TEXT NOT NULL, body {BYTES} NOT NULL)",
    "CREATE INDEX ticket_waiting_line ON ticket_waiting (status, store, session, joined_ms)",
    "CREATE TABLE ticket_poster (name TEXT NOT NULL PRIMARY KEY, version BIGINT NOT NULL, description TEXT NOT NULL, \
     content_type TEXT NOT NULL, picture {BYTES} NOT NULL)",
];
