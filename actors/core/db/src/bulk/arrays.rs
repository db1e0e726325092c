//! Hands any number of rows to PostgreSQL as one array for each column.

use sea_orm::sea_query::ArrayType;
use sea_orm::{DbErr, Value};

use super::columns::{ColumnarRows, TEXT_SEPARATOR};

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

impl BoundRows {
    /// Takes at least one row, as a flat list of values. Fails for a type that has no array here.
    pub(crate) fn new(values: Vec<Value>, width: usize) -> Result<BoundRows, DbErr> {
        BoundRows::of_columns(ColumnarRows::new(values, width))
    }

    pub(super) fn of_columns(source: ColumnarRows) -> Result<BoundRows, DbErr> {
        let shared = source.shared_values(0..source.count, SHARING_ROWS_MIN);
        let mut rows = BoundRows::default();
        for ((column, shared), number) in source.columns.into_iter().zip(shared).zip(1..) {
            let expression = match shared {
                Some(value) => rows.bind_single(value)?,
                None if column.texts.can_be_split() => rows.bind_joined(column.texts.joined),
                None => rows.bind_nullable(column.into_values())?,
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
        self.unnest(&format!("string_to_array(${}, chr({}))", self.values.len(), u32::from(TEXT_SEPARATOR)))
    }

    fn bind_array(&mut self, column: Vec<Value>) -> Result<String, DbErr> {
        let array_type = column[0].array_type();
        let type_name = type_name_of(&array_type)?;
        self.values.push(Value::Array(array_type, Some(Box::new(column))));
        Ok(self.unnest(&format!("${}::{type_name}[]", self.values.len())))
    }

    /// Returns the name under which each row has its element of `array`.
    fn unnest(&mut self, array: &str) -> String {
        let name = format!("array{}", self.values.len());
        self.arrays.push(format!("UNNEST({array}) AS {name}"));
        name
    }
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
