//! The pictures of items in a till's catalogue file, for its touch screens.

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
    ["CREATE TABLE item_picture (key TEXT PRIMARY KEY, version INTEGER NOT NULL, body BLOB NOT NULL)"];
