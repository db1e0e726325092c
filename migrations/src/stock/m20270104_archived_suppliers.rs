//! A supplier can be archived.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &["ALTER TABLE stock_supplier ADD COLUMN archived BIGINT NOT NULL DEFAULT 0"])
            .await
    }
}
