//! The sales by which goods with serial numbers left.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 1] = ["CREATE TABLE sold_serial (serial TEXT NOT NULL, receipt TEXT NOT NULL, \
     at_ms BIGINT NOT NULL, PRIMARY KEY (serial, receipt))"];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &STATEMENTS).await
    }
}
