//! The one way to run a statement, whether it was built from an entity, with sea-query, or written out.
//!
//! sea-orm's own `all`, `one` and `exec` are not used, for two reasons. They would pass a zero in people's text on to
//! PostgreSQL, which refuses it. And they are compiled again for every pair of entity and connection.

use futures_util::future::BoxFuture;
use futures_util::stream::BoxStream;
use futures_util::{StreamExt, TryFutureExt};
use sea_orm::sea_query::{DeleteStatement, Expr, InsertStatement, OnConflict, SelectStatement, UpdateStatement};
use sea_orm::{
    ActiveModelTrait, ConnectionTrait, DbBackend, DbErr, DeleteMany, EntityTrait, ExecResult, FromQueryResult, Insert,
    Iterable, QueryResult, QuerySelect, QueryTrait, Select, Statement, StreamTrait, TryGetable, UpdateMany,
    ValidatedDeleteOne, Value,
};

use crate::bulk::VARIABLES_MAX;

/// More rows in one insert save no time, and the driver would keep the large statement compiled.
const INSERT_ROWS_MAX: usize = 500;

type DbFuture<'a, T> = BoxFuture<'a, Result<T, DbErr>>;

/// A pool or a transaction. A function that takes `&dyn Executor` works with both and is compiled once.
pub trait Executor: Sync {
    fn backend(&self) -> DbBackend;
    #[doc(hidden)]
    fn send(&self, statement: Statement) -> DbFuture<'_, ExecResult>;
    #[doc(hidden)]
    fn send_for_rows(&self, statement: Statement) -> DbFuture<'_, Vec<QueryResult>>;
    #[doc(hidden)]
    fn send_for_row(&self, statement: Statement) -> DbFuture<'_, Option<QueryResult>>;
}

impl<C: ConnectionTrait> Executor for C {
    fn backend(&self) -> DbBackend {
        self.get_database_backend()
    }

    fn send(&self, statement: Statement) -> DbFuture<'_, ExecResult> {
        self.execute_raw(with_storable_values(statement))
    }

    fn send_for_rows(&self, statement: Statement) -> DbFuture<'_, Vec<QueryResult>> {
        self.query_all_raw(with_storable_values(statement))
    }

    fn send_for_row(&self, statement: Statement) -> DbFuture<'_, Option<QueryResult>> {
        self.query_one_raw(with_storable_values(statement))
    }
}

/// SQL that is written out, with its values.
#[derive(Clone, Debug)]
#[must_use]
pub struct RawSql {
    text: String,
    values: Vec<Value>,
}

/// Makes a statement from text in which the values are `$1`, `$2` and so on. People's input belongs in `values`.
pub fn sql(text: impl Into<String>, values: impl IntoIterator<Item = Value>) -> RawSql {
    RawSql { text: text.into(), values: values.into_iter().collect() }
}

/// Runs a statement. A zero character in a bound text becomes a space.
pub trait QueryExt: Sized {
    fn into_statement(self, backend: DbBackend) -> Statement;

    /// Returns how many rows were changed.
    fn execute(self, db: &dyn Executor) -> DbFuture<'_, u64> {
        count_changes(db.send(self.into_statement(db.backend())))
    }

    /// Reads each row into the fields that are named like its columns. A computed column needs `AS name`.
    fn fetch_rows<R: FromQueryResult + 'static>(self, db: &dyn Executor) -> DbFuture<'_, Vec<R>> {
        decode_all(db.send_for_rows(self.into_statement(db.backend())), by_name)
    }

    /// Reads the first row, as [`QueryExt::fetch_rows`] does. It adds no `LIMIT`.
    fn fetch_row<R: FromQueryResult + 'static>(self, db: &dyn Executor) -> DbFuture<'_, Option<R>> {
        decode_first(db.send_for_row(self.into_statement(db.backend())), by_name)
    }

    /// Reads the first column of each row.
    fn fetch_column<T: TryGetable + 'static>(self, db: &dyn Executor) -> DbFuture<'_, Vec<T>> {
        decode_all(db.send_for_rows(self.into_statement(db.backend())), first_column)
    }

    /// Reads the first column of the first row. Returns `None` if there is no row, or if the value is NULL.
    fn fetch_value<T: TryGetable + 'static>(self, db: &dyn Executor) -> DbFuture<'_, Option<T>> {
        flatten(decode_first(db.send_for_row(self.into_statement(db.backend())), first_column))
    }

    /// Reads rows while the database is still finding the next. The stream holds a connection until it is dropped.
    fn fetch_stream<R: FromQueryResult + 'static>(self, db: &impl StreamTrait) -> BoxStream<'_, Result<R, DbErr>> {
        let statement = with_storable_values(self.into_statement(db.get_database_backend()));
        db.stream_raw(statement).try_flatten_stream().map(decode_streamed).boxed()
    }
}

/// Reads whole rows of an entity.
pub trait SelectExt {
    type Model;

    fn fetch_all(self, db: &dyn Executor) -> DbFuture<'_, Vec<Self::Model>>;

    /// Reads the first row, if there is one.
    fn fetch_optional(self, db: &dyn Executor) -> DbFuture<'_, Option<Self::Model>>;

    /// Counts the rows of a query that has no order, limit or grouping.
    fn fetch_count(self, db: &dyn Executor) -> DbFuture<'_, u64>;
}

impl<E: EntityTrait> SelectExt for Select<E> {
    type Model = E::Model;

    fn fetch_all(self, db: &dyn Executor) -> DbFuture<'_, Vec<E::Model>> {
        self.fetch_rows(db)
    }

    fn fetch_optional(self, db: &dyn Executor) -> DbFuture<'_, Option<E::Model>> {
        self.limit(1).fetch_row(db)
    }

    fn fetch_count(self, db: &dyn Executor) -> DbFuture<'_, u64> {
        count_rows(self.into_query(), db)
    }
}

