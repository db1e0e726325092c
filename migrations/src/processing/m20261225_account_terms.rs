//! Account books now hold gift card rules and expiry dates, in rows that earlier versions refuse to load.
//!
//! The tables stay the same. This step makes the upgrade keep a copy of the book, which an operator needs to go back.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
