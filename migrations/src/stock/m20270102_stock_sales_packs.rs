//! A movement carries the plain sales just before it, and a balance those after its last movement. Sales that have rows
//! already keep them.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

const STATEMENTS: [&str; 2] = [
    "ALTER TABLE stock_movement ADD COLUMN earlier_sales {BYTES}",
    "ALTER TABLE stock_balance ADD COLUMN recent_sales {BYTES}",
];

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}
