//! A store's copy of the head office's users who may sign in there.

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
    ["CREATE TABLE office_user (name TEXT NOT NULL PRIMARY KEY, record TEXT NOT NULL, stamp \
     TEXT NOT NULL, last_step BIGINT NOT NULL)"];
