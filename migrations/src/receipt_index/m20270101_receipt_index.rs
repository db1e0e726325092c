//! The index of receipts. Days from before this step are marked as unread, and are indexed in the background.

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
    "CREATE TABLE receipt_digest (business_day DATE NOT NULL, id {BYTES} NOT NULL, receipts BIGINT NOT NULL, closed \
     BIGINT NOT NULL, bytes BIGINT NOT NULL, body {BYTES} NOT NULL, PRIMARY KEY (business_day, id))",
    "CREATE TABLE receipt_segment (business_day DATE NOT NULL, segment BIGINT NOT NULL, receipts BIGINT NOT NULL, \
     closed BIGINT NOT NULL, bytes BIGINT NOT NULL, newest_ms BIGINT NOT NULL, oldest_ms BIGINT NOT NULL, PRIMARY KEY \
     (business_day, segment)) {BY_KEY}",
    "CREATE TABLE receipt_segment_part (business_day DATE NOT NULL, segment BIGINT NOT NULL, part BIGINT NOT NULL, \
     body {BYTES} NOT NULL, PRIMARY KEY (business_day, segment, part))",
    "CREATE TABLE receipt_index_day (business_day DATE NOT NULL PRIMARY KEY, version BIGINT NOT NULL DEFAULT 0, \
     unread_before_ms BIGINT, damaged BIGINT NOT NULL DEFAULT 0, audited BIGINT) {BY_KEY}",
    "CREATE INDEX receipt_index_unread ON receipt_index_day (business_day) WHERE unread_before_ms IS NOT NULL",
    // It jumps from day to day, since DISTINCT would read an entry for every receipt.
    "WITH RECURSIVE days (business_day) AS (SELECT MIN(business_day) FROM receipt UNION ALL SELECT (SELECT \
     MIN(r.business_day) FROM receipt r WHERE r.business_day > days.business_day) FROM days WHERE business_day IS NOT \
     NULL) INSERT INTO receipt_index_day (business_day, unread_before_ms) SELECT business_day, 9223372036854775807 \
     FROM days WHERE business_day IS NOT NULL",
];
