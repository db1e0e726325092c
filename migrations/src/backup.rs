//! Backups of a node's data: taken while it runs, restored while it is stopped.
//!
//! A live database spans its file and its write-ahead log, so SQLite itself takes a consistent snapshot of each.
//! `node.state` is left out, so that a restored node detects the restore.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use sea_orm::{ConnectOptions, ConnectionTrait, DatabaseConnection, DbBackend, DbErr, Statement};

/// The suffix of the copy that is made of a database before an upgrade.
pub const BEFORE_UPGRADE: &str = ".before-upgrade";
/// The prefix of the numbered folders that hold the files replaced by a restore.
const REPLACED: &str = "replaced-";
/// The manifest, which lists each file with its size. It is written last, so it marks a backup as complete.
const LIST: &str = "BACKUP";
/// A folder with more files than this cannot be a data folder.
const FILES_MAX: usize = 10_000;

#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("{}: {source}", path.display())]
    File { path: PathBuf, source: io::Error },
    #[error("{}: {source}", path.display())]
    Database { path: PathBuf, source: DbErr },
    #[error("{} is not empty: choose another folder", .0.display())]
    NotEmpty(PathBuf),
    #[error("{} is not a whole backup: {reason}", path.display())]
    NotWhole { path: PathBuf, reason: String },
    #[error("{} has more than {FILES_MAX} files: it is not a data folder", .0.display())]
    TooMany(PathBuf),
}

fn at(path: &Path) -> impl FnOnce(io::Error) -> BackupError {
    move |source| BackupError::File { path: path.to_owned(), source }
}

/// `file` with `end` appended to its name.
pub(crate) fn beside(file: &Path, end: &str) -> PathBuf {
    let mut name = file.as_os_str().to_owned();
    name.push(end);
    PathBuf::from(name)
}

/// Whether a backup skips this file: it is run-time state, can be regenerated, or was replaced by an earlier restore.
fn is_left_out(name: &str) -> bool {
    let ends = ["-wal", "-shm", ".lock", ".seen", ".new", ".log", ".log.1", ".csv", BEFORE_UPGRADE];
    ends.iter().any(|end| name.ends_with(end))
        || ["node.state", "ballast", "training", "exchange-spool"].contains(&name)
        || name.starts_with(REPLACED)
}

/// The relative paths of the files to back up.
fn files(folder: &Path) -> Result<Vec<PathBuf>, BackupError> {
    let (mut found, mut folders) = (Vec::new(), vec![PathBuf::new()]);
    while let Some(inner) = folders.pop() {
        let outer = folder.join(&inner);
        for entry in fs::read_dir(&outer).map_err(at(&outer))? {
            let entry = entry.map_err(at(&outer))?;
            let path = inner.join(entry.file_name());
            let is_folder = entry.file_type().map_err(at(&outer))?.is_dir();
            match is_left_out(&entry.file_name().to_string_lossy()) {
                true => {}
                false if is_folder => folders.push(path),
                false => found.push(path),
            }
            if found.len() + folders.len() > FILES_MAX {
                return Err(BackupError::TooMany(folder.to_owned()));
            }
        }
    }
    found.sort();
    Ok(found)
}

/// Copy the data folder of a node, which may be running, into a new folder. Returns how many files were copied.
pub async fn back_up(data: &Path, to: &Path) -> Result<usize, BackupError> {
    if fs::read_dir(to).is_ok_and(|mut entries| entries.next().is_some()) {
        return Err(BackupError::NotEmpty(to.to_owned()));
    }
    let files = files(data)?;
    let mut list = String::new();
    for file in &files {
        let (from, copy) = (data.join(file), to.join(file));
        let folder = copy.parent().unwrap_or(to);
        fs::create_dir_all(folder).map_err(at(folder))?;
        if file.extension().is_some_and(|end| end == "sqlite") {
            let failed = |source| BackupError::Database { path: from.clone(), source };
            let mut options = ConnectOptions::new(format!("sqlite://{}?mode=ro", from.display()));
            options.max_connections(1).sqlx_logging(false);
            let database = sea_orm::Database::connect(options).await.map_err(failed)?;
            copy_database(&database, &copy).await.map_err(failed)?;
            database.close().await.map_err(failed)?;
        } else {
            fs::copy(&from, &copy).map_err(at(&from))?;
            sync(&copy)?;
        }
        let bytes = fs::metadata(&copy).map_err(at(&copy))?.len();
        list += &format!("{bytes} {}\n", file.display());
    }
    let listed = to.join(LIST);
    fs::write(&listed, list).map_err(at(&listed))?;
    sync(&listed)?;
    sync(to)?;
    Ok(files.len())
}

