//! The schedule of backups: how often they are made, where they go, and which old ones are kept.

use std::collections::BTreeSet;
use std::path::PathBuf;

use runtime::clock::DAY_MS;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::copying::PostgresHandling;

/// Backups go here, within the data folder, unless the schedule names a folder.
pub(crate) const DEFAULT_FOLDER: &str = "backups";

/// The table `[backup]` of the settings, or what was set on the page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BackupSchedule {
    /// 0 turns it off.
    pub every_minutes: u32,
    /// Plain copies go to this folder, which must exist, until a place for encrypted backups is chosen.
    pub folder: Option<PathBuf>,
    /// So many of the newest are kept, and at least one.
    pub keep_last: u32,
    /// The last one of a day is kept for so many days that have one.
    pub keep_days: u32,
    /// False leaves a database on PostgreSQL to its own archive.
    pub pg_dump: bool,
}

impl Default for BackupSchedule {
    fn default() -> BackupSchedule {
        BackupSchedule { every_minutes: 60, folder: None, keep_last: 12, keep_days: 14, pg_dump: true }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct StoredBackup {
    /// `restore` takes this.
    pub(crate) folder: PathBuf,
    pub(crate) at_ms: i64,
    /// What this backup has written. An encrypted one writes only what has changed.
    pub(crate) bytes: u64,
}

impl BackupSchedule {
    pub(crate) fn postgres_handling(&self) -> PostgresHandling {
        if self.pg_dump { PostgresHandling::Dumped } else { PostgresHandling::LeftOut }
    }

    /// Which of the backups of these times, newest first, are no longer kept. Days are those of UTC.
    pub fn outdated(&self, times_ms: &[i64]) -> Vec<i64> {
        let mut days = BTreeSet::new();
        let mut outdated = Vec::new();
        for (nth, &at_ms) in (0..).zip(times_ms) {
            let is_daily = days.insert(at_ms / DAY_MS) && days.len() <= self.keep_days as usize;
            let is_recent = nth < self.keep_last.max(1);
            if !is_daily && !is_recent {
                outdated.push(at_ms);
            }
        }
        outdated
    }
}
