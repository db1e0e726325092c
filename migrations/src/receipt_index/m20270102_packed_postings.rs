//! Segments keep their postings in another form, so the index reads all its days again.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const START_OVER: &str = "UPDATE receipt_index_day SET version = version + 1, unread_before_ms = 9223372036854775807";

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &[START_OVER]).await
    }
}