/// Restore a backup into the data folder of a stopped node. Existing files are moved to a subfolder, whose path is
/// returned if there were any.
pub fn put_back(from: &Path, data: &Path) -> Result<Option<PathBuf>, BackupError> {
    put_back_part(from, Path::new(""), data)
}

/// Like [`put_back`], with only the folder `part` of the backup.
pub(crate) fn put_back_part(from: &Path, part: &Path, data: &Path) -> Result<Option<PathBuf>, BackupError> {
    let not_whole = |reason: String| BackupError::NotWhole { path: from.to_owned(), reason };
    let list = fs::read_to_string(from.join(LIST)).map_err(|_| not_whole(format!("it has no file {LIST}")))?;
    let mut files = Vec::new();
    for line in list.lines() {
        let (bytes, file) = line.split_once(' ').ok_or_else(|| not_whole(format!("{LIST} cannot be read")))?;
        let is_there = fs::metadata(from.join(file)).is_ok_and(|found| found.len().to_string() == bytes);
        let is_inside = Path::new(file).components().all(|part| matches!(part, std::path::Component::Normal(_)));
        if !is_there || !is_inside {
            return Err(not_whole(format!("{file} is missing or has changed")));
        }
        files.extend(Path::new(file).strip_prefix(part).ok());
    }
    if files.is_empty() && !list.is_empty() {
        return Err(not_whole(format!("{LIST} does not list {}", part.display())));
    }
    fs::create_dir_all(data).map_err(at(data))?;
    let aside = set_aside(data)?;
    for file in files {
        let (copy, path) = (from.join(part).join(file), data.join(file));
        let folder = path.parent().unwrap_or(data);
        fs::create_dir_all(folder).map_err(at(folder))?;
        fs::copy(&copy, &path).map_err(at(&copy))?;
        sync(&path)?;
    }
    sync(data)?;
    Ok(aside)
}

/// Move everything in a data folder into a folder within it, except locks, which are held.
fn set_aside(data: &Path) -> Result<Option<PathBuf>, BackupError> {
    let entries = fs::read_dir(data).map_err(at(data))?;
    let names = entries.map(|entry| entry.map(|entry| entry.file_name())).collect::<io::Result<Vec<_>>>();
    let is_kept = |name: &std::ffi::OsString| {
        name.to_string_lossy().starts_with(REPLACED) || name.to_string_lossy().ends_with(".lock")
    };
    let names: Vec<_> = names.map_err(at(data))?.into_iter().filter(|name| !is_kept(name)).collect();
    if names.is_empty() {
        return Ok(None);
    }
    let aside = (1..).map(|number| data.join(format!("{REPLACED}{number}"))).find(|folder| !folder.exists());
    let aside = aside.expect("there are fewer folders than numbers");
    fs::create_dir(&aside).map_err(at(&aside))?;
    for name in names {
        fs::rename(data.join(&name), aside.join(&name)).map_err(at(&data.join(&name)))?;
    }
    Ok(Some(aside))
}

/// Write a snapshot of a database to a file, atomically.
pub(crate) async fn copy_database(database: &DatabaseConnection, to: &Path) -> Result<(), DbErr> {
    let begun = beside(to, ".new");
    let failed = |error: BackupError| DbErr::Custom(error.to_string());
    fs::remove_file(&begun)
        .or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
        .map_err(at(&begun))
        .map_err(failed)?;
    let copy = Statement::from_sql_and_values(DbBackend::Sqlite, "VACUUM INTO ?", [begun.display().to_string().into()]);
    database.execute_raw(copy).await?;
    sync(&begun).map_err(failed)?;
    fs::rename(&begun, to).map_err(at(to)).map_err(failed)?;
    sync(to.parent().unwrap_or(Path::new("."))).map_err(failed)
}

fn sync(path: &Path) -> Result<(), BackupError> {
    File::open(path).and_then(|file| file.sync_all()).map_err(at(path))
}
