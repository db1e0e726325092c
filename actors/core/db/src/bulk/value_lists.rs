//! Hands any number of rows to SQLite as VALUES lists of a few lengths.

use futures_util::future::join;
use sea_orm::{DbBackend, DbErr, Value};

use super::columns::ColumnarRows;
use super::{BulkStatement, places};
use crate::writes::Writes;
use crate::{QueryExt, RawSql};

/// Rows per insert for SQLite. The driver keeps its last 100 statements compiled, and one of thousands of rows would
/// take megabytes without ever being used again.
const INSERT_ROWS: usize = 64;
/// A long list of rows begins with larger inserts, because each statement is handed to another thread and back.
const FULL_INSERT_ROWS: [usize; 3] = [512, 192, INSERT_ROWS];
const PADDED_ROWS: [usize; 3] = [1, 16, INSERT_ROWS];

pub(super) async fn add(
    writes: &mut Writes<'_>,
    statement: BulkStatement<'_>,
    rows: ColumnarRows,
) -> Result<(), DbErr> {
    let mut lists = ValueLists { statement, rows, next_row: 0 };
    let mut next = lists.next_full_insert();
    while let Some(insert) = next {
        // Outside the batch a full insert has one of a few texts, which stay compiled.
        writes.flush().await?;
        // SQLite has a thread of its own, so the next insert is made meanwhile.
        let (written, made) = join(insert.execute(writes.transaction()), async { lists.next_full_insert() }).await;
        written?;
        next = made;
    }
    match lists.rows_left() {
        0 => Ok(()),
        count => writes.add(lists.next_insert(count)).await,
    }
}

struct ValueLists<'a> {
    statement: BulkStatement<'a>,
    rows: ColumnarRows,
    next_row: usize,
}

impl ValueLists<'_> {
    fn rows_left(&self) -> usize {
        self.rows.count - self.next_row
    }

    /// Returns `None` once fewer than [`INSERT_ROWS`] are left.
    fn next_full_insert(&mut self) -> Option<RawSql> {
        let count = FULL_INSERT_ROWS.into_iter().find(|count| *count <= self.rows_left())?;
        Some(self.next_insert(count))
    }

    /// Sorted rows often have columns in common, such as their day and store. A long insert binds those once, since the
    /// driver takes about as long to bind a row as SQLite does to store it.
    fn next_insert(&mut self, count: usize) -> RawSql {
        let rows = self.next_row..self.next_row + count;
        self.next_row = rows.end;
        let shared = self.rows.shared_values(rows.clone(), INSERT_ROWS + 1);

        let mut values = Vec::with_capacity(count * shared.len());
        values.extend(shared.iter().flatten().cloned());
        let listed = self.rows.columns.iter_mut().zip(&shared).filter(|(_, shared)| shared.is_none());
        let mut listed = Vec::from_iter(listed.map(|(column, _)| column));
        for row in rows {
            values.extend(listed.iter_mut().map(|column| column.take(row)));
        }
        dates_as_text(&mut values);

        let list = if count > INSERT_ROWS { long_list(&shared, count) } else { padded_list(&mut values, count) };
        crate::sql(self.statement.sql(&list), values)
    }
}

/// Rows are padded to one of a few counts. A batch then has a text that SQLite has compiled before, though no two
/// receipts have the same number of lines.
fn padded_list(values: &mut Vec<Value>, count: usize) -> String {
    let width = values.len() / count;
    let padded = PADDED_ROWS.into_iter().find(|padded| *padded >= count).unwrap_or(count);
    let mut rows = String::new();
    places(&mut rows, DbBackend::Sqlite, padded, width);
    if (2..INSERT_ROWS).contains(&count) {
        rows = format!("SELECT * FROM ({rows}) LIMIT ?");
        values.resize(padded * width, Value::BigInt(None));
        values.push((count as i64).into());
    }
    rows
}

/// The shared values are bound first.
fn long_list(shared: &[Option<Value>], count: usize) -> String {
    let mut columns = Vec::new();
    let mut listed = 0;
    for (shared, number) in shared.iter().zip(1..) {
        if shared.is_some() {
            columns.push(format!("? AS column{number}"));
        } else {
            listed += 1;
            columns.push(format!("column{listed} AS column{number}"));
        }
    }
    let mut rows = String::new();
    places(&mut rows, DbBackend::Sqlite, count, listed);
    // Without a WHERE, the ON of an upsert would be read as that of a join.
    format!("SELECT {} FROM ({rows}) WHERE TRUE", columns.join(","))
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
