//! The receipts in a pack are compressed already, so PostgreSQL need not try it again.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DbBackend;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        if manager.get_database_backend() != DbBackend::Postgres {
            return Ok(());
        }
        crate::ddl::execute(manager, &["ALTER TABLE webhook_pack ALTER COLUMN events SET STORAGE EXTERNAL"]).await
    }
}
