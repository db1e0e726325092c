//! A restaurant remembers how each online order ended, so that a head office can ask again after a restore.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 1] =
    ["CREATE TABLE ended_online_order (id TEXT NOT NULL PRIMARY KEY, at_ms BIGINT NOT NULL, progress BLOB NOT NULL)"];
