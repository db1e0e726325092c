//! Recreates the index of customer totals that are due for a tier check, which partitioning had dropped.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let due = "CREATE INDEX IF NOT EXISTS sales_customer_due ON sales_customer (number) WHERE is_due";
        manager.get_connection().execute_unprepared(due).await?;
        Ok(())
    }
}
