//! Backups that run by themselves: when one is due, which old ones go, and the alarms about them.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use chrono::DateTime;
use db::database::Database;
use db::node_settings;
use program::feature::NodeContext;
use runtime::concerns::{Concern, Concerns};
use runtime::disk::{Disk, SCARCE_PERCENT};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use schemars::JsonSchema;
use serde::Serialize;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

use crate::copying::{self, PostgresHandling};
use crate::machine::BackupMachine;
use crate::manifest::BackupLabel;
use crate::now_ms;
use crate::schedule::{BackupSchedule, DEFAULT_FOLDER};

pub(crate) const SETTING: &str = "backup";
/// A machine that has just started has other work, and an owner may still be setting it up.
const FIRST_CHECK_AFTER: Duration = Duration::from_secs(50);
const CHECK_INTERVAL: Duration = Duration::from_secs(10);
const RETRY_AFTER_MS: i64 = 10 * MINUTE_MS;
const MINUTE_MS: i64 = 60_000;
/// Old backups go early when a new one would fill more of their disk, but never the newest.
const CROWDED_PERCENT: u64 = 90;

#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct StoredBackup {
    pub(crate) folder: PathBuf,
    pub(crate) at_ms: i64,
    pub(crate) bytes: u64,
}

/// Clones share their state.
#[derive(Clone)]
pub(crate) struct BackupScheduler {
    pub(crate) machine: BackupMachine,
    database: Database,
    concerns: Concerns,
    /// It is held while a backup is made, and has the time of the last attempt.
    last_attempt_ms: Arc<Mutex<i64>>,
}

impl BackupScheduler {
    pub(crate) fn new(context: &NodeContext, machine: BackupMachine) -> BackupScheduler {
        BackupScheduler {
            machine,
            database: context.database.clone(),
            concerns: context.tree.concerns(),
            last_attempt_ms: Arc::default(),
        }
    }

    pub(crate) fn chore(self, is_in_charge: Arc<dyn Fn() -> bool + Send + Sync>) -> ChildSpec<PeriodicTask> {
        let check = async move || if is_in_charge() { self.check().await } else { Ok(()) };
        PeriodicTask::spec("backups/schedule", FIRST_CHECK_AFTER, CHECK_INTERVAL, check)
    }

    pub(crate) async fn schedule(&self) -> anyhow::Result<BackupSchedule> {
        match &self.machine.schedule {
            Some(schedule) => Ok(schedule.clone()),
            None => Ok(node_settings::read(&self.database.reader, SETTING).await?),
        }
    }

    pub(crate) fn folder(&self, schedule: &BackupSchedule) -> PathBuf {
        let folder = schedule.folder.clone().unwrap_or_else(|| self.machine.data.join(DEFAULT_FOLDER));
        std::path::absolute(&folder).unwrap_or(folder)
    }

    /// Begins the names of this machine's scheduled backups. Nothing else in their folder is ever deleted.
    async fn prefix(&self) -> anyhow::Result<String> {
        // Every single shop is a "head office", and several may share a disk.
        let key_id = crate::batches::OwnTrail::new(self.database.clone()).head().await?.key_id;
        Ok(format!("{}-{key_id:.6}-", self.machine.name().replace(' ', "-")))
    }

    /// The newest first.
    pub(crate) async fn stored(&self, schedule: &BackupSchedule) -> anyhow::Result<Vec<StoredBackup>> {
        let folder = self.folder(schedule);
        let prefix = self.prefix().await?;
        let mut stored = spawn_blocking(move || list_backups(&folder, &prefix)).await?;
        // One that is dated ahead was made under a wrong clock. It must not count as the newest for ever.
        stored.sort_by_key(|backup| (backup.at_ms > now_ms() + MINUTE_MS, -backup.at_ms));
        Ok(stored)
    }

