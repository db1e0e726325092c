//! The customers whom a till has added, until the head office has them.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();
    /// A till that goes back keeps them for its next upgrade.
    const UNDO: Option<&[&str]> = Some(&[]);

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 1] = ["CREATE TABLE IF NOT EXISTS new_customer (id TEXT PRIMARY KEY, body BLOB NOT NULL)"];
