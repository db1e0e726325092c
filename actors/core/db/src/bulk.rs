//! Bulk inserts. SQLite gets a VALUES list. PostgreSQL gets one array per column, so its statement hardly depends on
//! the number of rows and stays planned.

pub(crate) mod arrays;
mod row_buffer;

use std::fmt::Write as _;
use std::vec;

use futures_util::future::join;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbBackend, DbErr, Value};

use crate::writes::Writes;
use crate::{QueryExt, RawSql};
use arrays::BoundRows;
pub use row_buffer::RowBuffer;

/// SQLite's limit on bound values per statement (PostgreSQL allows 65,535).
pub const VARIABLES_MAX: usize = 32_766;
/// Rows per insert for SQLite. The driver keeps its last 100 statements compiled, and one of thousands of rows would
/// take megabytes without ever being used again.
const INSERT_ROWS: usize = 64;
/// A long list of rows begins with larger inserts, because each statement is handed to another thread and back.
const FULL_INSERT_ROWS: [usize; 3] = [512, 192, INSERT_ROWS];
const PADDED_ROWS: [usize; 3] = [1, 16, INSERT_ROWS];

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

/// Write rows, given as a flat list of values in column order.
pub async fn write(transaction: &DatabaseTransaction, spec: &UpsertSpec, values: Vec<Value>) -> Result<(), DbErr> {
    execute(transaction, BulkStatement::Upsert(spec), values).await
}

/// The statement may run several times, each for a part of the rows.
async fn execute(
    transaction: &DatabaseTransaction,
    statement: BulkStatement<'_>,
    values: Vec<Value>,
) -> Result<(), DbErr> {
    let mut writes = Writes::new(transaction);
    add_statement(&mut writes, statement, values).await?;
    writes.flush().await
}

/// Like [`write`], as part of a batch of writes.
pub async fn add(writes: &mut Writes<'_>, spec: &UpsertSpec, values: Vec<Value>) -> Result<(), DbErr> {
    add_statement(writes, BulkStatement::Upsert(spec), values).await
}

async fn add_statement(writes: &mut Writes<'_>, spec: BulkStatement<'_>, values: Vec<Value>) -> Result<(), DbErr> {
    let width = spec.width();
    let backend = writes.transaction().get_database_backend();
    if backend == DbBackend::Postgres {
        return if values.is_empty() { Ok(()) } else { writes.add(postgres_insert(spec, values)?).await };
    }

    let mut values = values.into_iter();
    let mut next = next_full_insert(spec, &mut values);
    while let Some(insert) = next {
        // Outside the batch a full insert has one of a few texts, which stay compiled.
        writes.flush().await?;
        // SQLite has a thread of its own, so the next insert is made meanwhile.
        let making = async { next_full_insert(spec, &mut values) };
        let (written, made) = join(insert.execute(writes.transaction()), making).await;
        written?;
        next = made;
    }
    if values.len() < width {
        return Ok(());
    }
    writes.add(sqlite_insert(spec, values.collect(), width)).await
}

/// Returns `None` once fewer than [`INSERT_ROWS`] are left.
fn next_full_insert(spec: BulkStatement<'_>, values: &mut vec::IntoIter<Value>) -> Option<RawSql> {
    let width = spec.width();
    let count = FULL_INSERT_ROWS.into_iter().find(|count| count * width <= values.len())?;
    Some(sqlite_insert(spec, values.take(count * width).collect(), width))
}

/// Rows are padded to one of a few counts. A batch then has a text that SQLite has compiled before, though no two
/// receipts have the same number of lines.
fn sqlite_insert(spec: BulkStatement<'_>, mut values: Vec<Value>, width: usize) -> RawSql {
    let count = values.len() / width;
    if count > INSERT_ROWS {
        return long_sqlite_insert(spec, values, width);
    }
    dates_as_text(&mut values);
    let padded = PADDED_ROWS.into_iter().find(|padded| *padded >= count).unwrap_or(count);
    let mut rows = String::new();
    places(&mut rows, DbBackend::Sqlite, padded, width);
    if (2..INSERT_ROWS).contains(&count) {
        rows = format!("SELECT * FROM ({rows}) LIMIT ?");
        values.resize(padded * width, Value::BigInt(None));
        values.push((count as i64).into());
    }
    crate::sql(spec.sql(&rows), values)
}

/// Sorted rows often have columns in common, such as their day and store. Those are bound once, since the driver takes
/// about as long to bind a row as SQLite does to store it.
fn long_sqlite_insert(spec: BulkStatement<'_>, values: Vec<Value>, width: usize) -> RawSql {
    let count = values.len() / width;
    let shared = shared_columns(&values, width);
    let mut bound = Vec::with_capacity(values.len());
    let mut columns = Vec::new();
    let mut listed = 0;
    for (index, is_shared) in shared.iter().enumerate() {
        if *is_shared {
            bound.push(values[index].clone());
            columns.push(format!("? AS column{}", index + 1));
        } else {
            listed += 1;
            columns.push(format!("column{listed} AS column{}", index + 1));
        }
    }
    bound.extend(
        values.into_iter().zip(shared.iter().cycle()).filter(|(_, is_shared)| !**is_shared).map(|(value, _)| value),
    );
    dates_as_text(&mut bound);

    let mut rows = String::new();
    places(&mut rows, DbBackend::Sqlite, count, listed);
    // Without a WHERE, the ON of an upsert would be read as that of a join.
    crate::sql(spec.sql(&format!("SELECT {} FROM ({rows}) WHERE TRUE", columns.join(","))), bound)
}

/// SQLite keeps a date as text. The driver is slow to format one, and most rows have the date of the row before.
fn dates_as_text(values: &mut [Value]) {
    let mut last_date = None;
    let mut text = String::new();
    for value in values {
        let Value::ChronoDate(Some(date)) = *value else { continue };
        if last_date.replace(date) != Some(date) {
            text = date.to_string();
        }
        *value = text.as_str().into();
    }
}

/// Tells for each column whether it can be bound once for all rows. At least one is not, and so gives their number.
fn shared_columns(values: &[Value], width: usize) -> Vec<bool> {
    let is_alike = |column: usize| values.chunks(width).all(|row| row[column] == values[column]);
    let mut shared = Vec::from_iter((0..width).map(is_alike));
    shared[0] &= shared.contains(&false);
    shared
}

fn postgres_insert(spec: BulkStatement<'_>, values: Vec<Value>) -> Result<RawSql, DbErr> {
    let rows = BoundRows::new(values, spec.width())?;
    Ok(crate::sql(spec.sql(&rows.select()), rows.values))
}
