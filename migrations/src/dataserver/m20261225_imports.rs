//! What imports keep: the changes of the last one, to undo it, and the column mappings that people chose.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let tables = [
            "CREATE TABLE import_block (dataset TEXT NOT NULL, import_id TEXT NOT NULL, number BIGINT NOT NULL, \
             file TEXT NOT NULL, edits {BYTES} NOT NULL, PRIMARY KEY (dataset, import_id, number))",
            "CREATE TABLE import_mapping (dataset TEXT NOT NULL, header_hash TEXT NOT NULL, import_id TEXT NOT NULL, \
             mapping {BYTES} NOT NULL, PRIMARY KEY (dataset, header_hash))",
        ];
        execute(manager, &tables).await
    }
}
