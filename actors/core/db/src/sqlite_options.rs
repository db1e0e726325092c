//! Options of the SQLite library that neither a pragma nor the driver can set.
//!
//! Compiler flags could set them too, but Cargo takes those only from a checkout's own configuration. Programs from
//! `cargo install` would then be a tenth slower.

#![expect(unsafe_code, reason = "these are functions of a C library")]

mod allocator;

use std::ffi::{c_char, c_int};
use std::ptr;
use std::sync::Once;

use libsqlite3_sys as sqlite;

const OFF: c_int = 0;
const ON: c_int = 1;

/// Sets the options for the whole process. Call it before each connection is opened: only the first call does anything.
pub(crate) fn apply() {
    static APPLIED: Once = Once::new();
    APPLIED.call_once(|| {
        // SQLite counts its memory under one lock for all connections, and nobody reads the count.
        // SAFETY: The option takes one int. No other thread is inside SQLite, since all wait for `APPLIED` first.
        unsafe { sqlite::sqlite3_config(sqlite::SQLITE_CONFIG_MEMSTATUS, OFF) };
        // SAFETY: No other thread is inside SQLite, as above.
        unsafe { allocator::install() };
        // SAFETY: The function has the signature of an extension's entry point, and lives as long as the process.
        unsafe { sqlite::sqlite3_auto_extension(Some(keep_plans)) };
    });
}

/// Without this, SQLite plans a statement again for every value that is bound to it, though we keep no statistics that
/// could change the plan.
unsafe extern "C" fn keep_plans(
    connection: *mut sqlite::sqlite3,
    _error: *mut *mut c_char,
    _api: *const sqlite::sqlite3_api_routines,
) -> c_int {
    // SAFETY: SQLite passes the connection that it is opening. The option takes an int and a pointer that may be null.
    unsafe { sqlite::sqlite3_db_config(connection, sqlite::SQLITE_DBCONFIG_ENABLE_QPSG, ON, ptr::null_mut::<c_int>()) }
}
