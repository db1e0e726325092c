//! How many of our units one unit of a supplier's article holds, in thousandths.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &["ALTER TABLE stock_article ADD COLUMN buying_unit BIGINT"]).await
    }
}
