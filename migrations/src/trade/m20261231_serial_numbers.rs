//! The sales by which goods with serial numbers left.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

const STATEMENTS: [&str; 1] = ["CREATE TABLE sold_serial (serial TEXT NOT NULL, receipt TEXT NOT NULL, \
     at_ms BIGINT NOT NULL, PRIMARY KEY (serial, receipt))"];

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        execute(manager, &STATEMENTS).await
    }
}
