//! Tells apart the failures of SQLite that need their own advice or handling.

use libsqlite3_sys::{SQLITE_CORRUPT, SQLITE_FULL, SQLITE_IOERR, SQLITE_NOTADB, SQLITE_READONLY};
use sea_orm::sqlx::error::DatabaseError;
use sea_orm::sqlx::sqlite::SqliteError;
use sea_orm::{DbErr, RuntimeErr};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SqliteFailure {
    DiskFull,
    /// The file is cut or overwritten.
    Damaged,
    ReadOnly,
    /// A write may or may not have reached the disk.
    InputOutput,
    Other,
}

impl SqliteFailure {
    /// Returns `None` if the error did not come from SQLite.
    pub fn of(error: &DbErr) -> Option<SqliteFailure> {
        let (DbErr::Exec(RuntimeErr::SqlxError(error))
        | DbErr::Query(RuntimeErr::SqlxError(error))
        | DbErr::Conn(RuntimeErr::SqlxError(error))) = error
        else {
            return None;
        };
        let error = error.as_database_error()?.try_downcast_ref::<SqliteError>()?;
        let extended_code: i32 = error.code()?.parse().ok()?;
        Some(match extended_code & 0xff {
            SQLITE_FULL => SqliteFailure::DiskFull,
            SQLITE_CORRUPT | SQLITE_NOTADB => SqliteFailure::Damaged,
            SQLITE_READONLY => SqliteFailure::ReadOnly,
            SQLITE_IOERR => SqliteFailure::InputOutput,
            _ => SqliteFailure::Other,
        })
    }
}
