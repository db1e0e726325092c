//! Running numbers of the transactions that partners get. Partners that exist already keep the numbers that they know.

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
    "ALTER TABLE exchange_partner ADD COLUMN numbers_by_document BOOLEAN NOT NULL DEFAULT FALSE",
    "UPDATE exchange_partner SET numbers_by_document = TRUE",
    "CREATE TABLE exchange_number (partner TEXT NOT NULL, document TEXT NOT NULL, first_number BIGINT NOT NULL, \
     PRIMARY KEY (partner, document))",
];
