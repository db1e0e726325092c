//! Reads the rows of many keys in one statement.
//!
//! The keys are joined to the table, so each costs one search of an index. The text hardly depends on their number, so
//! it stays prepared, unlike a list after `IN`.

use sea_orm::{DatabaseTransaction, DbBackend, DbErr, FromQueryResult, QueryResult, Value};

use crate::bulk::arrays::BoundRows;
use crate::{Executor, QueryExt, RawSql, bulk};

/// A statement for SQLite has room for one of these numbers of keys.
const PADDED_KEYS: [usize; 4] = [1, 8, 64, KEYS_MAX];
const KEYS_MAX: usize = 512;
const KEY_COLUMN: &str = "wanted.column";
/// Like a lock, this clause keeps PostgreSQL from turning the searches into a join that reads the whole table.
const NO_LOCK: &str = "OFFSET 0";

/// Describes a search by key. All names are constants in the source, never outside input.
#[derive(Debug)]
pub struct LookupSpec {
    table: &'static str,
    key: &'static [&'static str],
    selected: &'static str,
    locks_rows: bool,
}

impl LookupSpec {
    /// An index of `table` must begin with the columns of `key`. `selected` is what follows `SELECT`.
    pub const fn new(table: &'static str, key: &'static [&'static str], selected: &'static str) -> LookupSpec {
        LookupSpec { table, key, selected, locks_rows: false }
    }

    /// Locks the rows in the order of the keys, until the transaction ends. SQLite has one writer anyway.
    pub const fn for_update(self) -> LookupSpec {
        LookupSpec { locks_rows: true, ..self }
    }

    /// Takes any number of keys, as a flat list of values without NULL. A repeated key repeats its rows.
    pub async fn fetch<R: FromQueryResult + 'static>(
        &self,
        db: &dyn Executor,
        keys: Vec<Value>,
    ) -> Result<Vec<R>, DbErr> {
        let matches = self.key.iter().zip(1..).map(|(name, number)| format!("{name} = ${number}"));
        let filter = Vec::from_iter(matches).join(" AND ");
        let select = KeyedSelect { columns: self.selected, from: self.table, filter: &filter };
        let clause = if self.locks_rows { "FOR UPDATE" } else { NO_LOCK };
        let mut rows = Vec::new();
        for select in select.statements(db.backend(), keys, self.key.len(), clause)? {
            rows.extend(select.fetch_rows(db).await?);
        }
        Ok(rows)
    }
}

/// Describes a search with any condition, such as a range. In its parts `$1`, `$2` and so on are the values of one key.
#[derive(Clone, Copy, Debug)]
pub struct KeyedSelect<'a> {
    pub columns: &'a str,
    pub from: &'a str,
    /// It must lead to an index, and match no row if the values are NULL.
    pub filter: &'a str,
}

struct RowOfKey<R> {
    position: i64,
    row: R,
}

impl<R: FromQueryResult> FromQueryResult for RowOfKey<R> {
    fn from_query_result(row: &QueryResult, prefix: &str) -> Result<RowOfKey<R>, DbErr> {
        Ok(RowOfKey { position: row.try_get_by("key_position")?, row: R::from_query_result(row, prefix)? })
    }
}

impl KeyedSelect<'_> {
    /// Returns a list of rows, in no order, for each key. All keys have the same number of values, and none is NULL.
    pub async fn fetch_each<R: FromQueryResult + 'static>(
        self,
        db: &dyn Executor,
        keys: Vec<Vec<Value>>,
    ) -> Result<Vec<Vec<R>>, DbErr> {
        let mut found = Vec::from_iter(keys.iter().map(|_| Vec::new()));
        for select in self.numbered_statements(db.backend(), keys)? {
            for RowOfKey { position, row } in select.fetch_rows(db).await? {
                found[usize::try_from(position).expect("it is the position of a key")].push(row);
            }
        }
        Ok(found)
    }

    fn numbered_statements(self, backend: DbBackend, keys: Vec<Vec<Value>>) -> Result<Vec<RawSql>, DbErr> {
        let width = keys.first().map_or(0, Vec::len) + 1;
        let mut values = Vec::with_capacity(keys.len() * width);
        for (key, position) in keys.into_iter().zip(0_i64..) {
            values.extend(key);
            values.push(position.into());
        }
        let columns = format!("{}, ${width} AS key_position", self.columns);
        KeyedSelect { columns: &columns, ..self }.statements(backend, values, width, NO_LOCK)
    }

    fn statements(
        self,
        backend: DbBackend,
        keys: Vec<Value>,
        width: usize,
        clause: &str,
    ) -> Result<Vec<RawSql>, DbErr> {
        if backend == DbBackend::Postgres && !keys.is_empty() {
            return Ok(vec![self.postgres_select(keys, width, clause)?]);
        }
        Ok(keys.chunks(KEYS_MAX * width).map(|keys| self.sqlite_select(keys.to_vec(), width)).collect())
    }

    fn sqlite_select(self, mut keys: Vec<Value>, width: usize) -> RawSql {
        let KeyedSelect { columns, from, filter } = self;
        let padded = PADDED_KEYS.into_iter().find(|padded| padded * width >= keys.len()).unwrap_or(KEYS_MAX);
        keys.resize(padded * width, Value::BigInt(None));
        let mut wanted = String::new();
        bulk::places(&mut wanted, DbBackend::Sqlite, padded, width);
        let text = format!("SELECT {columns} FROM ({wanted}) AS wanted CROSS JOIN {from} WHERE {filter}");
        crate::sql(text.replace('$', KEY_COLUMN), keys)
    }

    fn postgres_select(self, keys: Vec<Value>, width: usize, clause: &str) -> Result<RawSql, DbErr> {
        let KeyedSelect { columns, from, filter } = self;
        let wanted = BoundRows::new(keys, width)?;
        let search = format!("SELECT {columns} FROM {from} WHERE {filter} {clause}").replace('$', KEY_COLUMN);
        let text = format!("SELECT found.* FROM ({}) AS wanted, LATERAL ({search}) AS found", wanted.select());
        Ok(crate::sql(text, wanted.values))
    }
}

/// Tells PostgreSQL that this transaction finds all its rows by key. It would otherwise read a whole table that was
/// small when last analysed, and keep that plan while the table grows by thousands of rows a second.
pub async fn prefer_indexes(transaction: &DatabaseTransaction) -> Result<(), DbErr> {
    if transaction.backend() == DbBackend::Postgres {
        // A scan that cannot be avoided now looks costly enough to be compiled, which takes far longer than the scan.
        // The planner would make a bitmap for each key's few rows if pages had their usual cost.
        let set = "SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true), \
                   set_config('random_page_cost', '1', true)";
        crate::sql(set, []).execute(transaction).await?;
    }
    Ok(())
}
