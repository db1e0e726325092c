//! What documents other than receipts have added to the books. `day` is later than `own_day` if that was closed.
//! `book_month` has their sums, under the first day of each month.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 4] = [
    "CREATE TABLE book_move (source TEXT NOT NULL, own_day DATE NOT NULL, day DATE NOT NULL, store TEXT NOT NULL, \
     kind TEXT NOT NULL, debit TEXT NOT NULL, credit TEXT NOT NULL, name TEXT NOT NULL, rate BIGINT NOT NULL, \
     amount BIGINT NOT NULL, base BIGINT NOT NULL, PRIMARY KEY (source, own_day, day, store, kind, debit, credit, \
     name, rate)) {BY_KEY}",
    // It has all that sums need, because the rows of a day lie far apart.
    "CREATE INDEX book_move_day ON book_move (day, store, kind, debit, credit, name, rate, amount, base)",
    "CREATE INDEX book_move_late ON book_move (day) WHERE own_day <> day",
    "CREATE TABLE book_month (day DATE NOT NULL, store TEXT NOT NULL, kind TEXT NOT NULL, debit TEXT NOT NULL, credit \
     TEXT NOT NULL, name TEXT NOT NULL, rate BIGINT NOT NULL, amount BIGINT NOT NULL, base BIGINT NOT NULL, \
     PRIMARY KEY (day, store, kind, debit, credit, name, rate)) {BY_KEY}",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &STATEMENTS).await
    }
}
