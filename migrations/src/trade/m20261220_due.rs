//! Recreates the index of customer totals that are due for a tier check, which partitioning had dropped.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let due = "CREATE INDEX IF NOT EXISTS sales_customer_due ON sales_customer (number) WHERE is_due";
        manager.get_connection().execute_unprepared(due).await?;
        Ok(())
    }
}
