//! The idempotency keys of all features. Those of stock are taken over.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 3] = [
    "CREATE TABLE request_key (id TEXT NOT NULL PRIMARY KEY, fingerprint TEXT NOT NULL, claimed_ms BIGINT NOT NULL, \
     expires_ms BIGINT NOT NULL, subject BIGINT, answer TEXT)",
    "CREATE INDEX request_key_expiry ON request_key (expires_ms)",
    // They were kept for 30 days.
    "INSERT INTO request_key (id, fingerprint, claimed_ms, expires_ms, subject) \
     SELECT key, fingerprint, at_ms, at_ms + 2592000000, subject FROM stock_request",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}
