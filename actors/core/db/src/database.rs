//! Opening a node's database: a SQLite file with one writer and a few readers, or PostgreSQL; and settings under which
//! a committed receipt survives a power cut.

use std::fmt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use futures_util::future::BoxFuture;
use percent_encoding::{NON_ALPHANUMERIC, percent_encode};
use sea_orm::sqlx::Connection;
use sea_orm::{
    ConnectOptions, ConnectionTrait, DatabaseConnection, DatabaseTransaction, DbBackend, DbErr, IsolationLevel,
    SqliteTransactionMode, TransactionOptions, TransactionTrait,
};

use crate::postgres::{self, SessionSetting};
use crate::sqlite_error::SqliteFailure;
use crate::{NodeSchema, QueryExt, backup, lease, sqlite_options};

/// How long a writer waits for a lock that another process holds.
pub(crate) const BUSY_TIMEOUT: Duration = Duration::from_secs(5);
const WIPE_TRIES_MAX: usize = 10;
const WIPE_PAUSE: Duration = Duration::from_millis(20);
const WRITER: PoolSize = PoolSize { connections_max: 1, cache_kib: 8 * 1024 };

/// The thread of a connection reads this many rows before it waits for the caller. With the driver's 50 it is woken
/// for nearly every row of a report.
const ROWS_READ_AHEAD: usize = 500;

/// WAL pages between checkpoints: 16 MiB with pages of 4 KiB. Commits then seldom wait for a
/// checkpoint, and a page that many receipts change is copied only once.
const CHECKPOINT_PAGES: u32 = 4_096;

/// Connections of a node to PostgreSQL: documents of this many peers are committed at once.
pub const POSTGRES_CONNECTIONS_MAX: u32 = 16;
/// A process that stalls in a transaction, perhaps for ever, must not hold its locks for longer.
const IDLE_IN_TRANSACTION_MAX: SessionSetting =
    SessionSetting { name: "idle_in_transaction_session_timeout", value: "10s" };
/// The lease under which the schema is brought up to date.
const MIGRATE: &str = "migrate";
/// How long others wait for a process that died while it held the lease.
const MIGRATE_LEASE: Duration = Duration::from_secs(10);
/// How long a start waits while another process brings the schema up to date.
const MIGRATE_TIMEOUT: Duration = Duration::from_secs(120);
const MIGRATE_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// What an operator is told to do about a server's damaged database.
pub const RESTORE_ADVICE: &str =
    "Delete nothing, and restore the newest backup: see \"Restore\" in docs/guides/backups.md";

/// Limits the connections to a SQLite file. Each has a thread, a cache of pages and a copy of the schema.
#[derive(Clone, Copy, Debug)]
pub struct PoolSize {
    pub connections_max: u32,
    /// The cache of each connection, in KiB.
    pub cache_kib: u32,
}

/// Where a node's database is.
#[derive(Clone, PartialEq, Eq)]
pub enum Location {
    File(PathBuf),
    /// A connection URL, which may contain a password and several hosts. Connect with [`postgres::options`].
    Postgres(String),
}

/// The address is not a PostgreSQL address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "\"database\" must be an address as postgres://user:password@host:5432/name; leave it out for a file in the data folder"
)]
pub struct NotPostgres;

impl Location {
    /// PostgreSQL at `address` if one is given, otherwise SQLite in `file`.
    pub fn of(address: Option<&str>, file: PathBuf) -> Result<Location, NotPostgres> {
        match address {
            None => Ok(Location::File(file)),
            Some(url) if url.starts_with("postgres://") || url.starts_with("postgresql://") => {
                Ok(Location::Postgres(url.to_owned()))
            }
            Some(_) => Err(NotPostgres),
        }
    }
}

impl fmt::Display for Location {
    /// For operators: without user and password.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Location::File(file) => write!(f, "{}", file.display()),
            Location::Postgres(url) => {
                let without_scheme = url.split_once("://").map_or(url.as_str(), |(_, rest)| rest);
                let server = without_scheme.rsplit_once('@').map_or(without_scheme, |(_, server)| server);
                write!(f, "postgres://{}", server.split('?').next().unwrap_or(server))
            }
        }
    }
}

