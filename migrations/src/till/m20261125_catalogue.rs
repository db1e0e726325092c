//! Tables of a till's catalogue file. SQLite only, in its own dialect: a table that is its own index (`WITHOUT ROWID`)
//! and a word index (`fts5`) make a million rows load in the order in which they come. The rules are in `actors/till`.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const TABLES: [&str; 7] = [
    // `id` is the till's own number of an item; `body` is its row of the dataset as it came.
    "CREATE TABLE item (id INTEGER PRIMARY KEY, version INTEGER NOT NULL, body BLOB NOT NULL)",
    // What identifies an item: 0 a barcode, 1 its code, 2 the number that scales use. New rows collect in the small
    // table and are merged into the large one in bulk, because each single insert would rewrite a page.
    "CREATE TABLE pos_identity (value TEXT NOT NULL, kind INTEGER NOT NULL, item INTEGER NOT NULL,
        PRIMARY KEY (value, kind, item)) WITHOUT ROWID",
    "CREATE TABLE pos_identity_recent (value TEXT NOT NULL, kind INTEGER NOT NULL, item INTEGER NOT NULL,
        PRIMARY KEY (value, kind, item)) WITHOUT ROWID",
    "CREATE VIRTUAL TABLE item_words USING fts5(name, content='', contentless_delete=1, detail=none,
        tokenize='unicode61 remove_diacritics 0')",
    "CREATE TABLE barcode_rule (key TEXT PRIMARY KEY, body BLOB NOT NULL) WITHOUT ROWID",
    "CREATE TABLE operator (number TEXT PRIMARY KEY, body BLOB NOT NULL) WITHOUT ROWID",
    "CREATE TABLE dataset_cursor (dataset TEXT PRIMARY KEY, version INTEGER NOT NULL) WITHOUT ROWID",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &TABLES).await
    }
}
