//! The receipts that a store has taken from another disk, in the order in which it took them.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 1] =
    ["CREATE TABLE salvaged_receipt (number BIGINT NOT NULL PRIMARY KEY, store TEXT NOT NULL, till BIGINT NOT NULL, \
      sequence BIGINT NOT NULL)"];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}
