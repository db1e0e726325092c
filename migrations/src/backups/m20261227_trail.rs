//! The trail of recent actions, the copies kept for other nodes, restores, counters, and the schedule of backups.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, STATEMENTS).await
    }
}

const STATEMENTS: &[&str] = &[
    // `restore_ms` and `outcome` are set only for an action that a restore had undone.
    "CREATE TABLE trail_action (id TEXT NOT NULL PRIMARY KEY, kept_ms BIGINT NOT NULL, area TEXT NOT NULL, \
     redo_kind TEXT, redo_key TEXT, is_sealed BOOLEAN NOT NULL, restore_ms BIGINT, outcome TEXT, body TEXT NOT NULL)",
    "CREATE INDEX trail_action_unsealed ON trail_action (id) WHERE NOT is_sealed",
    "CREATE INDEX trail_action_key ON trail_action (redo_kind, redo_key, id) WHERE redo_key IS NOT NULL",
    "CREATE INDEX trail_action_outcome ON trail_action (outcome, id) WHERE outcome IS NOT NULL",
    // The owner of this node's own batches is the empty text.
    "CREATE TABLE trail_batch (owner TEXT NOT NULL, key_id TEXT NOT NULL, number BIGINT NOT NULL, \
     kept_ms BIGINT NOT NULL, body TEXT NOT NULL, PRIMARY KEY (owner, key_id, number))",
    "CREATE INDEX trail_batch_kept ON trail_batch (kept_ms)",
    "CREATE TABLE trail_head (id BIGINT NOT NULL PRIMARY KEY, key_id TEXT NOT NULL, secret {BYTES} NOT NULL, \
     pruned_to BIGINT NOT NULL)",
    "CREATE TABLE node_restore (at_ms BIGINT NOT NULL PRIMARY KEY, backup_ms BIGINT, is_complete BOOLEAN NOT NULL, \
     reviewed_by TEXT)",
    "CREATE TABLE counter (name TEXT NOT NULL PRIMARY KEY, last BIGINT NOT NULL, restores BIGINT NOT NULL)",
    "CREATE TABLE node_setting (name TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    // A node that is already in use may have backups of its own, and no room for more.
    "INSERT INTO node_setting SELECT 'backup', '{\"every_minutes\":0}' \
     WHERE EXISTS (SELECT 1 FROM user_account) OR EXISTS (SELECT 1 FROM node_identity)",
];
