//! Tables of a print server: its routes, and a job for each kitchen ticket.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 3] = [
    "CREATE TABLE routing (id BIGINT NOT NULL PRIMARY KEY, body {BYTES} NOT NULL)",
    "CREATE TABLE job (position INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, is_open BOOLEAN NOT NULL, \
     at_ms BIGINT NOT NULL, body {BYTES} NOT NULL)",
    "CREATE INDEX job_open ON job (is_open, at_ms)",
];
