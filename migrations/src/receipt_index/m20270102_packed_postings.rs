//! Segments keep their postings in another form, so the index reads all its days again.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

const START_OVER: &str = "UPDATE receipt_index_day SET version = version + 1, unread_before_ms = 9223372036854775807";

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &[START_OVER]).await
    }
}
