//! Fetches the backup that the owner names on the first page, and leaves it for the next start.

use std::path::Path;
use std::time::Duration;

use backups::machine::SETTINGS_FOLDER;
use backups::repository::{BackupPlace, RecoveryKey, RepositoryError, S3Bucket};
use backups::unpacked::{ORIGIN_FILE, UnpackedBackup, backup_times, end_of_minute_ms, place_of};
use business::setup::{FetchedBackup, FirstRun, RestoreFailure, RestoreRequest};
use chrono::NaiveDateTime;

use crate::settings::{self, FETCHED_BACKUP, FILE_IN_FOLDER};

/// The page asks every two seconds, and must learn that the backup is whole before the process stops.
const LAST_PAGE_WAIT: Duration = Duration::from_secs(4);

/// Returns once [`FETCHED_BACKUP`] has a whole backup.
pub(super) async fn wait_for_backup(first_run: &FirstRun) {
    first_run.wait_for_restore(fetch).await;
    tokio::time::sleep(LAST_PAGE_WAIT).await;
}

async fn fetch(asked: RestoreRequest) -> Result<FetchedBackup, RestoreFailure> {
    let RestoreRequest { place, access_key, secret_key, region, recovery_key, until } = asked;
    let place = place_of(S3Bucket { address: place, region, access_key, secret_key });
    let key: RecoveryKey = recovery_key.parse().map_err(|_| RestoreFailure::MistypedKey)?;
    let until_ms = until.map_or(i64::MAX, end_of_minute_ms);
    let unpacked = match UnpackedBackup::fetch(&place, key.clone(), until_ms, Path::new(".")).await {
        Ok(unpacked) => unpacked,
        // A place that does not answer is not asked again.
        Err(error @ RepositoryError::Other(_)) => return Err(explain(error, Vec::new())),
        Err(error) => {
            let times = backup_times(&place, key, &error, until_ms).await;
            return Err(explain(error, times));
        }
    };

    if !unpacked.has_settings() {
        let why = "it is of a head office or a machine with its own settings: use the command `restore`, as its key sheet says";
        return Err(RestoreFailure::Unreadable(why.to_owned()));
    }
    if let Some(software) = unpacked.later_software().await {
        return Err(RestoreFailure::LaterVersion { software });
    }
    if let BackupPlace::Folder(folder) = &place
        && let Some(folder) = std::path::absolute(folder).ok().as_deref().and_then(Path::to_str)
    {
        // Without it the owner only has to choose the place again.
        std::fs::write(ORIGIN_FILE, folder).ok();
    }
    std::fs::rename(unpacked.folder(), FETCHED_BACKUP)
        .map_err(|error| RestoreFailure::Unreadable(error.to_string()))?;
    Ok(FetchedBackup { at_ms: unpacked.at_ms(), pages_port: port_of_chain_store() })
}

/// A chain's store has no head office, and serves its pages where its tills connect.
fn port_of_chain_store() -> Option<u16> {
    let restored = settings::read(&Path::new(FETCHED_BACKUP).join(SETTINGS_FOLDER).join(FILE_IN_FOLDER)).ok()?;
    restored.listen.rsplit_once(':').filter(|_| restored.head_office.is_none())?.1.parse().ok()
}

fn explain(error: RepositoryError, times: Vec<NaiveDateTime>) -> RestoreFailure {
    match error {
        RepositoryError::MistypedKey => RestoreFailure::MistypedKey,
        RepositoryError::OtherKey => RestoreFailure::OtherKey,
        RepositoryError::NoBackups => RestoreFailure::NoBackups,
        RepositoryError::ReplacedKey => RestoreFailure::ReplacedKey { times },
        RepositoryError::TooEarly => RestoreFailure::TooEarly { times },
        RepositoryError::Damaged(file) => RestoreFailure::Damaged { file, times },
        RepositoryError::Other(error) => RestoreFailure::Unreadable(format!("{error:#}")),
    }
}
