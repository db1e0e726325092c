//! A movement carries the plain sales just before it, and a balance those after its last movement. Sales that have rows
//! already keep them.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 2] = [
    "ALTER TABLE stock_movement ADD COLUMN earlier_sales {BYTES}",
    "ALTER TABLE stock_balance ADD COLUMN recent_sales {BYTES}",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}
