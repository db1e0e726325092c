//! Orders refer to their customers. `customer_key` is the customer's key in their dataset, once that has them.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();
    const UNDO: Option<&[&str]> = Some(&[
        "DROP INDEX customer_order_customer",
        "DROP INDEX customer_order_customer_key",
        "ALTER TABLE customer_order DROP COLUMN customer",
        "ALTER TABLE customer_order DROP COLUMN customer_key",
    ]);

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 4] = [
    "ALTER TABLE customer_order ADD COLUMN customer TEXT NOT NULL DEFAULT ''",
    "ALTER TABLE customer_order ADD COLUMN customer_key TEXT",
    "CREATE INDEX customer_order_customer ON customer_order (customer)",
    "CREATE INDEX customer_order_customer_key ON customer_order (customer_key)",
];
