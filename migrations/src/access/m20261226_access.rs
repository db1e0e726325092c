//! Rights and second factors of users, tokens of machines, and the log of changes.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 6] = [
    "ALTER TABLE user_account ADD COLUMN rights TEXT",
    "CREATE TABLE second_factor (name TEXT NOT NULL PRIMARY KEY, secret {BYTES} NOT NULL, last_step BIGINT NOT NULL)",
    "CREATE TABLE api_token (name TEXT NOT NULL PRIMARY KEY, hash {BYTES} NOT NULL UNIQUE, role TEXT NOT NULL, stores \
     TEXT NOT NULL, rights TEXT NOT NULL, issued_by TEXT NOT NULL, expires_ms BIGINT NOT NULL)",
    "CREATE TABLE change_log (id TEXT NOT NULL PRIMARY KEY, at_ms BIGINT NOT NULL, who TEXT NOT NULL, area TEXT NOT \
     NULL, subject TEXT NOT NULL, name TEXT NOT NULL, store TEXT NOT NULL, action TEXT NOT NULL, fields TEXT NOT \
     NULL)",
    "CREATE INDEX change_log_subject ON change_log (subject, id)",
    "CREATE INDEX change_log_area ON change_log (area, id)",
];
