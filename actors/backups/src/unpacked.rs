//! Finds the backup that a person has named. An encrypted one is unpacked into a folder for as long as it is needed.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context;
use chrono::NaiveDateTime;
use clap::Args;
use db::database::Location;
use migrations::ServerMigrator;
use runtime::clock::{Clock, MINUTE_MS};

use crate::machine::SETTINGS_FOLDER;
use crate::manifest::{BackupLabel, open_to_read};
use crate::manifest::{LABEL_FILE, LIST_FILE};
use crate::repository::{BackupPlace, NamedBackup, RecoveryKey, Repository, RepositoryError, S3Bucket};
use crate::setup;

/// A backup skips a folder with such a name.
pub(crate) const FOLDER: &str = "unpacked-backup.new";
const TIME_FORMAT: &str = "%Y-%m-%dT%H:%M";
const TIMES_LISTED_MAX: usize = 30;

/// This file in a server's folder names the folder that a new computer was restored from, until its scheduler has read it.
pub const ORIGIN_FILE: &str = "restored-from.txt";

/// Its folder is deleted when it is dropped.
pub struct UnpackedBackup {
    folder: PathBuf,
    at_ms: i64,
}

impl UnpackedBackup {
    /// Unpacks and verifies the newest backup that is not after `until_ms`, in a new folder within `scratch`.
    pub async fn fetch(
        place: &BackupPlace,
        key: RecoveryKey,
        until_ms: i64,
        scratch: &Path,
    ) -> Result<UnpackedBackup, RepositoryError> {
        UnpackedBackup::fetch_from(&Repository::new(place, key)?, until_ms, scratch).await
    }

    pub(crate) async fn fetch_from(
        repository: &Repository,
        until_ms: i64,
        scratch: &Path,
    ) -> Result<UnpackedBackup, RepositoryError> {
        let snapshot = repository.find(until_ms).await?;
        let unpacked = UnpackedBackup { folder: scratch.join(FOLDER), at_ms: snapshot.at_ms };
        fs::remove_dir_all(&unpacked.folder).ok();
        repository.unpack(snapshot, &unpacked.folder).await?;
        Ok(unpacked)
    }

    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Only the backup of a folder from the first run or from `join` has its settings.
    pub fn has_settings(&self) -> bool {
        self.folder.join(SETTINGS_FOLDER).is_dir()
    }

    /// Names the program that has made it, if this one could not open its servers' databases.
    pub async fn later_software(&self) -> Option<String> {
        let label = BackupLabel::read(&self.folder).ok()??;
        for folder in label.nodes.values() {
            for name in ["hq.sqlite", "store.sqlite"] {
                let Ok(database) = open_to_read(&Location::File(self.folder.join(folder).join(name))).await else {
                    continue;
                };
                let is_later = db::database::is_from_later_version::<ServerMigrator>(&database).await;
                database.close().await.ok();
                if is_later {
                    return Some(label.software);
                }
            }
        }
        None
    }

    /// When the backup was made, in Unix milliseconds.
    pub fn at_ms(&self) -> i64 {
        self.at_ms
    }
}

impl Drop for UnpackedBackup {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.folder).ok();
    }
}

/// Opens an encrypted backup. The keys of a bucket are in AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION.
#[derive(Debug, Default, Args)]
pub struct EncryptedBackupArgs {
    /// The recovery key of an encrypted backup, if this machine no longer has it.
    #[arg(long, env = "OPENSTORE_RECOVERY_KEY", hide_env_values = true)]
    pub recovery_key: Option<String>,
    /// Take the newest encrypted backup up to this time of the machine, such as 2027-01-31T18:00.
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub until: Option<NaiveDateTime>,
}

fn parse_time(text: &str) -> Result<NaiveDateTime, chrono::ParseError> {
    NaiveDateTime::parse_from_str(&text.replace(' ', "T"), TIME_FORMAT)
}

