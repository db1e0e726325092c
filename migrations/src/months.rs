//! Partitions of the growing trade tables, on PostgreSQL: one per month of business days, receipts within it by store.
//!
//! A report reads only the months it covers, a batch writes into one small index instead of one that grows for ever,
//! and an old month can be dropped as a whole. Months are created before they begin. Rows dated outside them by a wrong
//! clock go to `_other`, and move when their month is created. In a SQLite file no table is partitioned.
//!
//! The key of a partitioned table includes the day. So the schema does not stop two receipts of different days from
//! having the same uid or number: the code that writes them does, under the lock of their store's cursor.

use std::collections::BTreeSet;

use chrono::{Datelike, Days, Months, NaiveDate};
use sea_orm::{ConnectionTrait, DatabaseConnection, DatabaseTransaction, DbBackend, DbErr, Statement, TryGetable};

/// Months before and after the current one. Documents that a store resends are at most 35 days old.
const BEHIND: u32 = 2;
const AHEAD: u32 = 2;
/// Partitions of a month, by store.
const STORE_PARTS: u32 = 4;
/// How many months back get partitions of their own when a database is converted.
const CONVERTED_MAX: u32 = 120;
/// Limits how long writers are blocked. After a timeout the next run tries again.
const LOCK_TIMEOUT: &str = "SET LOCAL lock_timeout = '5s'";

struct MonthlyTable {
    name: &'static str,
    key: &'static str,
    by_store: bool,
    /// Name, modifier (such as UNIQUE) and definition.
    indexes: &'static [(&'static str, &'static str, &'static str)],
}

const TABLES: [MonthlyTable; 6] = [
    MonthlyTable {
        name: "receipt",
        key: "uid, store, business_day",
        by_store: true,
        indexes: &[
            ("receipt_number", "UNIQUE", "(store, till, sequence, business_day)"),
            ("receipt_shift", "", "(store, till, shift)"),
            ("receipt_fiscal", "", "(fiscal_device, fiscal_number)"),
            ("receipt_no_sale", "", "(kind, business_day) WHERE kind <> 'sale'"),
        ],
    },
    sums("sales_hour", "business_day, store, till, hour"),
    sums("sales_item", "business_day, store, code"),
    sums("sales_tender", "business_day, store, tender"),
    sums("sales_vat", "business_day, store, rate"),
    sums("sales_customer", "number, asset, business_day, store"),
];

const fn sums(name: &'static str, key: &'static str) -> MonthlyTable {
    MonthlyTable { name, key, by_store: false, indexes: &[] }
}

/// Convert the unpartitioned tables into partitioned ones, keeping their rows.
pub async fn convert(connection: &impl ConnectionTrait) -> Result<(), DbErr> {
    let today = today(connection).await?;
    for table in &TABLES {
        let MonthlyTable { name, key, indexes, .. } = table;
        let mut steps = vec![
            format!("ALTER TABLE {name} RENAME TO {name}_before"),
            format!("ALTER TABLE {name}_before DROP CONSTRAINT {name}_pkey"),
        ];
        steps.extend(indexes.iter().map(|(index, ..)| format!("DROP INDEX {index}")));
        steps.push(format!(
            "CREATE TABLE {name} (LIKE {name}_before INCLUDING DEFAULTS, PRIMARY KEY ({key})) PARTITION BY RANGE (business_day)"
        ));
        steps.extend(indexes.iter().map(|(index, kind, of)| format!("CREATE {kind} INDEX {index} ON {name} {of}")));
        steps.extend(part(table, "other", "DEFAULT"));
        run(connection, &steps).await?;
        let oldest = today - Months::new(CONVERTED_MAX);
        let used = format!(
            "SELECT DISTINCT date_trunc('month', business_day)::date FROM {name}_before \
             WHERE business_day BETWEEN '{oldest}' AND '{}'",
            today + Months::new(AHEAD)
        );
        let mut months: BTreeSet<NaiveDate> = around(today).collect();
        for row in connection.query_all_raw(Statement::from_string(DbBackend::Postgres, used)).await? {
            months.insert(row.try_get_by_index(0)?);
        }
        for month in months {
            run(connection, &month_part(table, month)).await?;
        }
        let moved = [format!("INSERT INTO {name} SELECT * FROM {name}_before"), format!("DROP TABLE {name}_before")];
        run(connection, &moved).await?;
    }
    Ok(())
}

