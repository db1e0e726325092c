//! Blocking work on folders: lists their files, puts processed ones aside, and deletes abandoned uploads.

use std::fs::{self, Metadata};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// Processed files that stay in `done/`.
const ARCHIVED_MAX: usize = 100;
const FILES_MAX: usize = 100_000;
const SPOOL_RETENTION: Duration = Duration::from_secs(86_400);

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
