//! A balance holds the sums of the last day on which its item was sold, and a store names its last change.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 8] = [
    "ALTER TABLE stock_balance ADD COLUMN sales_day DATE",
    "ALTER TABLE stock_balance ADD COLUMN day_quantity BIGINT NOT NULL DEFAULT 0",
    "ALTER TABLE stock_balance ADD COLUMN day_average BIGINT NOT NULL DEFAULT 0",
    "ALTER TABLE stock_balance ADD COLUMN day_fifo BIGINT NOT NULL DEFAULT 0",
    "ALTER TABLE stock_balance ADD COLUMN day_sold BIGINT NOT NULL DEFAULT 0",
    "ALTER TABLE stock_balance ADD COLUMN day_revenue BIGINT NOT NULL DEFAULT 0",
    "CREATE INDEX stock_balance_sales_day ON stock_balance (store, sales_day) WHERE sales_day IS NOT NULL",
    "ALTER TABLE stock_store ADD COLUMN change_id BIGINT NOT NULL DEFAULT 0",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}
