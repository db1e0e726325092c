//! Files that wait for their preview to be accepted, and what is needed to undo those that were applied.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let tables = [
            "CREATE TABLE import_run (id TEXT NOT NULL PRIMARY KEY, subject TEXT NOT NULL, target TEXT NOT NULL, \
             who TEXT NOT NULL, name TEXT NOT NULL, state TEXT NOT NULL, at_ms BIGINT NOT NULL, \
             options TEXT NOT NULL, outcome TEXT NOT NULL, content {BYTES} NOT NULL)",
            "CREATE INDEX import_run_target ON import_run (subject, target, id)",
        ];
        execute(manager, &tables).await
    }
}
