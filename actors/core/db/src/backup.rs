//! A consistent copy of a SQLite database. A live one spans its file and its write-ahead log, so SQLite itself makes it.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use sea_orm::{DatabaseConnection, DbErr};

use crate::QueryExt;

/// The suffix of the copy that is made of a database before an upgrade.
pub const BEFORE_UPGRADE: &str = ".before-upgrade";

/// `file` with `end` appended to its name.
pub(crate) fn with_suffix(file: &Path, end: &str) -> PathBuf {
    let mut name = file.as_os_str().to_owned();
    name.push(end);
    PathBuf::from(name)
}

/// Writes a snapshot of a database to a file that only its owner can read, atomically.
pub async fn copy_database(database: &DatabaseConnection, to: &Path) -> Result<(), DbErr> {
    use std::os::unix::fs::OpenOptionsExt;
    let begun = with_suffix(to, ".new");
    let failed = |error: io::Error| DbErr::Custom(format!("{}: {error}", to.display()));
    File::options().write(true).create(true).truncate(true).mode(0o600).open(&begun).map_err(failed)?;
    crate::sql("VACUUM INTO $1", [begun.display().to_string().into()]).execute(database).await?;
    let finished = to.to_owned();
    let finish = move || {
        File::open(&begun)?.sync_all()?;
        fs::rename(&begun, &finished)?;
        File::open(finished.parent().unwrap_or(Path::new(".")))?.sync_all()
    };
    tokio::task::spawn_blocking(finish).await.map_err(io::Error::other).flatten().map_err(failed)
}
