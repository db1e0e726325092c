//! From this step on a till stores bodies compressed, so programs that lack the step must not open its database.
//!
//! A key of the type `INTEGER` is SQLite's own row number. It needs no index, which every commit would have to write.

use sea_orm_migration::prelude::*;

use crate::ddl::recreate_if_empty;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const JOURNAL: &str = "CREATE TABLE journal (
    seq INTEGER NOT NULL PRIMARY KEY,
    at_ms BIGINT NOT NULL,
    kind TEXT NOT NULL,
    body BLOB NOT NULL,
    prev BLOB NOT NULL,
    hash BLOB NOT NULL
)";
const RECEIPT: &str = "CREATE TABLE receipt (
    sequence INTEGER NOT NULL PRIMARY KEY,
    uid TEXT NOT NULL UNIQUE,
    shift BIGINT NOT NULL,
    kind TEXT NOT NULL,
    at_ms BIGINT NOT NULL,
    total BIGINT NOT NULL,
    body BLOB NOT NULL,
    fiscal_device TEXT,
    fiscal_number BIGINT,
    copies BIGINT NOT NULL DEFAULT 0
)";
const RECEIPT_FISCAL: &str = "CREATE INDEX receipt_fiscal ON receipt (fiscal_number, fiscal_device)";

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        recreate_if_empty(manager, "journal", &[JOURNAL]).await?;
        recreate_if_empty(manager, "receipt", &[RECEIPT, RECEIPT_FISCAL]).await
    }
}