impl fmt::Debug for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Location({self})")
    }
}

/// A node's database. In a file all writes go through the one `writer` connection, one transaction at a time.
#[derive(Clone, Debug)]
pub struct Database {
    pub writer: DatabaseConnection,
    pub reader: DatabaseConnection,
}

impl Database {
    pub async fn open<M: NodeSchema>(location: &Location) -> Result<Database, DbErr> {
        match location {
            Location::File(file) => Database::open_sqlite::<M>(file).await.map_err(explain_damage),
            Location::Postgres(url) => Database::open_postgres::<M>(url, POSTGRES_CONNECTIONS_MAX).await,
        }
    }

    /// Open for a command that may run alongside a node of another version. A missing database is created; an older one
    /// is not upgraded, and gives an error.
    pub async fn open_without_upgrade<M: NodeSchema>(location: &Location) -> Result<Database, DbErr> {
        let pool = match location {
            Location::File(file) if !file.is_file() => return Database::open::<M>(location).await,
            Location::File(file) => connect_file::<M>(file, WRITER).await.map_err(explain_damage)?,
            Location::Postgres(url) => connect(postgres_options(url, 1).await?).await?,
        };
        let upgraded = Database::require_upgraded::<M>(&pool).await;
        pool.close().await?;
        upgraded.map_err(explain_damage)?;
        Database::open::<M>(location).await
    }

    /// Fails, saying what to do, if the schema is that of an earlier version.
    pub async fn require_upgraded<M: NodeSchema>(pool: &DatabaseConnection) -> Result<(), DbErr> {
        let pending = pending_steps::<M>(pool).await?;
        if (1..M::migrations().len()).contains(&pending) {
            let advice = "it is from an earlier version: start its node once with this version, which upgrades it";
            return Err(DbErr::Custom(advice.to_owned()));
        }
        Ok(())
    }

    /// Empties SQLite's write-ahead log, which has earlier states of the rows that were just erased. A long read, such
    /// as a backup's, prevents that without holding the writer up; later writes then overwrite the log.
    pub async fn wipe_log(&self) {
        if self.writer.get_database_backend() != sea_orm::DbBackend::Sqlite {
            return;
        }
        for _ in 0..WIPE_TRIES_MAX {
            match crate::frozen::empty_log(&self.writer).await {
                Ok(true) => return,
                Ok(false) => tokio::time::sleep(WIPE_PAUSE).await,
                Err(error) => return tracing::warn!(%error, "the database's log was not wiped"),
            }
        }
    }

    /// Open, or make, the SQLite file and bring its schema up to date. A copy from before an upgrade stays beside it.
    pub async fn open_sqlite<M: NodeSchema>(file: &Path) -> Result<Database, DbErr> {
        #[cfg(feature = "scratch")]
        crate::scratch::prepared::copy_to::<M>(file);
        let writer = connect_file::<M>(file, WRITER).await?;
        // An upgrade takes the write lock. Commands that look into the file of a running node must not wait for it.
        let pending = pending_steps::<M>(&writer).await?;
        if pending > 0 {
            let is_new = pending == M::migrations().len();
            if !is_new {
                back_up_before_upgrade(&writer, file).await;
            }
            upgrade::<M>(&writer, None).await?;
            #[cfg(feature = "scratch")]
            if is_new {
                crate::scratch::prepared::remember::<M>(&writer, file).await?;
            }
            // The cache now holds a page of every table, and most are not needed again.
            writer.execute_unprepared("PRAGMA shrink_memory").await?;
        }
        let reader = connect_file::<M>(file, M::READERS).await?;
        Ok(Database { writer, reader })
    }

    /// Connect to PostgreSQL and bring the schema up to date.
    pub async fn open_postgres<M: NodeSchema>(url: &str, connections_max: u32) -> Result<Database, DbErr> {
        let pool = connect(postgres_options(url, connections_max).await?).await?;
        check_collation(&pool).await?;
        migrate::<M>(&pool).await?;
        Ok(Database { writer: pool.clone(), reader: pool })
    }

