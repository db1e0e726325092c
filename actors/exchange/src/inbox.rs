//! Remembers the files at a partner's `from` between polls, to tell when each has stopped changing.

use std::collections::HashMap;
use std::path::PathBuf;

use tokio::time::Instant;

use crate::folder::FileStamp;

/// Remembers what earlier polls have found.
#[derive(Default)]
pub(crate) struct Inbox {
    pub(crate) files: HashMap<PathBuf, SeenFile>,
    /// The hash of the last download.
    pub(crate) fetched: Option<String>,
}

pub(crate) struct SeenFile {
    stamp: FileStamp,
    pub(crate) since: Instant,
    /// The file was refused, or is an export of ours. It is left alone until it changes.
    pub(crate) is_skipped: bool,
}

impl Inbox {
    pub(crate) fn retry_refused(&mut self) {
        self.fetched = None;
        for seen in self.files.values_mut() {
            seen.is_skipped = false;
        }
    }

    /// Forgets the files that are gone. A new or changed one counts as first seen `now`.
    pub(crate) fn refresh(&mut self, files: &[(FileStamp, PathBuf)], now: Instant) {
        let mut before = std::mem::take(&mut self.files);
        for (stamp, path) in files {
            let unchanged = before.remove(path).filter(|seen| seen.stamp == *stamp);
            let seen = unchanged.unwrap_or(SeenFile { stamp: *stamp, since: now, is_skipped: false });
            self.files.insert(path.clone(), seen);
        }
    }
}
