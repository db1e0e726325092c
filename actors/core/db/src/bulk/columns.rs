//! Holds the rows of a bulk statement column by column.
//!
//! The driver copies each [`Value`] several times, and each text is an allocation every time. Where every line of every
//! receipt makes a row, that takes longer than working the row out. So numbers and texts stay plain for as long as they
//! can, and a value that all rows share is bound once.

use std::ops::Range;

use sea_orm::Value;

/// This is ASCII's unit separator, which ordinary text does not have.
pub(super) const TEXT_SEPARATOR: char = '\u{1f}';

pub(super) struct ColumnarRows {
    pub(super) columns: Vec<BufferedColumn>,
    pub(super) count: usize,
}

impl ColumnarRows {
    /// Takes a flat list of values, row after row.
    pub(super) fn new(values: Vec<Value>, width: usize) -> ColumnarRows {
        let count = values.len() / width;
        let empty = |_| BufferedColumn { values: Vec::with_capacity(count), ..BufferedColumn::default() };
        let mut columns = Vec::from_iter((0..width).map(empty));
        let mut values = values.into_iter();
        for _ in 0..count {
            for (column, value) in columns.iter_mut().zip(&mut values) {
                column.values.push(value);
            }
        }
        ColumnarRows { columns, count }
    }

    /// Returns for each column the value that all these rows have, if there are at least `rows_min`. One column always
    /// gets `None`, because its length gives the number of rows.
    pub(super) fn shared_values(&self, rows: Range<usize>, rows_min: usize) -> Vec<Option<Value>> {
        if rows.len() < rows_min {
            return vec![None; self.columns.len()];
        }
        let mut shared = Vec::from_iter(self.columns.iter().map(|column| column.shared_value(rows.clone())));
        if shared.iter().all(Option::is_some) {
            shared[0] = None;
        }
        shared
    }
}

/// A column uses only one of these lists.
#[derive(Default)]
pub(super) struct BufferedColumn {
    pub(super) integers: Vec<i64>,
    pub(super) texts: JoinedTexts,
    pub(super) values: Vec<Value>,
}

impl BufferedColumn {
    pub(super) fn length(&self) -> usize {
        self.integers.len().max(self.texts.ends.len()).max(self.values.len())
    }

    fn shared_value(&self, rows: Range<usize>) -> Option<Value> {
        if !self.integers.is_empty() {
            common_to(self.integers[rows].iter().copied()).map(Value::from)
        } else if !self.values.is_empty() {
            common_to(self.values[rows].iter()).cloned()
        } else {
            common_to(rows.map(|row| self.texts.of_row(row))).map(Value::from)
        }
    }

    /// Each row's value can be taken once.
    pub(super) fn take(&mut self, row: usize) -> Value {
        if let Some(integer) = self.integers.get(row) {
            Value::BigInt(Some(*integer))
        } else if let Some(value) = self.values.get_mut(row) {
            std::mem::replace(value, Value::BigInt(None))
        } else {
            self.texts.of_row(row).into()
        }
    }

    pub(super) fn into_values(mut self) -> Vec<Value> {
        self.values.extend(self.integers.into_iter().map(|integer| Value::BigInt(Some(integer))));
        self.values.extend((0..self.texts.ends.len()).map(|row| Value::from(self.texts.of_row(row))));
        self.values
    }
}

fn common_to<T: PartialEq>(mut all: impl Iterator<Item = T>) -> Option<T> {
    all.next().filter(|first| all.all(|other| other == *first))
}

#[derive(Default)]
pub(super) struct JoinedTexts {
    pub(super) joined: String,
    /// Each text ends at this byte, where the separator follows.
    ends: Vec<usize>,
}

impl JoinedTexts {
    pub(super) fn push(&mut self, text: &str) {
        if !self.ends.is_empty() {
            self.joined.push(TEXT_SEPARATOR);
        }
        self.joined.push_str(text);
        self.ends.push(self.joined.len());
    }

    fn of_row(&self, row: usize) -> &str {
        let start = row.checked_sub(1).map_or(0, |before| self.ends[before] + 1);
        &self.joined[start..self.ends[row]]
    }

    /// A text that has the separator itself would become two, and a single empty one would become none.
    pub(super) fn can_be_split(&self) -> bool {
        self.ends.len() > 1
            && self.joined.bytes().filter(|byte| char::from(*byte) == TEXT_SEPARATOR).count() + 1 == self.ends.len()
    }
}