    /// Like [`Database::open_postgres`], with the tables in a separate schema.
    pub async fn open_postgres_schema<M: NodeSchema>(
        url: &str,
        schema: &'static str,
        connections_max: u32,
    ) -> Result<Database, DbErr> {
        let mut options = postgres_options(url, connections_max).await?;
        options.set_schema_search_path(schema);
        let pool = connect(options).await?;
        let created = pool.execute_unprepared(&format!("CREATE SCHEMA IF NOT EXISTS {schema}")).await;
        if created.is_err() {
            // Another process made it at the same moment.
            pool.execute_unprepared(&format!("CREATE SCHEMA IF NOT EXISTS {schema}")).await?;
        }
        migrate::<M>(&pool).await?;
        Ok(Database { writer: pool.clone(), reader: pool })
    }

    /// Checks that a server's database takes a write.
    pub async fn takes_writes(&self) -> Result<(), DbErr> {
        // SQLite skips the write of a value that has not changed.
        crate::node_settings::write(&self.writer, "write_check", &rand::random::<u32>()).await
    }

    /// Begin a write transaction. It takes the write lock at once, so that it cannot fail on the lock half-way.
    pub async fn begin(&self) -> Result<DatabaseTransaction, DbErr> {
        begin(&self.writer).await
    }

    pub async fn close(self) -> Result<(), DbErr> {
        self.writer.close().await?;
        self.reader.close().await
    }
}

/// Takes back the last steps of a SQLite file's schema, all or none, until it has as many as its copy `earlier`.
pub async fn downgrade<M: NodeSchema>(file: &Path, earlier: &DatabaseConnection) -> Result<(), DbErr> {
    let pool = connect_file::<M>(file, WRITER).await?;
    let steps = pending_steps::<M>(earlier).await?.saturating_sub(pending_steps::<M>(&pool).await?);
    let transaction = begin(&pool).await?;
    M::down(&transaction, Some(u32::try_from(steps).unwrap_or(0))).await?;
    transaction.commit().await?;
    pool.close().await?;
    fold_log::<M>(file).await
}

/// Empties the write-ahead log of a SQLite file that nobody has open, so that the file alone is the database.
pub async fn fold_log<M: NodeSchema>(file: &Path) -> Result<(), DbErr> {
    let pool = connect_file::<M>(file, WRITER).await?;
    pool.execute_unprepared("PRAGMA wal_checkpoint(TRUNCATE)").await?;
    pool.close().await
}

/// Opens a pool without looking at the schema. Every connection of a program is made here.
///
/// The future is boxed so that both drivers are compiled here, and not again in every crate that awaits it.
pub fn connect(options: ConnectOptions) -> BoxFuture<'static, Result<DatabaseConnection, DbErr>> {
    sqlite_options::apply();
    Box::pin(sea_orm::Database::connect(options))
}

async fn pending_steps<M: NodeSchema>(pool: &DatabaseConnection) -> Result<usize, DbErr> {
    Ok(M::get_pending_migrations_read_only(pool).await.map_err(explain_unknown_step)?.len())
}

/// Tells whether a later version has changed the schema, so that this one cannot open it.
pub async fn is_from_later_version<M: NodeSchema>(pool: &DatabaseConnection) -> bool {
    M::get_pending_migrations_read_only(pool).await.is_err_and(|error| is_unknown_step(&error))
}

/// The library reports a step of a later version as a missing file.
fn is_unknown_step(error: &DbErr) -> bool {
    matches!(error, DbErr::Custom(text) if text.contains("has been applied but its file is missing"))
}

fn explain_unknown_step(error: DbErr) -> DbErr {
    let advice =
        "it is from a later version: install that version, or see \"Upgrade and go back\" in docs/guides/operations.md";
    if is_unknown_step(&error) { DbErr::Custom(advice.to_owned()) } else { error }
}

