//! Adds row versions and a layout number to a till's catalogue file, so that it can be compared with the store's.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const CHANGES: [&str; 4] = [
    // Existing rows have none, and get theirs when they are compared.
    "ALTER TABLE barcode_rule ADD COLUMN version INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE operator ADD COLUMN version INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE till_setting ADD COLUMN version INTEGER NOT NULL DEFAULT 0",
    "ALTER TABLE dataset_cursor ADD COLUMN layout INTEGER NOT NULL DEFAULT 1",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &CHANGES).await
    }
}
