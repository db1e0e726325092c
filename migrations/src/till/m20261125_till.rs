//! Tables of a till: the append-only journal, its current state, finished receipts and returned lines.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const TABLES: [&str; 4] = [
    "CREATE TABLE journal (
        seq BIGINT NOT NULL PRIMARY KEY,
        at_ms BIGINT NOT NULL,
        kind TEXT NOT NULL,
        body {BYTES} NOT NULL,
        prev {BYTES} NOT NULL,
        hash {BYTES} NOT NULL
    )",
    // One row, written whole with every commit: the head of the journal, the shift, the next number.
    "CREATE TABLE till_state (
        id BIGINT NOT NULL PRIMARY KEY,
        body {BYTES} NOT NULL
    )",
    "CREATE TABLE receipt (
        sequence BIGINT NOT NULL PRIMARY KEY,
        uid TEXT NOT NULL UNIQUE,
        shift BIGINT NOT NULL,
        kind TEXT NOT NULL,
        at_ms BIGINT NOT NULL,
        total BIGINT NOT NULL,
        body {BYTES} NOT NULL
    )",
    "CREATE TABLE returned (
        of_uid TEXT NOT NULL,
        line BIGINT NOT NULL,
        by_uid TEXT NOT NULL,
        quantity BIGINT NOT NULL,
        PRIMARY KEY (of_uid, line, by_uid)
    )",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &TABLES).await
    }
}
