//! The licence, and at a head office each store's share of its seats.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 3] = [
    "CREATE TABLE licence_state (name TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    "CREATE TABLE licence_store (store TEXT NOT NULL PRIMARY KEY, until_ms BIGINT, body TEXT NOT NULL)",
    "CREATE INDEX licence_store_until ON licence_store (until_ms)",
];