/// Lists the backups that somebody may choose after `error`, the last one first, on this machine's clock. `until_ms` is
/// the time that was asked for.
pub async fn backup_times(
    place: &BackupPlace,
    key: RecoveryKey,
    error: &RepositoryError,
    until_ms: i64,
) -> Vec<NaiveDateTime> {
    let mut snapshots = async { Repository::new(place, key)?.snapshots().await }.await.unwrap_or_default();
    if matches!(error, RepositoryError::Damaged(_)) {
        // A backup is chosen by its minute, so the damaged one's minute would lead to it again.
        let damaged = snapshots.iter().find(|snapshot| snapshot.at_ms <= until_ms);
        let minute_ms = damaged.map_or(until_ms, |damaged| damaged.at_ms - damaged.at_ms.rem_euclid(MINUTE_MS));
        snapshots.retain(|snapshot| snapshot.at_ms < minute_ms);
    }
    snapshots.dedup_by_key(|snapshot| snapshot.at_ms.div_euclid(MINUTE_MS));
    let clock = Clock::system();
    snapshots.iter().take(TIMES_LISTED_MAX).map(|snapshot| clock.local(snapshot.at_ms).naive_local()).collect()
}

/// Returns the last millisecond of a minute on this machine's clock.
pub fn end_of_minute_ms(minute: NaiveDateTime) -> i64 {
    Clock::system().instant_from(minute).timestamp_millis() + 59_999
}

/// Reads where somebody says that backups are: a folder, or the address of a bucket or of a head office.
pub fn place_of(bucket: S3Bucket) -> BackupPlace {
    let address = bucket.address.trim().trim_end_matches('/');
    match address.split_once("://") {
        Some((_, host)) if !host.contains('/') && bucket.access_key.is_empty() => {
            BackupPlace::HeadOfficeAt(address.to_owned())
        }
        Some(_) => BackupPlace::S3(bucket),
        None => BackupPlace::Folder(NamedBackup::of(bucket.address.into()).place),
    }
}

impl EncryptedBackupArgs {
    /// Returns `None` for a plain backup. `key_folder` is that of the machine's server, if there still is one.
    pub async fn unpack(
        &self,
        from: &Path,
        key_folder: Option<&Path>,
        scratch: &Path,
    ) -> anyhow::Result<Option<UnpackedBackup>> {
        let variable = |name| std::env::var(name).unwrap_or_default();
        let place = place_of(S3Bucket {
            address: from.to_string_lossy().into(),
            region: variable("AWS_REGION"),
            access_key: variable("AWS_ACCESS_KEY_ID"),
            secret_key: variable("AWS_SECRET_ACCESS_KEY"),
        });
        let is_plain = [LIST_FILE, LABEL_FILE].iter().any(|file| from.join(file).exists());
        if matches!(&place, BackupPlace::Folder(folder) if is_plain || !Repository::is_any_in(folder)) {
            return Ok(None);
        }

        let key: RecoveryKey = match &self.recovery_key {
            Some(typed) => typed.parse()?,
            None => key_folder.and_then(setup::key_in).context("this backup is encrypted: give its --recovery-key")?,
        };
        let until_ms = self.until.map(end_of_minute_ms).or(NamedBackup::of(from.to_owned()).at_ms).unwrap_or(i64::MAX);
        match UnpackedBackup::fetch(&place, key.clone(), until_ms, scratch).await {
            Err(error @ (RepositoryError::TooEarly | RepositoryError::ReplacedKey | RepositoryError::Damaged(_))) => {
                let times = backup_times(&place, key, &error, until_ms).await;
                anyhow::ensure!(!times.is_empty(), "{error}. This place has no backup of an earlier minute");
                let times = Vec::from_iter(times.iter().map(|time| time.format(TIME_FORMAT).to_string()));
                anyhow::bail!("{error}. With --until you can choose among: {}", times.join(", "))
            }
            fetched => Ok(Some(fetched?)),
        }
    }
}
