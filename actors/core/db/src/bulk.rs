//! Bulk inserts. SQLite gets a VALUES list. PostgreSQL gets one array per column, so its statement hardly depends on
//! the number of rows and stays planned.

pub(crate) mod arrays;
mod columns;
mod row_buffer;
mod value_lists;

use std::fmt::Write as _;

use sea_orm::{ConnectionTrait, DatabaseTransaction, DbBackend, DbErr, Value};

use crate::RawSql;
use crate::writes::Writes;
use arrays::BoundRows;
use columns::ColumnarRows;
pub use row_buffer::RowBuffer;

/// SQLite's limit on bound values per statement (PostgreSQL allows 65,535).
pub const VARIABLES_MAX: usize = 32_766;
const STATEMENT_ROWS_MAX: usize = 500;

/// Describes an insert or upsert. A row's values come in the order `key`, `new`, `add`, `replace`. Table and column
/// names are constants in the source, never outside input.
#[derive(Debug)]
pub struct UpsertSpec {
    pub table: &'static str,
    /// The conflict key. If empty, a duplicate row is an error.
    pub key: &'static [&'static str],
    /// Columns set only on insert.
    pub new: &'static [&'static str],
    /// Columns that are added to those of an existing row.
    pub add: &'static [&'static str],
    /// Columns that replace those of an existing row. With neither, the existing row stays.
    pub replace: &'static [&'static str],
}

impl UpsertSpec {
    /// A plain insert.
    pub const fn new(table: &'static str, new: &'static [&'static str]) -> UpsertSpec {
        UpsertSpec { table, key: &[], new, add: &[], replace: &[] }
    }

    /// An upsert that adds to existing totals.
    pub const fn sums(table: &'static str, key: &'static [&'static str], add: &'static [&'static str]) -> UpsertSpec {
        UpsertSpec { table, key, new: &[], add, replace: &[] }
    }

    /// The number of values in a row.
    pub fn width(&self) -> usize {
        self.key.len() + self.new.len() + self.add.len() + self.replace.len()
    }

    fn columns(&self) -> Vec<&'static str> {
        [self.key, self.new, self.add, self.replace].concat()
    }

    /// Returns the statement for `rows`, which is a VALUES list or a query with a WHERE.
    pub fn sql(&self, rows: &str) -> String {
        let mut sql = format!("INSERT INTO {} ({}) {rows}", self.table, self.columns().join(","));
        if !self.key.is_empty() {
            let added = self.add.iter().map(|name| format!("{name} = {}.{name} + excluded.{name}", self.table));
            let replaced = self.replace.iter().map(|name| format!("{name} = excluded.{name}"));
            let sets: Vec<String> = added.chain(replaced).collect();
            let action = if sets.is_empty() { "NOTHING".to_owned() } else { format!("UPDATE SET {}", sets.join(", ")) };
            write!(sql, " ON CONFLICT ({}) DO {action}", self.key.join(",")).expect("writing to a string cannot fail");
        }
        sql
    }
}

/// A statement that takes any number of rows.
#[derive(Clone, Copy, Debug)]
pub enum BulkStatement<'a> {
    Upsert(&'a UpsertSpec),
    /// In `text`, `{rows}` stands for a query with the columns `column1`, `column2` and so on. Each bound value costs a
    /// twentieth of a row's time, so the hottest statements work out the others from a few.
    Custom {
        text: &'static str,
        width: usize,
    },
}

impl BulkStatement<'_> {
    fn width(self) -> usize {
        match self {
            BulkStatement::Upsert(spec) => spec.width(),
            BulkStatement::Custom { width, .. } => width,
        }
    }

    fn sql(self, rows: &str) -> String {
        match self {
            BulkStatement::Upsert(spec) => spec.sql(rows),
            BulkStatement::Custom { text, .. } => text.replace("{rows}", rows),
        }
    }
}

/// Append a VALUES list of placeholders.
pub fn places(sql: &mut String, backend: DbBackend, rows: usize, width: usize) {
    sql.push_str("VALUES ");
    if backend != DbBackend::Postgres {
        let row = format!("({})", vec!["?"; width].join(","));
        return sql.push_str(&vec![row.as_str(); rows].join(","));
    }
    let mut number = 0;
    for row in 0..rows {
        sql.push_str(if row == 0 { "(" } else { ",(" });
        for column in 0..width {
            sql.push_str(if column == 0 { "" } else { "," });
            number += 1;
            write!(sql, "${number}").expect("writing to a string cannot fail");
        }
        sql.push(')');
    }
}

/// Makes statements for SQLite that run later: `head`, the rows as a VALUES list, and `tail`.
pub fn statements<const N: usize>(head: &str, rows: Vec<[Value; N]>, tail: &str) -> Vec<RawSql> {
    let mut statements = Vec::new();
    let mut rows = rows.into_iter();
    while rows.len() > 0 {
        let count = rows.len().min(STATEMENT_ROWS_MAX).min(VARIABLES_MAX / N);
        let mut text = format!("{head} ");
        places(&mut text, DbBackend::Sqlite, count, N);
        statements
            .push(crate::sql(format!("{text} {tail}"), Vec::from_iter(rows.by_ref().take(count)).into_flattened()));
    }
    statements
}

/// Write rows, given as a flat list of values in column order.
pub async fn write(transaction: &DatabaseTransaction, spec: &UpsertSpec, values: Vec<Value>) -> Result<(), DbErr> {
    let mut writes = Writes::new(transaction);
    add(&mut writes, spec, values).await?;
    writes.flush().await
}

/// Like [`write`], as part of a batch of writes.
pub async fn add(writes: &mut Writes<'_>, spec: &UpsertSpec, values: Vec<Value>) -> Result<(), DbErr> {
    add_custom(writes, BulkStatement::Upsert(spec), values).await
}

pub(crate) async fn add_custom(
    writes: &mut Writes<'_>,
    statement: BulkStatement<'_>,
    values: Vec<Value>,
) -> Result<(), DbErr> {
    add_rows(writes, statement, ColumnarRows::new(values, statement.width())).await
}

/// The statement may run several times, each for a part of the rows.
async fn add_rows(writes: &mut Writes<'_>, statement: BulkStatement<'_>, rows: ColumnarRows) -> Result<(), DbErr> {
    if rows.count == 0 {
        return Ok(());
    }
    if writes.transaction().get_database_backend() != DbBackend::Postgres {
        return value_lists::add(writes, statement, rows).await;
    }
    let bound = BoundRows::of_columns(rows)?;
    writes.add(crate::sql(statement.sql(&bound.select()), bound.values)).await
}
