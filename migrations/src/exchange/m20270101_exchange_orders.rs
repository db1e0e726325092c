//! Orders to the owners of partitions to cut batches for a partner.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 1] =
    ["CREATE TABLE exchange_order (partner TEXT NOT NULL, partition_number BIGINT NOT NULL, \
     round TEXT NOT NULL, terms TEXT NOT NULL, error TEXT, PRIMARY KEY (partner, partition_number))"];
