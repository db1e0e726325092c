//! The customers in a till's catalogue file, with the words that find them.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();
    const UNDO: Option<&[&str]> = Some(&[
        "DROP TABLE customer_word",
        "DROP TABLE customer",
        "DELETE FROM dataset_cursor WHERE dataset = 'customers'",
    ]);

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 3] = [
    "CREATE TABLE customer (key TEXT PRIMARY KEY, version INTEGER NOT NULL, body BLOB NOT NULL)",
    "CREATE TABLE customer_word (word TEXT NOT NULL, customer TEXT NOT NULL, PRIMARY KEY (word, customer)) WITHOUT ROWID",
    "CREATE INDEX customer_word_customer ON customer_word (customer)",
];
