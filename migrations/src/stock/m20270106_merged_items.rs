//! The index of items knows which item stands for a code that was given up.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

const STATEMENTS: &[&str] = &[
    "ALTER TABLE stock_item ADD COLUMN successor TEXT",
    "CREATE INDEX stock_item_successor ON stock_item (successor) WHERE successor IS NOT NULL",
];

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, STATEMENTS).await
    }
}
