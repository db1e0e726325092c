//! The stores to which a user of the pages is limited.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &["ALTER TABLE user_account ADD COLUMN stores TEXT"]).await
    }
}