/// One month of one table.
pub struct Partition {
    table: &'static MonthlyTable,
    month: NaiveDate,
}

/// Returns the partitions around `today` that do not exist yet.
pub async fn missing(database: &DatabaseConnection, today: NaiveDate) -> Result<Vec<Partition>, DbErr> {
    let mut missing = Vec::new();
    for table in &TABLES {
        for month in around(today) {
            if !is_there(database, table, month).await? {
                missing.push(Partition { table, month });
            }
        }
    }
    Ok(missing)
}

/// Creates a partition and moves its rows into it. Returns false if another process was faster.
pub async fn create(transaction: &DatabaseTransaction, partition: Partition) -> Result<bool, DbErr> {
    let Partition { table, month } = partition;
    let name = table.name;
    // One process at a time, and in the order in which writers lock.
    run(transaction, &[LOCK_TIMEOUT.to_owned(), format!("LOCK TABLE ONLY {name} IN ACCESS EXCLUSIVE MODE")]).await?;
    if is_there(transaction, table, month).await? {
        return Ok(false);
    }
    let theirs = format!("business_day >= '{month}' AND business_day < '{}'", month + Months::new(1));
    let mut steps = vec![
        format!("LOCK TABLE {name}_other IN ACCESS EXCLUSIVE MODE"),
        format!("CREATE TEMPORARY TABLE moved ON COMMIT DROP AS SELECT * FROM {name}_other WHERE {theirs}"),
        format!("DELETE FROM {name}_other WHERE {theirs}"),
    ];
    steps.extend(month_part(table, month));
    steps.push(format!("INSERT INTO {name} SELECT * FROM moved"));
    run(transaction, &steps).await?;
    Ok(true)
}

/// First days of the months that must exist.
fn around(today: NaiveDate) -> impl Iterator<Item = NaiveDate> {
    let first = today - Days::new(u64::from(today.day0())) - Months::new(BEHIND);
    (0..=BEHIND + AHEAD).map(move |number| first + Months::new(number))
}

/// The month as it is written in the names of partitions.
fn word(month: NaiveDate) -> String {
    format!("{:04}_{:02}", month.year(), month.month())
}

fn month_part(table: &MonthlyTable, month: NaiveDate) -> Vec<String> {
    let bounds = format!("FOR VALUES FROM ('{month}') TO ('{}')", month + Months::new(1));
    part(table, &word(month), &bounds)
}

fn part(table: &MonthlyTable, which: &str, bounds: &str) -> Vec<String> {
    let MonthlyTable { name, by_store, .. } = table;
    if !by_store {
        return vec![format!("CREATE TABLE {name}_{which} PARTITION OF {name} {bounds}")];
    }
    let whole = format!("CREATE TABLE {name}_{which} PARTITION OF {name} {bounds} PARTITION BY HASH (store)");
    let by_store = (0..STORE_PARTS).map(|rest| {
        format!(
            "CREATE TABLE {name}_{which}_{rest} PARTITION OF {name}_{which} \
             FOR VALUES WITH (MODULUS {STORE_PARTS}, REMAINDER {rest})"
        )
    });
    std::iter::once(whole).chain(by_store).collect()
}

async fn is_there(connection: &impl ConnectionTrait, table: &MonthlyTable, month: NaiveDate) -> Result<bool, DbErr> {
    let asked = format!("SELECT to_regclass('{}_{}') IS NOT NULL", table.name, word(month));
    one(connection, &asked).await
}

/// By the clock of the database, like everything on which processes must agree.
pub async fn today(connection: &impl ConnectionTrait) -> Result<NaiveDate, DbErr> {
    one(connection, "SELECT CURRENT_DATE").await
}

async fn one<T: TryGetable>(connection: &impl ConnectionTrait, asked: &str) -> Result<T, DbErr> {
    let row = connection.query_one_raw(Statement::from_string(DbBackend::Postgres, asked)).await?;
    row.ok_or_else(|| DbErr::RecordNotFound(asked.to_owned()))?.try_get_by_index(0)
}

async fn run(connection: &impl ConnectionTrait, steps: &[String]) -> Result<(), DbErr> {
    for step in steps {
        connection.execute_unprepared(step).await?;
    }
    Ok(())
}
