//! The stores' events wait for a webhook in packs, each of which belongs to a partition.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 4] = [
    "CREATE TABLE webhook_pack (id TEXT NOT NULL PRIMARY KEY, channel TEXT NOT NULL, partition_number BIGINT NOT NULL, \
     at_ms BIGINT NOT NULL, claimed_ms BIGINT NOT NULL, kind TEXT NOT NULL, event_count BIGINT NOT NULL, \
     events {BYTES} NOT NULL)",
    "CREATE INDEX webhook_pack_channel ON webhook_pack (channel, id)",
    "CREATE INDEX webhook_pack_partition ON webhook_pack (channel, partition_number, id)",
    "CREATE INDEX delivery_failed ON delivery (id) WHERE error <> ''",
];
