//! An entry says whether the online shop or an agent has sold its ticket, at the venue and at the head office.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &["ALTER TABLE ticket_entry ADD COLUMN channel TEXT NOT NULL DEFAULT ''"]).await
    }
}
