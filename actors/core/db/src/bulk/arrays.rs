//! Hands any number of rows to PostgreSQL as one array for each column.

use sea_orm::sea_query::ArrayType;
use sea_orm::{DbErr, Value};

/// From this many rows on, a column whose values are all alike is bound once. Short lists are often alike by chance,
/// and each combination is another statement to prepare.
const SHARING_ROWS_MIN: usize = 256;

/// A statement takes its rows from [`BoundRows::select`], and has no other values than these.
#[derive(Default)]
pub(crate) struct BoundRows {
    columns: Vec<String>,
    arrays: Vec<String>,
    pub(crate) values: Vec<Value>,
}

struct ColumnValues {
    /// All rows have the first value, so no other is kept.
    is_shared: bool,
    values: Vec<Value>,
}

impl BoundRows {
    /// Takes at least one row, as a flat list of values. Fails for a type that has no array here.
    pub(crate) fn new(values: Vec<Value>, width: usize) -> Result<BoundRows, DbErr> {
        let mut rows = BoundRows::default();
        for (mut column, number) in into_columns(values, width).into_iter().zip(1..) {
            let expression = if column.is_shared {
                rows.bind_single(column.values.remove(0))?
            } else {
                rows.bind_nullable(column.values)?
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
    let empty = |is_shared| ColumnValues { is_shared, values: Vec::with_capacity(if is_shared { 1 } else { count }) };
    let mut columns = Vec::from_iter(shared.into_iter().map(empty));

    let mut values = values.into_iter();
    for row in 0..count {
        for (column, value) in columns.iter_mut().zip(&mut values) {
            if row == 0 || !column.is_shared {
                column.values.push(value);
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
