//! Releases in chunks, their rollouts, and the reports of machines.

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
    "CREATE TABLE release_file (id TEXT NOT NULL PRIMARY KEY, version TEXT NOT NULL, platform TEXT NOT NULL, \
     header TEXT NOT NULL, uploaded_ms BIGINT NOT NULL, is_complete BOOLEAN NOT NULL)",
    "CREATE UNIQUE INDEX release_file_version ON release_file (version, platform) WHERE is_complete",
    "CREATE TABLE release_chunk (file TEXT NOT NULL, number BIGINT NOT NULL, bytes {BYTES} NOT NULL, \
     PRIMARY KEY (file, number))",
    "CREATE TABLE release_rollout (number BIGINT NOT NULL PRIMARY KEY, revision BIGINT NOT NULL, body TEXT NOT NULL)",
    "CREATE TABLE machine_upgrade (node TEXT NOT NULL PRIMARY KEY, store TEXT NOT NULL, changed_ms BIGINT NOT NULL, \
     body TEXT NOT NULL)",
    "CREATE INDEX machine_upgrade_store ON machine_upgrade (store)",
];
