//! Indexes by which people find receipts, and what happened during one.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let indexes = [
            "CREATE INDEX receipt_day ON receipt (business_day, store, at_ms)",
            "CREATE INDEX receipt_moment ON receipt (business_day, at_ms, store)",
            "CREATE INDEX audit_receipt ON audit (receipt) WHERE receipt IS NOT NULL",
        ];
        crate::ddl::execute(manager, &indexes).await
    }
}
