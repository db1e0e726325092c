//! Recovery codes, lasting ids and pauses of webhooks, stock times for receipts of a wrong clock, and one kind of
//! apostrophe in the search for stock.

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
    "CREATE TABLE recovery_code (name TEXT NOT NULL, hash TEXT NOT NULL, PRIMARY KEY (name, hash))",
    "ALTER TABLE delivery ADD COLUMN event_id TEXT",
    "CREATE INDEX delivery_given_up ON delivery (channel) WHERE due_ms IS NULL AND error <> ''",
    "CREATE TABLE delivery_pause (channel TEXT NOT NULL PRIMARY KEY, address_hash TEXT NOT NULL, until_ms BIGINT)",
    "CREATE TABLE stock_redated (store TEXT NOT NULL, till BIGINT NOT NULL, sequence BIGINT NOT NULL, \
     at_ms BIGINT NOT NULL, PRIMARY KEY (store, till, sequence))",
    "UPDATE stock_item SET search = \
     REPLACE(REPLACE(REPLACE(REPLACE(search, '’', ''''), '‘', ''''), 'ʼ', ''''), '`', '''')",
    "UPDATE stock_barcode SET barcode = \
     REPLACE(REPLACE(REPLACE(REPLACE(barcode, '’', ''''), '‘', ''''), 'ʼ', ''''), '`', '''') \
     WHERE barcode LIKE 'name\n%'",
];
