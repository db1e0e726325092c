//! The revocations of tills that a store's server has carried out for the head office.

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
    ["CREATE TABLE node_revocation (name TEXT NOT NULL PRIMARY KEY, ordered_ms BIGINT NOT NULL)"];
