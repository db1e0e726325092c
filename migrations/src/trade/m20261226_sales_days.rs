//! Sums by store and by cashier, and the whole chain's sums of days that are over. `unsplit` marks the days from
//! before this step, whose sums by cashier still have to be made from their receipts.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 6] = [
    "CREATE TABLE sales_store (business_day DATE NOT NULL, store TEXT NOT NULL, receipts BIGINT NOT NULL, sales \
     BIGINT NOT NULL, returns BIGINT NOT NULL, vat BIGINT NOT NULL, unsplit BIGINT NOT NULL DEFAULT 0, PRIMARY KEY \
     (business_day, store)) {BY_KEY}",
    "INSERT INTO sales_store SELECT business_day, store, SUM(receipts), SUM(sales), SUM(returns), SUM(vat), 1 FROM \
     sales_hour GROUP BY business_day, store",
    "CREATE INDEX sales_store_unsplit ON sales_store (business_day) WHERE unsplit = 1",
    "CREATE TABLE sales_cashier (business_day DATE NOT NULL, store TEXT NOT NULL, operator TEXT NOT NULL, receipts \
     BIGINT NOT NULL, sales BIGINT NOT NULL, returns BIGINT NOT NULL, vat BIGINT NOT NULL, discounts BIGINT NOT NULL, \
     without_receipt BIGINT NOT NULL, PRIMARY KEY (business_day, store, operator)) {BY_KEY}",
    "CREATE TABLE sales_chain (summed_by TEXT NOT NULL, business_day DATE NOT NULL, key TEXT NOT NULL, name TEXT NOT \
     NULL, counted BIGINT NOT NULL, sales BIGINT NOT NULL, returns BIGINT NOT NULL, vat BIGINT NOT NULL, PRIMARY KEY \
     (summed_by, business_day, key)) {BY_KEY}",
    "CREATE TABLE sales_chain_day (business_day DATE NOT NULL PRIMARY KEY, receipts BIGINT NOT NULL)",
];
