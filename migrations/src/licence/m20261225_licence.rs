//! The licence, and at a head office each store's share of its seats.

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
    "CREATE TABLE licence_state (name TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    "CREATE TABLE licence_store (store TEXT NOT NULL PRIMARY KEY, until_ms BIGINT, body TEXT NOT NULL)",
    "CREATE INDEX licence_store_until ON licence_store (until_ms)",
];
