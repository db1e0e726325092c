//! A store's copy of the head office's users who may sign in there.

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
    ["CREATE TABLE office_user (name TEXT NOT NULL PRIMARY KEY, record TEXT NOT NULL, stamp \
     TEXT NOT NULL, last_step BIGINT NOT NULL)"];
