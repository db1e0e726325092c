//! From this step on a server stores receipts compressed, so programs that lack the step must not open its database.
//!
//! The sums by item are as large as the compressed receipts. In the order of their key they need no index beside them.

use sea_orm_migration::prelude::*;

use crate::ddl::recreate_if_empty;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const SALES_ITEM: &str = "CREATE TABLE sales_item (
    business_day date_text NOT NULL,
    store TEXT NOT NULL,
    code TEXT NOT NULL,
    name TEXT NOT NULL,
    lines BIGINT NOT NULL,
    quantity BIGINT NOT NULL,
    sales BIGINT NOT NULL,
    returns BIGINT NOT NULL,
    vat BIGINT NOT NULL,
    PRIMARY KEY (business_day, store, code)
) WITHOUT ROWID";

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        recreate_if_empty(manager, "sales_item", &[SALES_ITEM]).await
    }
}
