//! Tells that a command is new without asking the database, for which every waiter would have to wait.

use std::collections::BTreeSet;

use uuid::{Uuid, Version};

/// This covers some minutes of the busiest restaurant. A till whose clock lags more is only served a little slower.
const IDS_MAX: usize = 4_096;

/// Has every stored id that begins with its time and is greater than `horizon`.
pub(crate) struct RecentCommands {
    horizon: Uuid,
    ids: BTreeSet<Uuid>,
}

impl RecentCommands {
    pub(crate) fn after(horizon: Uuid) -> RecentCommands {
        RecentCommands { horizon, ids: BTreeSet::new() }
    }

    /// Returns false only if the id is certainly not stored. From then on it may be.
    pub(crate) fn check_and_add(&mut self, id: Uuid) -> bool {
        if id.get_version() != Some(Version::SortRand) || id <= self.horizon {
            return true;
        }
        let is_new = self.ids.insert(id);
        if self.ids.len() > IDS_MAX {
            self.horizon = self.ids.pop_first().unwrap_or(id);
        }
        !is_new
    }
}
