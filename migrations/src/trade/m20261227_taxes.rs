//! Sums by the name and rate of a tax, net of returns. Earlier receipts had one unnamed rate on each line, so their
//! rows follow from the sums by rate.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 2] = [
    "CREATE TABLE sales_tax (business_day DATE NOT NULL, store TEXT NOT NULL, name TEXT NOT NULL, rate BIGINT NOT \
     NULL, receipts BIGINT NOT NULL, base BIGINT NOT NULL, exempt BIGINT NOT NULL, tax BIGINT NOT NULL, PRIMARY KEY \
     (business_day, store, name, rate)) {BY_KEY}",
    "INSERT INTO sales_tax SELECT business_day, store, '', rate, receipts, sales - returns - vat, 0, vat FROM sales_vat",
];
