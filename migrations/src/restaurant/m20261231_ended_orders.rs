//! A restaurant remembers how each online order ended, so that a head office can ask again after a restore.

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
    ["CREATE TABLE ended_online_order (id TEXT NOT NULL PRIMARY KEY, at_ms BIGINT NOT NULL, progress BLOB NOT NULL)"];
