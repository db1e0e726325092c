//! Promotions and price documents with their history, the counters of coupons and limits, and what promotions sold.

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
    "CREATE TABLE pricing_record (kind TEXT NOT NULL, id BIGINT NOT NULL, name TEXT NOT NULL, state TEXT NOT NULL, \
     from_at TEXT NOT NULL, until_at TEXT NOT NULL, body TEXT NOT NULL, PRIMARY KEY (kind, id))",
    "CREATE TABLE pricing_change (kind TEXT NOT NULL, id BIGINT NOT NULL, number BIGINT NOT NULL, at TEXT NOT NULL, \
     who TEXT NOT NULL, action TEXT NOT NULL, changes TEXT NOT NULL, PRIMARY KEY (kind, id, number))",
    "CREATE TABLE promotion_counter (key TEXT NOT NULL PRIMARY KEY, used BIGINT NOT NULL)",
    "CREATE TABLE promotion_use (receipt TEXT NOT NULL, key TEXT NOT NULL, place TEXT NOT NULL, \
     PRIMARY KEY (receipt, key))",
    "CREATE INDEX promotion_use_key ON promotion_use (key)",
    "CREATE TABLE sales_promotion (promotion BIGINT NOT NULL, business_day DATE NOT NULL, store TEXT NOT NULL, \
     receipts BIGINT NOT NULL, sales BIGINT NOT NULL, given BIGINT NOT NULL, \
     PRIMARY KEY (promotion, business_day, store))",
];
