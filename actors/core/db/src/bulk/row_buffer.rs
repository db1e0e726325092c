//! Gathers rows for one statement, without making a [`Value`] of each number and text.

use sea_orm::{DatabaseTransaction, DbErr, Value};

use super::BulkStatement;
use super::columns::{BufferedColumn, ColumnarRows};
use crate::writes::Writes;

/// This many rows still fit into the processor's cache.
const WAITING_ROWS_MAX: usize = 1_024;

/// Takes the values of a row one by one, and then those of the next. A column must get its value by the same method in
/// every row, or else writing the rows panics.
pub struct RowBuffer {
    statement: BulkStatement<'static>,
    columns: Vec<BufferedColumn>,
    next_column: usize,
    rows: usize,
}

impl RowBuffer {
    pub fn new(statement: BulkStatement<'static>) -> RowBuffer {
        let columns = (0..statement.width()).map(|_| BufferedColumn::default()).collect();
        RowBuffer { statement, columns, next_column: 0, rows: 0 }
    }

    pub fn integers(&mut self, integers: &[i64]) -> &mut RowBuffer {
        for integer in integers {
            self.advance().integers.push(*integer);
        }
        self
    }

    pub fn text(&mut self, text: &str) -> &mut RowBuffer {
        self.advance().texts.push(text);
        self
    }

    /// Adds a value of any other type, or one that may be NULL.
    pub fn value(&mut self, value: impl Into<Value>) -> &mut RowBuffer {
        self.advance().values.push(value.into());
        self
    }

    fn advance(&mut self) -> &mut BufferedColumn {
        let index = self.next_column;
        self.next_column += 1;
        if self.next_column == self.columns.len() {
            self.next_column = 0;
            self.rows += 1;
        }
        &mut self.columns[index]
    }

    /// A full buffer still takes rows, but should be flushed.
    pub fn is_full(&self) -> bool {
        self.rows >= WAITING_ROWS_MAX
    }

    /// Runs the statement for the rows so far, and forgets them.
    pub async fn flush(&mut self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        if self.rows == 0 {
            return Ok(());
        }
        let mut writes = Writes::new(transaction);
        std::mem::replace(self, RowBuffer::new(self.statement)).add_to(&mut writes).await?;
        writes.flush().await
    }

    /// Runs the statement as part of a batch of writes.
    pub async fn add_to(self, writes: &mut Writes<'_>) -> Result<(), DbErr> {
        let RowBuffer { statement, columns, rows, .. } = self;
        assert!(columns.iter().all(|column| column.length() == rows), "rows differ in their columns: {statement:?}");
        super::add_rows(writes, statement, ColumnarRows { columns, count: rows }).await
    }
}
