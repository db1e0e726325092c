//! Tables of a print server: its routes, and a job for each kitchen ticket.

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
    "CREATE TABLE routing (id BIGINT NOT NULL PRIMARY KEY, body {BYTES} NOT NULL)",
    "CREATE TABLE job (position INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, is_open BOOLEAN NOT NULL, \
     at_ms BIGINT NOT NULL, body {BYTES} NOT NULL)",
    "CREATE INDEX job_open ON job (is_open, at_ms)",
];