/// Replaces SQLite's errors about a cut or overwritten file with advice.
fn explain_damage(error: DbErr) -> DbErr {
    match SqliteFailure::of(&error) {
        Some(SqliteFailure::Damaged) => DbErr::Custom(format!("it is damaged. {RESTORE_ADVICE}")),
        _ => error,
    }
}

pub(crate) async fn begin(writer: &DatabaseConnection) -> Result<DatabaseTransaction, DbErr> {
    let options =
        TransactionOptions { sqlite_transaction_mode: Some(SqliteTransactionMode::Immediate), ..Default::default() };
    begin_with(writer, options).await
}

/// Begins a transaction that takes no lock before it needs one.
pub async fn begin_deferred(pool: &DatabaseConnection) -> Result<DatabaseTransaction, DbErr> {
    begin_with(pool, TransactionOptions::default()).await
}

/// Begins a transaction whose reads all see one moment.
pub async fn snapshot(reader: &DatabaseConnection) -> Result<DatabaseTransaction, DbErr> {
    // A transaction of SQLite always does.
    let isolation_level =
        (reader.get_database_backend() == DbBackend::Postgres).then_some(IsolationLevel::RepeatableRead);
    begin_with(reader, TransactionOptions { isolation_level, ..Default::default() }).await
}

/// If its caller stops waiting for BEGIN, the PostgreSQL driver puts the connection back with the transaction open, and
/// later writes on it are never committed. A task of its own gets the answer in any case, and then rolls back.
fn begin_with(
    pool: &DatabaseConnection,
    options: TransactionOptions,
) -> BoxFuture<'_, Result<DatabaseTransaction, DbErr>> {
    if pool.get_database_backend() != DbBackend::Postgres {
        return pool.begin_with_options(options);
    }
    let pool = pool.clone();
    let task = tokio::spawn(async move { pool.begin_with_options(options).await });
    Box::pin(async move { task.await.map_err(|error| DbErr::Custom(error.to_string()))? })
}

async fn connect_file<M: NodeSchema>(file: &Path, pool: PoolSize) -> Result<DatabaseConnection, DbErr> {
    connect(file_options(file, pool, M::PAGE_BYTES)).await
}

#[derive(Clone, Copy, Debug)]
pub enum OpenMode {
    Read,
    Write,
    /// It writes, and makes the file if that is missing.
    Create,
}

/// Begins the options of a SQLite file, whose path may have signs that mean something else in a URL.
pub fn of_file(file: &Path, mode: OpenMode) -> ConnectOptions {
    let path = percent_encode(file.as_os_str().as_encoded_bytes(), NON_ALPHANUMERIC);
    let mode = match mode {
        OpenMode::Read => "ro",
        OpenMode::Write => "rw",
        OpenMode::Create => "rwc",
    };
    ConnectOptions::new(format!("sqlite:{path}?mode={mode}"))
}

/// Copy the database so that the upgrade can be rolled back. The node starts even if there is no room for the copy.
async fn back_up_before_upgrade(writer: &DatabaseConnection, file: &Path) {
    let copy = backup::with_suffix(file, backup::BEFORE_UPGRADE);
    match backup::copy_database(writer, &copy).await {
        Ok(()) => tracing::info!(copy = %copy.display(), "upgrading the database; a backup is kept beside it"),
        Err(error) => tracing::error!(%error, "upgrading the database without a backup"),
    }
}