/// Makes an insert leave an existing row as it is.
pub fn keep_existing() -> OnConflict {
    OnConflict::new().do_nothing().to_owned()
}

/// Inserts any number of rows, or none. They may need several statements, so pass a transaction if all must be stored
/// together. [`crate::bulk`] is faster on hot paths.
pub fn insert_all<A: ActiveModelTrait>(
    db: &dyn Executor,
    rows: Vec<A>,
    on_conflict: Option<OnConflict>,
) -> DbFuture<'_, u64> {
    let columns = <A::Entity as EntityTrait>::Column::iter().count();
    let rows_at_once = INSERT_ROWS_MAX.min(VARIABLES_MAX / columns);
    let mut rows = rows.into_iter();
    let mut inserts = Vec::new();
    while rows.len() > 0 {
        inserts.push(A::Entity::insert_many(rows.by_ref().take(rows_at_once)).into_query());
    }
    Box::pin(execute_inserts(db, inserts, on_conflict))
}

async fn execute_inserts(
    db: &dyn Executor,
    inserts: Vec<InsertStatement>,
    on_conflict: Option<OnConflict>,
) -> Result<u64, DbErr> {
    let mut changed = 0;
    for mut insert in inserts {
        if let Some(on_conflict) = &on_conflict {
            insert.on_conflict(on_conflict.clone());
        }
        changed += insert.execute(db).await?;
    }
    Ok(changed)
}

impl QueryExt for RawSql {
    fn into_statement(self, backend: DbBackend) -> Statement {
        Statement::from_sql_and_values(backend, self.text, self.values)
    }
}

impl QueryExt for SelectStatement {
    fn into_statement(self, backend: DbBackend) -> Statement {
        backend.build(&self)
    }
}

impl QueryExt for InsertStatement {
    fn into_statement(self, backend: DbBackend) -> Statement {
        backend.build(&self)
    }
}

impl QueryExt for UpdateStatement {
    fn into_statement(self, backend: DbBackend) -> Statement {
        backend.build(&self)
    }
}

impl QueryExt for DeleteStatement {
    fn into_statement(self, backend: DbBackend) -> Statement {
        backend.build(&self)
    }
}

impl<E: EntityTrait> QueryExt for Select<E> {
    fn into_statement(self, backend: DbBackend) -> Statement {
        self.into_query().into_statement(backend)
    }
}

impl<A: ActiveModelTrait> QueryExt for Insert<A> {
    fn into_statement(self, backend: DbBackend) -> Statement {
        self.into_query().into_statement(backend)
    }
}

impl<E: EntityTrait> QueryExt for UpdateMany<E> {
    fn into_statement(self, backend: DbBackend) -> Statement {
        self.into_query().into_statement(backend)
    }
}

impl<E: EntityTrait> QueryExt for DeleteMany<E> {
    fn into_statement(self, backend: DbBackend) -> Statement {
        self.into_query().into_statement(backend)
    }
}

impl<E: EntityTrait> QueryExt for ValidatedDeleteOne<E> {
    fn into_statement(self, backend: DbBackend) -> Statement {
        self.into_query().into_statement(backend)
    }
}

fn with_storable_values(mut statement: Statement) -> Statement {
    for value in statement.values.iter_mut().flat_map(|values| &mut values.0) {
        replace_zeros(value);
    }
    statement
}

fn replace_zeros(value: &mut Value) {
    match value {
        Value::String(Some(text)) if text.contains('\0') => *text = text.replace('\0', " "),
        Value::Array(_, Some(values)) => values.iter_mut().for_each(replace_zeros),
        _ => {}
    }
}

fn by_name<R: FromQueryResult>(row: &QueryResult) -> Result<R, DbErr> {
    R::from_query_result(row, "")
}

fn first_column<T: TryGetable>(row: &QueryResult) -> Result<T, DbErr> {
    row.try_get_by_index(0)
}

fn decode_streamed<R: FromQueryResult>(row: Result<QueryResult, DbErr>) -> Result<R, DbErr> {
    by_name(&row?)
}

type RowDecoder<T> = fn(&QueryResult) -> Result<T, DbErr>;

fn decode_all<T: 'static>(rows: DbFuture<'_, Vec<QueryResult>>, decode: RowDecoder<T>) -> DbFuture<'_, Vec<T>> {
    Box::pin(async move {
        let rows = rows.await?;
        let mut decoded = Vec::with_capacity(rows.len());
        for row in rows {
            decoded.push(decode(&row)?);
        }
        Ok(decoded)
    })
}

fn decode_first<T: 'static>(row: DbFuture<'_, Option<QueryResult>>, decode: RowDecoder<T>) -> DbFuture<'_, Option<T>> {
    Box::pin(async move { row.await?.as_ref().map(decode).transpose() })
}

fn flatten<T: 'static>(value: DbFuture<'_, Option<Option<T>>>) -> DbFuture<'_, Option<T>> {
    Box::pin(async move { Ok(value.await?.flatten()) })
}

fn count_changes(result: DbFuture<'_, ExecResult>) -> DbFuture<'_, u64> {
    Box::pin(async move { Ok(result.await?.rows_affected()) })
}

fn count_rows(mut select: SelectStatement, db: &dyn Executor) -> DbFuture<'_, u64> {
    select.clear_selects().expr(Expr::cust("COUNT(*)"));
    let count = select.fetch_value::<i64>(db);
    Box::pin(async move { Ok(count.await?.unwrap_or(0).unsigned_abs()) })
}
