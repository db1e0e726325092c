//! A till's parked receipts, marked units that it has sold, and the fiscal number and copies of each receipt.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const STEPS: [&str; 6] = [
    "ALTER TABLE receipt ADD COLUMN fiscal_device TEXT",
    "ALTER TABLE receipt ADD COLUMN fiscal_number BIGINT",
    "ALTER TABLE receipt ADD COLUMN copies BIGINT NOT NULL DEFAULT 0",
    "CREATE INDEX receipt_fiscal ON receipt (fiscal_number, fiscal_device)",
    // `taken` becomes 1 when the receipt is recalled into another.
    "CREATE TABLE put_aside (
        uid TEXT NOT NULL PRIMARY KEY,
        taken BIGINT NOT NULL,
        at_ms BIGINT NOT NULL,
        name TEXT NOT NULL,
        body {BYTES} NOT NULL
    )",
    // Units that this till sold and did not take back.
    "CREATE TABLE mark_sold (
        identity TEXT NOT NULL PRIMARY KEY,
        receipt TEXT NOT NULL
    )",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &STEPS).await
    }
}
