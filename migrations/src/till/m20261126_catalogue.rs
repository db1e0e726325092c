//! Settings of the till in its catalogue file.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let table = "CREATE TABLE till_setting (key TEXT PRIMARY KEY, body BLOB NOT NULL) WITHOUT ROWID";
        manager.get_connection().execute_unprepared(table).await?;
        Ok(())
    }
}
