//! What lets several processes post receipts at once, with fewer writes for each line.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DbBackend;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 6] = [
    "DROP INDEX stock_balance_revision",
    // Without this column, a process of an earlier version that is still running cannot post under its own lock.
    "ALTER TABLE stock_balance DROP COLUMN revision",
    "ALTER TABLE stock_store ADD COLUMN revision BIGINT NOT NULL DEFAULT 0",
    // Revisions are counted anew, so the stores' copies start over.
    "UPDATE stock_store SET rebuilds = rebuilds + 1",
    "CREATE TABLE stock_revision (store TEXT NOT NULL, slot BIGINT NOT NULL, revision BIGINT NOT NULL, \
     items TEXT NOT NULL, PRIMARY KEY (store, slot)) {BY_KEY}",
    "CREATE TABLE stock_pending_cost (id TEXT NOT NULL PRIMARY KEY, document BIGINT, sale TEXT, \
     is_new_return BOOLEAN NOT NULL)",
];

/// An update that finds room on the page of its row writes to no index.
const ROOM_FOR_UPDATES: [&str; 5] = [
    "ALTER TABLE stock_balance SET (fillfactor = 80)",
    "ALTER TABLE stock_day SET (fillfactor = 90)",
    "ALTER TABLE stock_revision SET (fillfactor = 80)",
    "ALTER TABLE stock_cursor SET (fillfactor = 45)",
    "ALTER TABLE stock_store SET (fillfactor = 45)",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &STATEMENTS).await?;
        if manager.get_database_backend() == DbBackend::Postgres {
            execute(manager, &ROOM_FOR_UPDATES).await?;
        }
        Ok(())
    }
}