fn file_options(file: &Path, pool: PoolSize, page_bytes: u32) -> ConnectOptions {
    let mut options = of_file(file, OpenMode::Create);
    options
        .max_connections(pool.connections_max)
        .min_connections(1)
        .acquire_timeout(Duration::from_secs(30))
        // File connections do not drop. A ping before each statement would double the work, and a recycled connection
        // would lose its settings.
        .test_before_acquire(false)
        .idle_timeout(None)
        .max_lifetime(None)
        .sqlx_logging(false)
        // When a disk is full SQLite may roll back by itself. The driver then believes that the connection is still
        // inside a transaction, and nests what follows in one that nobody commits. Such a connection is closed, and the
        // pool opens another.
        .map_sqlx_sqlite_before_acquire(|connection, _| {
            Box::pin(std::future::ready(Ok(!connection.is_in_transaction())))
        })
        .map_sqlx_sqlite_opts(move |sqlite| {
            sqlite
                .page_size(page_bytes)
                .journal_mode(sea_orm::sqlx::sqlite::SqliteJournalMode::Wal)
                .synchronous(sea_orm::sqlx::sqlite::SqliteSynchronous::Full)
                // Without it a commit on a Mac may still be in the disk's cache. Other systems ignore it.
                .pragma("fullfsync", "ON")
                .foreign_keys(true)
                .row_buffer_size(ROWS_READ_AHEAD)
                .busy_timeout(BUSY_TIMEOUT)
                .pragma("cache_size", format!("-{}", pool.cache_kib))
                // Statement journals are small, so keep them in memory.
                .pragma("temp_store", "MEMORY")
                // An erased customer or a replaced secret must not stay in the file's free space.
                .pragma("secure_delete", "ON")
                .pragma("wal_autocheckpoint", CHECKPOINT_PAGES.to_string())
        });
    options
}

async fn postgres_options(url: &str, connections_max: u32) -> Result<ConnectOptions, DbErr> {
    let mut options = postgres::options(url, &[IDLE_IN_TRANSACTION_MAX]).await?;
    options.max_connections(connections_max);
    if options.get_acquire_timeout().is_none() {
        // Fail fast, so that a page can report that the server is down.
        options.acquire_timeout(Duration::from_secs(5));
    }
    Ok(options)
}

/// Warn if text is not sorted by bytes: prefix searches for codes go wrong under a locale's collation.
async fn check_collation(pool: &DatabaseConnection) -> Result<(), DbErr> {
    let sorts_by_bytes = crate::sql("SELECT 'B' < 'a'", []).fetch_value(pool).await?;
    if sorts_by_bytes != Some(true) {
        tracing::warn!(
            "this database does not sort text by bytes: searches may find too much; create it with LC_COLLATE 'C'"
        );
    }
    Ok(())
}

/// Bring the schema up to date, one process at a time: the others wait, and then find it done.
async fn migrate<M: NodeSchema>(pool: &DatabaseConnection) -> Result<(), DbErr> {
    lease::make_table(pool).await?;
    lease::offer(pool, &[MIGRATE.to_owned()]).await?;
    let holder = format!("process {} ({:016x})", std::process::id(), rand::random::<u64>());
    let deadline = Instant::now() + MIGRATE_TIMEOUT;
    loop {
        if let Some(fence) = lease::take(pool, MIGRATE, &holder, MIGRATE_LEASE, 1).await?.into_iter().next() {
            let result = upgrade::<M>(pool, Some(&fence)).await;
            lease::release(pool, &[fence]).await?;
            return result;
        }
        if Instant::now() >= deadline {
            let held = lease::all(pool).await?.into_iter().find(|lease| lease.role == MIGRATE);
            let holder = held.map_or_else(String::new, |lease| lease.holder);
            return Err(DbErr::Custom(format!(
                "{holder} has been upgrading the database for {} seconds: check what it waits for, then start again",
                MIGRATE_TIMEOUT.as_secs()
            )));
        }
        tokio::time::sleep(MIGRATE_POLL_INTERVAL).await;
    }
}

/// Upgrade the schema in one transaction: a process that dies in the middle leaves the old one. `fence`: only while
/// this process still holds the lease.
async fn upgrade<M: NodeSchema>(pool: &DatabaseConnection, fence: Option<&lease::Fence>) -> Result<(), DbErr> {
    let transaction = begin(pool).await?;
    if let Some(fence) = fence {
        fence.check(&transaction).await.map_err(|error| DbErr::Custom(error.to_string()))?;
    }
    M::up(&transaction, None).await.map_err(explain_unknown_step)?;
    transaction.commit().await
}
