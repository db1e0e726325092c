//! A database for one test: a file in its folder; or, with `OPENSTORE_TEST_POSTGRES` set to
//! `postgres://user@host:port`, a database made on that server.

pub(crate) mod prepared;
mod server;

use std::path::Path;

use migrations::ServerMigrator;
use sea_orm::{DbErr, QueryResult, TryGetableMany, Value};

use crate::database::{Database, Location};
use crate::{Executor, QueryExt};
pub use prepared::use_prepared_files;
use server::InitialTables;

/// The server on which tests make their databases.
pub const SERVER: &str = "OPENSTORE_TEST_POSTGRES";

/// The database for `file` in a test's folder: always the same for the same file, so that a node can be restarted.
/// It begins with the tables of a server, because copying them is much quicker than migrating.
pub async fn location(folder: &Path, file: &str) -> Location {
    use_prepared_files();
    locate(folder, file, InitialTables::OfServer).await
}

/// Like [`location`], for a database that begins without tables.
pub async fn empty_location(folder: &Path, file: &str) -> Location {
    locate(folder, file, InitialTables::None).await
}

async fn locate(folder: &Path, file: &str, tables: InitialTables) -> Location {
    match std::env::var(SERVER) {
        Ok(server) => Location::Postgres(server::database_url(&server, folder.join(file), tables).await),
        Err(_) => Location::File(folder.join(file)),
    }
}

/// The URL of a [`location`], for a node's settings; `None` for SQLite.
pub async fn address(folder: &Path, file: &str) -> Option<String> {
    url_of(location(folder, file).await)
}

/// The URL of an [`empty_location`]; `None` for SQLite.
pub async fn empty_address(folder: &Path, file: &str) -> Option<String> {
    url_of(empty_location(folder, file).await)
}

fn url_of(location: Location) -> Option<String> {
    match location {
        Location::File(_) => None,
        Location::Postgres(url) => Some(url),
    }
}

/// Opens the database of a server.
pub async fn open(folder: &Path, file: &str) -> Database {
    let at = location(folder, file).await;
    Database::open::<ServerMigrator>(&at).await.unwrap_or_else(|error| panic!("{at} cannot be opened: {error}"))
}

/// Runs a statement, and returns how many rows it changed.
pub async fn run(db: &dyn Executor, text: &str, values: impl IntoIterator<Item = Value>) -> Result<u64, DbErr> {
    crate::sql(text, values).execute(db).await
}

/// Reads each row as a tuple, which a test can compare with a literal.
pub async fn rows<T: TryGetableMany>(
    db: &dyn Executor,
    text: &str,
    values: impl IntoIterator<Item = Value>,
) -> Result<Vec<T>, DbErr> {
    let statement = crate::sql(text, values).into_statement(db.backend());
    db.send_for_rows(statement).await?.iter().map(QueryResult::try_get_many_by_index).collect()
}
