//! The head office keeps what each restaurant offers now, its online orders and its reservations.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 8] = [
    "CREATE TABLE restaurant_storefront (store TEXT NOT NULL PRIMARY KEY, seen_ms BIGINT NOT NULL, \
     menu_version TEXT NOT NULL, state {BYTES} NOT NULL, menu {BYTES} NOT NULL)",
    "CREATE TABLE restaurant_order (id TEXT NOT NULL PRIMARY KEY, store TEXT NOT NULL, placed_ms BIGINT NOT NULL, \
     release_ms BIGINT NOT NULL, status TEXT NOT NULL, is_open BOOLEAN NOT NULL, body {BYTES} NOT NULL)",
    "CREATE INDEX restaurant_order_open ON restaurant_order (is_open, store, release_ms)",
    "CREATE INDEX restaurant_order_store ON restaurant_order (store, placed_ms, id)",
    "CREATE INDEX restaurant_order_status ON restaurant_order (status, release_ms)",
    "CREATE TABLE restaurant_reservation (id TEXT NOT NULL PRIMARY KEY, store TEXT NOT NULL, \
     start_ms BIGINT NOT NULL, body {BYTES} NOT NULL)",
    "CREATE INDEX restaurant_reservation_store ON restaurant_reservation (store, start_ms)",
    "CREATE INDEX restaurant_reservation_start ON restaurant_reservation (start_ms)",
];