    async fn check(&self) -> anyhow::Result<()> {
        let schedule = self.schedule().await?;
        if schedule.every_minutes == 0 {
            self.concerns.set(Concern::BackupFailed, None);
            self.concerns.set(Concern::BackupOld, None);
            return Ok(());
        }

        let interval_ms = i64::from(schedule.every_minutes) * MINUTE_MS;
        let newest_ms = self.stored(&schedule).await?.first().map_or(0, |newest| newest.at_ms);
        // A folder that has just been chosen gets its first backup at once.
        let has_failed = self.concerns.current().contains_key(&Concern::BackupFailed);
        let age_ms = move || (now_ms() - newest_ms).abs();
        // The probe goes on if this chore hangs on a disk that does not answer.
        self.concerns.watch(Concern::BackupOld, move || (age_ms() > 2 * interval_ms).then(String::new));

        let since_attempt_ms = (now_ms() - *self.last_attempt_ms.lock().await).abs();
        if age_ms() >= interval_ms && (!has_failed || since_attempt_ms >= RETRY_AFTER_MS.min(interval_ms)) {
            self.back_up().await?;
        }
        Ok(())
    }

    /// Makes a backup now, whatever the schedule says.
    pub(crate) async fn back_up(&self) -> anyhow::Result<()> {
        let mut last_attempt_ms = self.last_attempt_ms.try_lock().ok().context("a backup is being made already")?;
        *last_attempt_ms = now_ms();
        let result = self.make_and_rotate().await.map_err(|error| anyhow::anyhow!("{error:#}"));
        self.concerns.set(Concern::BackupFailed, result.as_ref().err().map(ToString::to_string));
        result.inspect(|()| self.concerns.set(Concern::BackupOld, None))
    }

    async fn make_and_rotate(&self) -> anyhow::Result<()> {
        let schedule = self.schedule().await?;
        let folder = self.folder(&schedule);
        if schedule.folder.is_none() {
            copying::make_private_folder(&folder)?;
        }
        ensure!(folder.is_dir(), "the folder {} does not exist", folder.display());
        let prefix = self.prefix().await?;
        let unfinished = folder.join(format!("{prefix}unfinished.new"));
        remove(unfinished.clone()).await.ok();
        self.make_room(&folder, self.stored(&schedule).await?).await?;

        let postgres = if schedule.pg_dump { PostgresHandling::Dumped } else { PostgresHandling::LeftOut };
        let result = copying::back_up(&self.machine, &unfinished, postgres).await;
        if result.is_err() {
            remove(unfinished.clone()).await.ok();
        }
        let at = DateTime::from_timestamp_millis(result?.at_ms).unwrap_or_default();
        let finished = folder.join(format!("{prefix}{}", at.format("%Y%m%dT%H%M%SZ")));
        // Somebody may press the button twice within a second.
        remove(finished.clone()).await.ok();
        fs::rename(&unfinished, &finished)?;
        tracing::info!(folder = %finished.display(), "a backup was made and verified");

        let stored = self.stored(&schedule).await?;
        let outdated = schedule.outdated(&Vec::from_iter(stored.iter().map(|backup| backup.at_ms)));
        for backup in stored.into_iter().filter(|backup| outdated.contains(&backup.at_ms)) {
            remove(backup.folder).await?;
        }
        Ok(())
    }

    /// Backups often share a disk with a till, which stops selling when that is full.
    async fn make_room(&self, folder: &Path, mut stored: Vec<StoredBackup>) -> anyhow::Result<()> {
        let data = self.machine.data.clone();
        let data_bytes = spawn_blocking(move || data_size(&data)).await??;
        let needed = stored.first().map_or(0, |newest| newest.bytes).max(data_bytes);
        let disk = Disk::of(folder);
        let percent_after = |freed: u64| {
            disk.space()
                .and_then(|space| ((space.used + needed).saturating_sub(freed) * 100).checked_div(space.total))
                .unwrap_or(0)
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
