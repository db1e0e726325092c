//! The log of changes keeps the entries of a very large import in packs.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 1] =
    ["CREATE TABLE change_pack (id TEXT NOT NULL PRIMARY KEY, at_ms BIGINT NOT NULL, who TEXT NOT NULL, \
     area TEXT NOT NULL, subjects {BYTES} NOT NULL, entries {BYTES} NOT NULL)"];
