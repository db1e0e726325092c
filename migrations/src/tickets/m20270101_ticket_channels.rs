//! An entry says whether the online shop or an agent has sold its ticket, at the venue and at the head office.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &["ALTER TABLE ticket_entry ADD COLUMN channel TEXT NOT NULL DEFAULT ''"]).await
    }
}
