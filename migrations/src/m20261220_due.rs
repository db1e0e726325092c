//! The index by which tiers find the few sums that are due: partitioning a database had dropped it.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let due = "CREATE INDEX IF NOT EXISTS sales_customer_due ON sales_customer (number) WHERE is_due";
        manager.get_connection().execute_unprepared(due).await?;
        Ok(())
    }
}
