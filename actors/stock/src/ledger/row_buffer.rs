//! Rows that wait for one statement.

use db::bulk::{self, BulkStatement};
use sea_orm::{DatabaseTransaction, DbErr, Value};

/// The driver goes over the values several times, which is quick while they fit into the processor's cache.
const WAITING_VALUES_MAX: usize = 8_000;

pub(super) struct RowBuffer {
    statement: BulkStatement<'static>,
    values: Vec<Value>,
}

impl RowBuffer {
    pub(super) fn new(statement: BulkStatement<'static>) -> RowBuffer {
        RowBuffer { statement, values: Vec::new() }
    }

    /// A row may be added in parts.
    pub(super) fn extend<const WIDTH: usize>(&mut self, values: [Value; WIDTH]) {
        self.values.extend(values);
    }

    pub(super) fn is_full(&self) -> bool {
        self.values.len() >= WAITING_VALUES_MAX
    }

    pub(super) async fn flush(&mut self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let next = Vec::with_capacity(if self.is_full() { self.values.len() } else { 0 });
        bulk::execute(transaction, self.statement, std::mem::replace(&mut self.values, next)).await
    }
}
