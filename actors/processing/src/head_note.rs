//! A file next to the book that records its last block number. A book that ends earlier was restored from a backup.
//!
//! This works only if backups omit the file. Otherwise tills and the root detect a restore, or the operator declares
//! it.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::blocks::BlockFeed;

/// Minimum interval between writes. Any backup is older than this.
const INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone, Debug)]
pub struct HeadNote {
    file: PathBuf,
}

impl HeadNote {
    pub fn beside(book: &Path) -> HeadNote {
        HeadNote { file: book.with_extension("seen") }
    }

    /// Whether `head` is below the recorded block number.
    pub fn is_older(&self, head: u64) -> bool {
        match std::fs::read_to_string(&self.file) {
            Ok(text) => text.trim().parse::<u64>().is_ok_and(|seen| seen > head),
            Err(_) => false,
        }
    }

    /// Declare that the book was restored from a backup. Its next start acts on it.
    pub fn declare_restored(&self) -> io::Result<()> {
        self.write(u64::MAX)
    }

    fn write(&self, block: u64) -> io::Result<()> {
        let new = self.file.with_extension("new");
        std::fs::write(&new, block.to_string())?;
        std::fs::rename(new, &self.file)
    }

    /// Keep the file up to date.
    pub async fn update_periodically(self, blocks: BlockFeed) {
        let mut listener = blocks.listen();
        loop {
            listener.notified().await;
            if let Err(error) = self.write(blocks.last()) {
                tracing::warn!(%error, file = %self.file.display(), "the last block number could not be saved");
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }
}
