//! Gives SQLite its small blocks from mimalloc.
//!
//! The driver copies every value of a row in one thread and frees it in another, and the system's allocator spends a
//! tenth of a report's time on that. Large blocks stay with it: from mimalloc they would take a sixth more memory.

use std::ffi::{c_int, c_void};
use std::sync::OnceLock;

use libmimalloc_sys::{mi_any_heap_contains, mi_free, mi_malloc, mi_realloc, mi_usable_size};
use libsqlite3_sys::{SQLITE_CONFIG_GETMALLOC, SQLITE_CONFIG_MALLOC, sqlite3_config, sqlite3_mem_methods};

const SMALL_BYTES_MAX: c_int = 128;

static SYSTEM: OnceLock<SystemAllocator> = OnceLock::new();

/// The functions that SQLite uses by default.
struct SystemAllocator {
    allocate: unsafe extern "C" fn(c_int) -> *mut c_void,
    free: unsafe extern "C" fn(*mut c_void),
    reallocate: unsafe extern "C" fn(*mut c_void, c_int) -> *mut c_void,
    size: unsafe extern "C" fn(*mut c_void) -> c_int,
}

impl SystemAllocator {
    fn of(methods: &sqlite3_mem_methods) -> Option<SystemAllocator> {
        Some(SystemAllocator {
            allocate: methods.xMalloc?,
            free: methods.xFree?,
            reallocate: methods.xRealloc?,
            size: methods.xSize?,
        })
    }
}

/// Does nothing if SQLite has been used already.
///
/// # Safety
/// No other thread may be inside SQLite.
pub(super) unsafe fn install() {
    // SAFETY: The struct has only optional functions and a pointer, and the option fills it in.
    let mut methods = unsafe {
        let mut methods: sqlite3_mem_methods = std::mem::zeroed();
        sqlite3_config(SQLITE_CONFIG_GETMALLOC, &raw mut methods);
        methods
    };
    let Some(system) = SystemAllocator::of(&methods) else { return };
    SYSTEM.get_or_init(|| system);
    methods.xMalloc = Some(allocate);
    methods.xFree = Some(free);
    methods.xRealloc = Some(reallocate);
    methods.xSize = Some(size);
    // SAFETY: The option takes a pointer to such a struct, and SQLite copies it.
    unsafe { sqlite3_config(SQLITE_CONFIG_MALLOC, &raw const methods) };
}

fn system() -> &'static SystemAllocator {
    SYSTEM.get().expect("it is set before SQLite gets these functions")
}

unsafe extern "C" fn allocate(bytes: c_int) -> *mut c_void {
    // SAFETY: SQLite asks for a positive size that the default allocator has rounded.
    unsafe {
        if bytes <= SMALL_BYTES_MAX { mi_malloc(bytes.unsigned_abs() as usize) } else { (system().allocate)(bytes) }
    }
}

unsafe extern "C" fn free(block: *mut c_void) {
    // SAFETY: SQLite passes only live blocks, and each goes to the allocator that it came from.
    unsafe { if mi_any_heap_contains(block) { mi_free(block) } else { (system().free)(block) } }
}

unsafe extern "C" fn reallocate(block: *mut c_void, bytes: c_int) -> *mut c_void {
    // SAFETY: The same holds as in `free`.
    unsafe {
        if mi_any_heap_contains(block) {
            mi_realloc(block, bytes.unsigned_abs() as usize)
        } else {
            (system().reallocate)(block, bytes)
        }
    }
}

unsafe extern "C" fn size(block: *mut c_void) -> c_int {
    // SAFETY: The same holds as in `free`.
    unsafe {
        if mi_any_heap_contains(block) {
            c_int::try_from(mi_usable_size(block)).unwrap_or(c_int::MAX)
        } else {
            (system().size)(block)
        }
    }
}
