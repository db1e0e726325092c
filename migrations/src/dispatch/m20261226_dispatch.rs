//! Mail, webhooks and files on their way out, and saved reports.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 3] = [
    "CREATE TABLE delivery (id TEXT NOT NULL PRIMARY KEY, at_ms BIGINT NOT NULL, channel TEXT NOT NULL, target TEXT \
     NOT NULL, subject TEXT NOT NULL, body {BYTES} NOT NULL, tries BIGINT NOT NULL, due_ms BIGINT, error TEXT NOT \
     NULL)",
    "CREATE INDEX delivery_due ON delivery (channel, due_ms) WHERE due_ms IS NOT NULL",
    "CREATE TABLE saved_report (id TEXT NOT NULL PRIMARY KEY, owner TEXT NOT NULL, body TEXT NOT NULL, due_ms BIGINT, \
     error TEXT NOT NULL)",
];
