//! Scheduled backups as whole plain folders, for an installation that made them before it could make encrypted ones.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use chrono::DateTime;
use runtime::disk::{Disk, SCARCE_PERCENT};
use tokio::task::spawn_blocking;

use crate::copying;
use crate::machine::BackupMachine;
use crate::manifest::BackupLabel;
use crate::schedule::{BackupSchedule, StoredBackup};

/// Old backups go early when a new one would fill more of their disk, but never the newest.
const CROWDED_PERCENT: u64 = 90;

pub(crate) struct PlainCopies {
    pub(crate) folder: PathBuf,
    /// Begins the names of this machine's backups. Nothing else in their folder is ever deleted.
    pub(crate) prefix: String,
}

impl PlainCopies {
    /// The newest comes first.
    pub(crate) async fn stored(&self) -> anyhow::Result<Vec<StoredBackup>> {
        let folder = self.folder.clone();
        let prefix = self.prefix.clone();
        let mut stored = spawn_blocking(move || list_backups(&folder, &prefix)).await?;
        // One that is dated ahead was made under a wrong clock. It must not count as the newest for ever.
        let future_ms = crate::now_ms() + 60_000;
        stored.sort_by_key(|backup| (backup.at_ms > future_ms, -backup.at_ms));
        Ok(stored)
    }

    pub(crate) async fn make_and_rotate(
        &self,
        machine: &BackupMachine,
        schedule: &BackupSchedule,
    ) -> anyhow::Result<()> {
        let PlainCopies { folder, prefix } = self;
        let unfinished = folder.join(format!("{prefix}unfinished.new"));
        remove(unfinished.clone()).await.ok();
        self.make_room(machine).await?;

        let result = copying::back_up(machine, &unfinished, schedule.postgres_handling()).await;
        if result.is_err() {
            remove(unfinished.clone()).await.ok();
        }
        let at = DateTime::from_timestamp_millis(result?.at_ms).unwrap_or_default();
        let finished = folder.join(format!("{prefix}{}", at.format("%Y%m%dT%H%M%SZ")));
        // Somebody may press the button twice within a second.
        remove(finished.clone()).await.ok();
        fs::rename(&unfinished, &finished)?;
        tracing::info!(folder = %finished.display(), "a backup was made and verified");

        let stored = self.stored().await?;
        let outdated = schedule.outdated(&Vec::from_iter(stored.iter().map(|backup| backup.at_ms)));
        for backup in stored.into_iter().filter(|backup| outdated.contains(&backup.at_ms)) {
            remove(backup.folder).await?;
        }
        Ok(())
    }

    /// Backups often share a disk with a till, which stops selling when that is full.
    async fn make_room(&self, machine: &BackupMachine) -> anyhow::Result<()> {
        let folder = &self.folder;
        let mut stored = self.stored().await?;
        let data = machine.data.clone();
        let data_bytes = spawn_blocking(move || data_size(&data)).await??;
        let needed = stored.first().map_or(0, |newest| newest.bytes).max(data_bytes);
        let disk = Disk::of(folder);
        let percent_after = |freed: u64| {
            disk.space().filter(|space| space.total > 0).map_or(0, |space| space.percent_after(needed, freed))
        };

        let older_bytes = stored.iter().skip(1).map(|backup| backup.bytes).sum();
        ensure!(
            percent_after(older_bytes) < SCARCE_PERCENT,
            "the disk of {} has no room for another backup",
            folder.display()
        );

        // If other files have crowded the disk, deleting every old backup would not help.
        let limit = if percent_after(older_bytes) < CROWDED_PERCENT { CROWDED_PERCENT } else { SCARCE_PERCENT };
        while percent_after(0) >= limit
            && stored.len() > 1
            && let Some(oldest) = stored.pop()
        {
            tracing::warn!(folder = %oldest.folder.display(), "an old backup is deleted early to make room");
            remove(oldest.folder).await?;
        }
        Ok(())
    }
}

/// Lists the finished backups with this prefix. Anything that cannot be read is skipped.
fn list_backups(folder: &Path, prefix: &str) -> Vec<StoredBackup> {
    let Ok(entries) = fs::read_dir(folder) else { return Vec::new() };
    let mut backups = Vec::new();
    for entry in entries.flatten() {
        let Ok(name) = entry.file_name().into_string() else { continue };
        let is_finished = name.strip_prefix(prefix).is_some_and(|time| time.ends_with('Z'));
        if is_finished && let Ok(Some(label)) = BackupLabel::read(&entry.path()) {
            backups.push(StoredBackup { folder: entry.path(), at_ms: label.at_ms, bytes: label.bytes });
        }
    }
    backups
}

fn data_size(data: &Path) -> anyhow::Result<u64> {
    let files = copying::files(data)?;
    Ok(files.iter().filter_map(|file| data.join(file).metadata().ok()).map(|metadata| metadata.len()).sum())
}

async fn remove(folder: PathBuf) -> anyhow::Result<()> {
    tokio::fs::remove_dir_all(&folder).await.with_context(|| format!("{} cannot be deleted", folder.display()))
}
