//! Promotions and price documents in a till's catalogue file.

use sea_orm_migration::prelude::*;

#[derive(Debug, DeriveMigrationName)]
pub(crate) struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 2] = [
    "CREATE TABLE promotion (key TEXT PRIMARY KEY, version INTEGER NOT NULL, body BLOB NOT NULL)",
    "CREATE TABLE item_price (key TEXT PRIMARY KEY, version INTEGER NOT NULL, body BLOB NOT NULL)",
];
