//! Lets a test program migrate each kind of SQLite file once, and start all further nodes from copies of it.

use std::any::type_name;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use sea_orm::{DatabaseConnection, DbErr};

use crate::{NodeSchema, backup};

static IS_ON: AtomicBool = AtomicBool::new(false);

/// From now on, this process copies its new SQLite files where it can. The copies are not synced to disk.
pub fn use_prepared_files() {
    IS_ON.store(true, Ordering::Relaxed);
}

/// Holds the bytes of a new file by the name of its schema.
fn prepared_files() -> MutexGuard<'static, BTreeMap<&'static str, Vec<u8>>> {
    static FILES: Mutex<BTreeMap<&str, Vec<u8>>> = Mutex::new(BTreeMap::new());
    FILES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Makes `file` if it is absent and its schema has been prepared.
pub(crate) fn copy_to<M: NodeSchema>(file: &Path) {
    // SQLite discards the log of a lost file only if the new file is empty.
    let is_absent = || !file.exists() && !backup::with_suffix(file, "-wal").exists();
    if let Some(bytes) = prepared_files().get(type_name::<M>()).filter(|_| is_absent()) {
        // If the file cannot be made, SQLite says why, as it does outside tests.
        std::fs::write(file, bytes).ok();
    }
}

/// Keeps the bytes of `file`, which has just got its tables.
pub(crate) async fn remember<M: NodeSchema>(writer: &DatabaseConnection, file: &Path) -> Result<(), DbErr> {
    if !M::STARTS_IDENTICAL || !IS_ON.load(Ordering::Relaxed) {
        return Ok(());
    }
    // Reading the file itself would release SQLite's locks on it.
    let copy = backup::with_suffix(file, ".prepared");
    backup::copy_database(writer, &copy).await?;
    let bytes = std::fs::read(&copy).expect("the copy is readable");
    std::fs::remove_file(&copy).expect("the copy can be removed");
    prepared_files().insert(type_name::<M>(), bytes);
    Ok(())
}
