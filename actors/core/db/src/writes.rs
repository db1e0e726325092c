//! Writes of one transaction that go to the database together.
//!
//! Each statement for SQLite is handed to another thread and back. For the small rows of a receipt this costs more than
//! writing them.

use futures_util::future::BoxFuture;
use sea_orm::{DatabaseTransaction, DbBackend, DbErr, Statement, Value};

use crate::{Executor, QueryExt};

/// The most statements in one batch. Longer batches seldom repeat, so SQLite would have to prepare each one afresh.
const QUEUED_MAX: usize = 16;

/// A batch of writes, run in order. Call [`Writes::flush`] before you read what they changed and before you commit:
/// dropping the batch discards what is not flushed.
pub struct Writes<'t> {
    transaction: &'t DatabaseTransaction,
    sql: String,
    values: Vec<Value>,
    queued: usize,
}

impl<'t> Writes<'t> {
    pub fn new(transaction: &'t DatabaseTransaction) -> Writes<'t> {
        Writes { transaction, sql: String::new(), values: Vec::new(), queued: 0 }
    }

    /// The transaction, for reads that do not depend on writes still in the batch.
    pub fn transaction(&self) -> &'t DatabaseTransaction {
        self.transaction
    }

    /// String literals in the SQL must not contain `$`, which is read as a placeholder.
    pub fn add(&mut self, query: impl QueryExt) -> BoxFuture<'_, Result<(), DbErr>> {
        let statement = query.into_statement(self.transaction.backend());
        Box::pin(self.add_statement(statement))
    }

    async fn add_statement(&mut self, statement: Statement) -> Result<(), DbErr> {
        if statement.db_backend != DbBackend::Sqlite {
            return self.transaction.send(statement).await.map(|_| ());
        }
        append(&mut self.sql, &mut self.values, statement);
        self.sql.push_str(";\n");
        self.queued += 1;
        if self.queued == QUEUED_MAX { self.flush().await } else { Ok(()) }
    }

    pub async fn flush(&mut self) -> Result<(), DbErr> {
        if self.queued == 0 {
            return Ok(());
        }
        self.queued = 0;
        let sql = std::mem::take(&mut self.sql);
        let values = std::mem::take(&mut self.values);
        crate::sql(sql, values).execute(self.transaction).await.map(|_| ())
    }
}

/// Append a statement, rewriting `$n` to positional `?` parameters. SQLite treats `$7` as a named parameter and finds
/// names by linear search, which for a large receipt takes longer than the writes.
fn append(batch_sql: &mut String, batch_values: &mut Vec<Value>, statement: Statement) {
    let values = statement.values.map(|values| values.0).unwrap_or_default();
    let mut rest = statement.sql.as_str();
    if !rest.contains('$') {
        batch_sql.push_str(rest);
        batch_values.extend(values);
        return;
    }

    while let Some(dollar_at) = rest.find('$') {
        batch_sql.push_str(&rest[..dollar_at]);
        batch_sql.push('?');
        rest = &rest[dollar_at + 1..];
        let digits = rest.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(rest.len());
        // A missing value is bound as NULL, as the driver would do.
        let number = rest[..digits].parse::<usize>().ok().and_then(|number| number.checked_sub(1));
        batch_values.push(number.and_then(|index| values.get(index).cloned()).unwrap_or(Value::BigInt(None)));
        rest = &rest[digits..];
    }
    batch_sql.push_str(rest);
}
