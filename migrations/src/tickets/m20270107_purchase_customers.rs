//! Online orders refer to their customers. The id is empty while an order waits for one.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

const STATEMENTS: &[&str] = &[
    "ALTER TABLE ticket_purchase ADD COLUMN customer TEXT",
    "CREATE INDEX ticket_purchase_customer ON ticket_purchase (customer) WHERE customer IS NOT NULL",
];

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();
    const UNDO: Option<&[&str]> =
        Some(&["DROP INDEX ticket_purchase_customer", "ALTER TABLE ticket_purchase DROP COLUMN customer"]);

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, STATEMENTS).await
    }
}
