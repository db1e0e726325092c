//! Whether a server can store anything. Readiness asks, and so does a child of the tree, for the alarm.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use db::database::Database;
use runtime::concerns::{Concern, Concerns};
use runtime::disk::Disk;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DbBackend, DbErr};
use tokio::sync::Mutex;
use web::ops::ReadinessCheck;

const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// Anybody may ask for readiness, and must not be able to keep the writer busy that way.
const RESULT_LIFETIME: Duration = Duration::from_millis(500);
/// With less, a small write may still fit the log of a database while a batch of receipts does not.
const FREE_BYTES_MIN: u64 = 256 * 1024;

#[derive(Clone, Debug, thiserror::Error)]
enum StorageError {
    #[error("the disk is full")]
    DiskFull,
    #[error("the database: {0}")]
    Database(#[from] DbErr),
}

struct CheckResult {
    at: Instant,
    result: Result<(), StorageError>,
}

/// Clones share their state.
#[derive(Clone)]
pub struct StorageCheck {
    database: Database,
    disk: Disk,
    concerns: Concerns,
    last: Arc<Mutex<Option<CheckResult>>>,
}

impl StorageCheck {
    pub(crate) fn new(folder: &Path, database: &Database, concerns: Concerns) -> StorageCheck {
        let is_file = database.writer.get_database_backend() == DbBackend::Sqlite;
        let disk = if is_file { Disk::of(folder) } else { Disk::default() };
        StorageCheck { database: database.clone(), disk, concerns, last: Arc::default() }
    }

    pub(crate) fn monitor(self) -> ChildSpec<PeriodicTask> {
        PeriodicTask::spec("database/writes", CHECK_INTERVAL, CHECK_INTERVAL, async move || self.check().await)
    }

    /// The readiness of the node asks this.
    pub fn readiness_check(&self) -> ReadinessCheck {
        let storage = self.clone();
        Arc::new(move || {
            let storage = storage.clone();
            Box::pin(async move { storage.check().await.map_err(|error| error.to_string()) })
        })
    }

    async fn check(&self) -> Result<(), StorageError> {
        let mut last = self.last.lock().await;
        if let Some(last) = last.as_ref().filter(|last| last.at.elapsed() < RESULT_LIFETIME) {
            // The database may have gone since, and asking that costs the writer nothing.
            self.database.reader.ping().await?;
            return last.result.clone();
        }
        let result = match self.disk.space() {
            Some(space) if space.total > 0 && space.total - space.used < FREE_BYTES_MIN => Err(StorageError::DiskFull),
            _ => self.database.takes_writes().await.map_err(StorageError::from),
        };
        self.concerns.set(Concern::StorageFailed, result.as_ref().err().map(ToString::to_string));
        *last = Some(CheckResult { at: Instant::now(), result: result.clone() });
        result
    }
}
