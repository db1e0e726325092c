//! Hands any number of rows to PostgreSQL as one array for each column.

use sea_orm::sea_query::ArrayType;
use sea_orm::{DbErr, Value};

/// From this many rows on, a column whose values are all alike is bound once. Short lists are often alike by chance,
/// and each combination is another statement to prepare.
pub(super) const SHARING_ROWS_MIN: usize = 256;
/// This is ASCII's unit separator, which ordinary text does not have.
pub(super) const TEXT_SEPARATOR: char = '\u{1f}';

/// A statement takes its rows from [`BoundRows::select`], and has no other values than these.
#[derive(Default)]
pub(crate) struct BoundRows {
    columns: Vec<String>,
    arrays: Vec<String>,
    pub(crate) values: Vec<Value>,
}

pub(super) enum ColumnValues {
    /// All rows have this value.
    Shared(Value),
    Listed(Vec<Value>),
    /// It has at least two texts, with a [`TEXT_SEPARATOR`] between them and none inside.
    Joined(String),
}

impl BoundRows {
    /// Takes at least one row, as a flat list of values. Fails for a type that has no array here.
    pub(crate) fn new(values: Vec<Value>, width: usize) -> Result<BoundRows, DbErr> {
        BoundRows::of_columns(into_columns(values, width))
    }

    /// The caller must leave one column unshared, because its length gives the number of rows.
    pub(super) fn of_columns(columns: Vec<ColumnValues>) -> Result<BoundRows, DbErr> {
        let mut rows = BoundRows::default();
        for (column, number) in columns.into_iter().zip(1..) {
            let expression = match column {
                ColumnValues::Shared(value) => rows.bind_single(value)?,
                ColumnValues::Listed(values) => rows.bind_nullable(values)?,
                ColumnValues::Joined(texts) => rows.bind_joined(texts),
            };
            rows.columns.push(format!("{expression} AS column{number}"));
        }
        Ok(rows)
    }

    /// The rows keep their order, and their columns are `column1`, `column2` and so on.
    pub(crate) fn select(&self) -> String {
        // After FROM, each UNNEST would first be copied into a table, which adds a third to the time of an insert.
        format!("SELECT {} FROM (SELECT {}) AS arrays", self.columns.join(","), self.arrays.join(","))
    }

    fn bind_single(&mut self, value: Value) -> Result<String, DbErr> {
        let type_name = type_name_of(&value.array_type())?;
        self.values.push(value);
        Ok(format!("${}::{type_name}", self.values.len()))
    }

    /// The driver's arrays hold no nulls, so a second array says where they are.
    fn bind_nullable(&mut self, mut column: Vec<Value>) -> Result<String, DbErr> {
        if column.iter().all(Value::is_some) {
            return self.bind_array(column);
        }
        let is_present = self.bind_array(column.iter().map(|value| value.is_some().into()).collect())?;
        for value in column.iter_mut().filter(|value| !value.is_some()) {
            *value = value.dummy_value();
        }
        Ok(format!("CASE WHEN {is_present} THEN {} END", self.bind_array(column)?))
    }

    fn bind_joined(&mut self, texts: String) -> String {
        self.values.push(texts.into());
        let number = self.values.len();
        let separator = u32::from(TEXT_SEPARATOR);
        self.arrays.push(format!("UNNEST(string_to_array(${number}, chr({separator}))) AS array{number}"));
        format!("array{number}")
    }

    fn bind_array(&mut self, column: Vec<Value>) -> Result<String, DbErr> {
        let array_type = column[0].array_type();
        let type_name = type_name_of(&array_type)?;
        self.values.push(Value::Array(array_type, Some(Box::new(column))));
        let number = self.values.len();
        self.arrays.push(format!("UNNEST(${number}::{type_name}[]) AS array{number}"));
        Ok(format!("array{number}"))
    }
}

fn into_columns(values: Vec<Value>, width: usize) -> Vec<ColumnValues> {
    let count = values.len() / width;
    let shared = if count >= SHARING_ROWS_MIN { super::shared_columns(&values, width) } else { vec![false; width] };
    let begin = |(is_shared, first): (bool, &Value)| {
        if is_shared { ColumnValues::Shared(first.clone()) } else { ColumnValues::Listed(Vec::with_capacity(count)) }
    };
    let mut columns = Vec::from_iter(shared.into_iter().zip(&values).map(begin));

    let mut values = values.into_iter();
    for _ in 0..count {
        for (column, value) in columns.iter_mut().zip(&mut values) {
            if let ColumnValues::Listed(listed) = column {
                listed.push(value);
            }
        }
    }
    columns
}

fn type_name_of(array_type: &ArrayType) -> Result<&'static str, DbErr> {
    match array_type {
        ArrayType::Bool => Ok("boolean"),
        ArrayType::Int => Ok("integer"),
        ArrayType::BigInt => Ok("bigint"),
        ArrayType::String => Ok("text"),
        ArrayType::Bytes => Ok("bytea"),
        ArrayType::Uuid => Ok("uuid"),
        ArrayType::ChronoDate => Ok("date"),
        other => Err(DbErr::Type(format!("bulk inserts do not support {other:?}"))),
    }
}
