//! Account books now hold gift card rules and expiry dates, in rows that earlier versions refuse to load.
//!
//! The tables stay the same. This step makes the upgrade keep a copy of the book, which an operator needs to go back.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(_: &SchemaManager<'_>) -> Result<(), DbErr> {
        Ok(())
    }
}
