//! Voided lines, and the receipts from before this step that still have to be searched for them.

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
    "CREATE TABLE voided_line (business_day DATE NOT NULL, store TEXT NOT NULL, till BIGINT NOT NULL, \
     sequence BIGINT NOT NULL, line BIGINT NOT NULL, partial BOOLEAN NOT NULL, at_ms BIGINT NOT NULL, \
     offset_s BIGINT NOT NULL, kind TEXT NOT NULL, operator TEXT NOT NULL, approver TEXT NOT NULL, \
     code TEXT NOT NULL, name TEXT NOT NULL, quantity BIGINT NOT NULL, amount BIGINT NOT NULL, \
     PRIMARY KEY (business_day, store, till, sequence, line, partial))",
    "CREATE TABLE void_backlog (store TEXT NOT NULL, till BIGINT NOT NULL, sequence BIGINT NOT NULL, \
     PRIMARY KEY (store, till))",
    "INSERT INTO void_backlog SELECT store, till, last_sequence FROM till_state",
];
