//! Options of the SQLite library that neither a pragma nor the driver can set.
//!
//! Compiler flags could set them too, but Cargo takes those only from a checkout's own configuration. Programs from
//! `cargo install` would then be a tenth slower.

#![expect(unsafe_code, reason = "these are functions of a C library")]

use std::ffi::{c_char, c_int, c_void};
use std::ptr;
use std::sync::Once;

use libmimalloc_sys as mimalloc;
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
        let allocator = allocator();
        // SAFETY: The option takes a pointer to such a struct, and SQLite copies it.
        unsafe { sqlite::sqlite3_config(sqlite::SQLITE_CONFIG_MALLOC, &raw const allocator) };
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

/// The driver copies every value of a row in one thread and frees it in another. The system's allocator spends a tenth
/// of a report's time on that, so SQLite gets the one that the programs use.
fn allocator() -> sqlite::sqlite3_mem_methods {
    sqlite::sqlite3_mem_methods {
        xMalloc: Some(allocate),
        xFree: Some(mimalloc::mi_free),
        xRealloc: Some(reallocate),
        xSize: Some(usable_size),
        xRoundup: Some(round_up),
        xInit: Some(start_allocator),
        xShutdown: None,
        pAppData: ptr::null_mut(),
    }
}

extern "C" fn allocate(bytes: c_int) -> *mut c_void {
    // SAFETY: It has no preconditions.
    unsafe { mimalloc::mi_malloc(bytes.unsigned_abs() as usize) }
}

unsafe extern "C" fn reallocate(block: *mut c_void, bytes: c_int) -> *mut c_void {
    // SAFETY: SQLite passes only blocks that it got from this allocator.
    unsafe { mimalloc::mi_realloc(block, bytes.unsigned_abs() as usize) }
}

unsafe extern "C" fn usable_size(block: *mut c_void) -> c_int {
    // SAFETY: SQLite passes only blocks that it got from this allocator.
    let bytes = unsafe { mimalloc::mi_usable_size(block) };
    c_int::try_from(bytes).unwrap_or(c_int::MAX)
}

/// SQLite expects sizes in steps of eight bytes.
extern "C" fn round_up(bytes: c_int) -> c_int {
    bytes.saturating_add(7) & !7
}

extern "C" fn start_allocator(_data: *mut c_void) -> c_int {
    sqlite::SQLITE_OK
}
