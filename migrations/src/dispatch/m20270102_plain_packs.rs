//! The receipts in a pack are compressed already, so PostgreSQL need not try it again.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DbBackend;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        if manager.get_database_backend() != DbBackend::Postgres {
            return Ok(());
        }
        crate::ddl::execute(manager, &["ALTER TABLE webhook_pack ALTER COLUMN events SET STORAGE EXTERNAL"]).await
    }
}
