//! Gathers rows for one statement, column by column.
//!
//! The driver copies each [`Value`] several times, and each text is an allocation every time. Where every line of every
//! receipt makes a row, that takes longer than working the row out. So numbers and texts stay plain for as long as they can.

use sea_orm::{DatabaseTransaction, DbBackend, DbErr, Value};

use super::BulkStatement;
use super::arrays::{BoundRows, ColumnValues, SHARING_ROWS_MIN, TEXT_SEPARATOR};
use crate::{Executor, QueryExt};

/// This many rows still fit into the processor's cache.
const WAITING_ROWS_MAX: usize = 1_024;

/// Takes the values of a row one by one, and then those of the next. A column must get its value by the same method in
/// every row, or else [`RowBuffer::flush`] panics.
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
        let RowBuffer { statement, columns, rows, .. } = std::mem::replace(self, RowBuffer::new(self.statement));
        assert!(columns.iter().all(|column| column.length() == rows), "rows differ in their columns: {statement:?}");
        if transaction.backend() != DbBackend::Postgres || rows < SHARING_ROWS_MIN {
            return super::execute(transaction, statement, into_rows(columns, rows)).await;
        }

        let mut shared = Vec::from_iter(columns.iter().map(BufferedColumn::shared_value));
        if shared.iter().all(Option::is_some) {
            shared[0] = None;
        }
        let columns = columns.into_iter().zip(shared);
        let columns = columns.map(|(column, shared)| shared.map_or_else(|| column.into_array(), ColumnValues::Shared));
        let bound = BoundRows::of_columns(columns.collect())?;
        crate::sql(statement.sql(&bound.select()), bound.values).execute(transaction).await.map(drop)
    }
}

fn into_rows(columns: Vec<BufferedColumn>, rows: usize) -> Vec<Value> {
    let mut columns = Vec::from_iter(columns.into_iter().map(|column| column.into_values().into_iter()));
    let mut values = Vec::with_capacity(rows * columns.len());
    for _ in 0..rows {
        values.extend(columns.iter_mut().filter_map(Iterator::next));
    }
    values
}

/// A column uses only one of these lists.
#[derive(Default)]
struct BufferedColumn {
    integers: Vec<i64>,
    texts: JoinedTexts,
    values: Vec<Value>,
}

impl BufferedColumn {
    fn length(&self) -> usize {
        self.integers.len().max(self.texts.ends.len()).max(self.values.len())
    }

    fn shared_value(&self) -> Option<Value> {
        let integer = common_to(self.integers.iter().copied()).map(Value::from);
        let text = common_to(self.texts.each()).map(Value::from);
        integer.or(text).or_else(|| common_to(self.values.iter()).cloned())
    }

    fn into_array(self) -> ColumnValues {
        if self.texts.can_be_split() {
            ColumnValues::Joined(self.texts.joined)
        } else {
            ColumnValues::Listed(self.into_values())
        }
    }

    fn into_values(mut self) -> Vec<Value> {
        self.values.extend(self.integers.into_iter().map(|integer| Value::BigInt(Some(integer))));
        self.values.extend(self.texts.each().map(Value::from));
        self.values
    }
}

fn common_to<T: PartialEq>(mut all: impl Iterator<Item = T>) -> Option<T> {
    all.next().filter(|first| all.all(|other| other == *first))
}

#[derive(Default)]
struct JoinedTexts {
    joined: String,
    /// Each text ends at this byte, where the separator follows.
    ends: Vec<usize>,
}

impl JoinedTexts {
    fn push(&mut self, text: &str) {
        if !self.ends.is_empty() {
            self.joined.push(TEXT_SEPARATOR);
        }
        self.joined.push_str(text);
        self.ends.push(self.joined.len());
    }

    fn each(&self) -> impl Iterator<Item = &str> {
        let mut start = 0;
        self.ends.iter().map(move |end| &self.joined[std::mem::replace(&mut start, end + 1)..*end])
    }

    /// A text that has the separator itself would become two.
    fn can_be_split(&self) -> bool {
        self.joined.bytes().filter(|byte| char::from(*byte) == TEXT_SEPARATOR).count() + 1 == self.ends.len()
    }
}
