//! One row with the state of the move, and its files in compressed parts.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 2] = [
    "CREATE TABLE move_state (id BIGINT NOT NULL PRIMARY KEY, revision BIGINT NOT NULL, body TEXT NOT NULL)",
    "CREATE TABLE move_file_part (file TEXT NOT NULL, number BIGINT NOT NULL, content {BYTES} NOT NULL, \
     PRIMARY KEY (file, number))",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}
