//! Blocking work on folders: a file appears whole and durably, and processed files are put aside.

use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use crate::batch::ExportBatch;
use crate::format::ExchangeFormat;

/// Processed files that stay in `done/`.
const ARCHIVED_MAX: usize = 100;
const FILES_MAX: usize = 100_000;
const SPOOL_RETENTION: Duration = Duration::from_secs(86_400);
const STAGED_FILE: &str = ".part";

#[derive(Debug, thiserror::Error)]
#[error("the partner has not collected {0} yet")]
pub(crate) struct NotCollected(String);

/// Tells one version of a file from the next.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct FileStamp {
    modified: Option<SystemTime>,
    pub(crate) bytes: u64,
}

impl FileStamp {
    pub(crate) fn of(metadata: &Metadata) -> FileStamp {
        FileStamp { modified: metadata.modified().ok(), bytes: metadata.len() }
    }
}

/// The regular files of `folder`, without hidden and temporary ones. Links are not followed.
pub(crate) fn list(folder: &Path) -> io::Result<Vec<(FileStamp, PathBuf)>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().to_lowercase();
        if name.starts_with(['.', '~']) || [".tmp", ".part", ".filepart"].iter().any(|end| name.ends_with(end)) {
            continue;
        }
        // A file may vanish between the listing and this.
        if let Ok(metadata) = entry.metadata()
            && metadata.is_file()
        {
            files.push((FileStamp::of(&metadata), entry.path()));
        }
        if files.len() > FILES_MAX {
            return Err(io::Error::other(format!("the folder has more than {FILES_MAX} files")));
        }
    }
    Ok(files)
}

/// Files that were written together often have the same time; then their names decide.
pub(crate) fn oldest_first(files: &mut [(FileStamp, PathBuf)]) {
    files.sort_by_cached_key(|(stamp, path)| (stamp.modified, path.clone()));
}

/// Move `file` into `done/` beside it, which keeps the newest hundred files.
pub fn archive(file: &Path) -> io::Result<()> {
    let done = file.with_file_name("done");
    fs::create_dir_all(&done)?;
    let mut archived = list(&done)?;
    oldest_first(&mut archived);
    for (_, old) in archived.iter().rev().skip(ARCHIVED_MAX - 1) {
        fs::remove_file(old)?;
    }
    fs::rename(file, done.join(file.file_name().unwrap_or_default()))
}

/// The staging folder is inside `to`, so that the move out of it is atomic.
fn staging(to: &Path, id: &str) -> PathBuf {
    to.join(format!(".{id}.tmp"))
}

pub(crate) fn stage(to: &Path, id: &str, mut content: File) -> anyhow::Result<()> {
    unstage(to, id)?;
    let staging = staging(to, id);
    fs::create_dir(&staging)?;
    let mut file = File::create(staging.join(STAGED_FILE))?;
    io::copy(&mut content, &mut file)?;
    file.sync_all()?;
    sync(&staging)?;
    Ok(sync(to)?)
}

/// Fails while `to` is away: then nobody can tell.
pub(crate) fn is_staged(to: &Path, id: &str) -> anyhow::Result<bool> {
    fs::metadata(to)?;
    Ok(staging(to, id).try_exists()?)
}

/// Move the staged file to its name, unless that has happened.
pub(crate) fn publish(to: &Path, format: &dyn ExchangeFormat, batch: &ExportBatch) -> anyhow::Result<()> {
    let staging = staging(to, &batch.id.to_string());
    let name = format.file_name(batch);
    let staged = staging.join(STAGED_FILE);
    let target = to.join(&name);
    if staged.try_exists()? {
        // A file with this batch's label holds the same documents.
        if !name.contains(&batch.label()) && target.try_exists()? && !format.is_collected(&target) {
            return Err(NotCollected(name).into());
        }
        fs::rename(staged, target)?;
    } else {
        fs::metadata(staging)?;
    }
    Ok(sync(to)?)
}

pub(crate) fn unstage(to: &Path, id: &str) -> anyhow::Result<()> {
    match fs::remove_dir_all(staging(to, id)) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error.into()),
        _ => Ok(()),
    }
}

fn sync(folder: &Path) -> io::Result<()> {
    use ErrorKind::{InvalidInput, PermissionDenied, Unsupported};
    match File::open(folder).and_then(|folder| folder.sync_all()) {
        // Some network file systems cannot sync a folder.
        Err(error) if matches!(error.kind(), InvalidInput | PermissionDenied | Unsupported) => Ok(()),
        synced => synced,
    }
}

/// Delete abandoned uploads.
pub(crate) fn sweep(spool: &Path) -> anyhow::Result<()> {
    for entry in fs::read_dir(spool)? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        if metadata.modified()?.elapsed().is_ok_and(|age| age > SPOOL_RETENTION) {
            if metadata.is_dir() {
                fs::remove_dir_all(entry.path())?;
            } else {
                fs::remove_file(entry.path())?;
            }
        }
    }
    Ok(())
}
