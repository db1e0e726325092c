//! The receipts of the till that a business had before, and their daily sums.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 3] = [
    "CREATE TABLE past_receipt (reference TEXT NOT NULL PRIMARY KEY, business_day DATE NOT NULL, \
     customer TEXT NOT NULL, body {BYTES} NOT NULL)",
    "CREATE INDEX past_receipt_customer ON past_receipt (customer, business_day) WHERE customer <> ''",
    "CREATE TABLE past_sum (summed_by TEXT NOT NULL, business_day DATE NOT NULL, store TEXT NOT NULL, \
     key TEXT NOT NULL, name TEXT NOT NULL, counted BIGINT NOT NULL, sales BIGINT NOT NULL, returns BIGINT NOT NULL, \
     vat BIGINT NOT NULL, sale_receipts BIGINT NOT NULL, goods_discounts BIGINT NOT NULL, \
     goods_returns BIGINT NOT NULL, PRIMARY KEY (summed_by, business_day, store, key)) {BY_KEY}",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}
