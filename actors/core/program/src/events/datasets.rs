//! Events about the rows of a dataset. They follow its versions, so they miss no writer: pages, imports, partners'
//! files, commands that ran while the node was stopped, and restores.

use std::collections::BTreeMap;
use std::time::Duration;

use db::database::Database;
use db::node_settings;
use link::datasets::{self, encoded};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::DbErr;
use serde::Serialize;
use serde_json::{Value, json};

use super::{Event, EventPublisher};
use crate::feature::NodeContext;

/// This setting has the last version that was told of each dataset.
const CURSORS: &str = "announced_versions";
const ROWS_PER_EVENT: u64 = 1_000;
/// Changes that follow each other this quickly come as one event.
const GATHER_FOR: Duration = Duration::from_millis(500);

/// Holds the keys of at most 1,000 rows.
#[derive(Serialize)]
pub struct ChangedRows<Key = String> {
    pub changed: Vec<Key>,
    pub removed: Vec<Key>,
}

impl<Key: Serialize> ChangedRows<Key> {
    /// Is the [`Event::after_restore`] of such keys: any of the rows may be back, or gone.
    pub fn all_as_changed(&self) -> Value {
        json!(ChangedRows { changed: self.changed.iter().chain(&self.removed).collect(), removed: Vec::new() })
    }
}

pub trait RowsEvent: Event + From<ChangedRows> + 'static {
    const DATASET: &'static str;
}

/// Declares a [`RowsEvent`] whose `data` is the [`ChangedRows`] themselves. Its name is also that of its kind.
#[macro_export]
macro_rules! rows_event {
    ($(#[$doc:meta])* $name:ident of $dataset:expr) => {
        $(#[$doc])*
        #[derive(serde::Serialize)]
        pub(crate) struct $name($crate::events::ChangedRows);

        impl From<$crate::events::ChangedRows> for $name {
            fn from(rows: $crate::events::ChangedRows) -> $name {
                $name(rows)
            }
        }

        impl $crate::events::Event for $name {
            const KIND: $crate::events::EventKind = $crate::events::EventKind::$name;

            fn store(&self) -> Option<&str> {
                None
            }

            fn after_restore(&self) -> Option<serde_json::Value> {
                Some(self.0.all_as_changed())
            }
        }

        impl $crate::events::RowsEvent for $name {
            const DATASET: &'static str = $dataset;
        }
    };
}

/// Returns the task that publishes these events. Any number of processes may run it.
pub fn follow_dataset<E: RowsEvent>(context: &NodeContext, path: &str) -> ChildSpec<PeriodicTask> {
    let database = context.database.clone();
    let events = context.events.clone();
    crate::follower::follower(path, &context.datasets_changed, GATHER_FOR, async move || {
        while publish_next::<E>(&database, &events).await? {}
        Ok::<_, DbErr>(())
    })
}

/// Returns false if there was nothing to tell.
async fn publish_next<E: RowsEvent>(database: &Database, events: &EventPublisher) -> Result<bool, DbErr> {
    let known: BTreeMap<String, u64> = node_settings::read(&database.reader, CURSORS).await?;
    let head = datasets::version(&database.reader, E::DATASET).await?;
    if known.get(E::DATASET).copied().unwrap_or(0) >= head {
        return Ok(false);
    }

    let transaction = database.begin().await?;
    let mut cursors = node_settings::read_for_update::<u64>(&transaction, CURSORS).await?;
    let cursor = cursors.entry(E::DATASET.to_owned()).or_default();
    let mut rows = Vec::new();
    if events.is_wanted(&transaction, E::KIND).await? {
        rows = encoded::changes(&transaction, E::DATASET, *cursor, ROWS_PER_EVENT).await?;
    }
    *cursor = rows.last().map_or(head.max(*cursor), |row| row.version);

    if !rows.is_empty() {
        let keys = |deleted| rows.iter().filter(|row| row.deleted == deleted).map(|row| row.key.clone()).collect();
        let event = E::from(ChangedRows { changed: keys(false), removed: keys(true) });
        events.publish(&transaction, &[event]).await?;
    }
    node_settings::write(&transaction, CURSORS, &cursors).await?;
    transaction.commit().await?;
    Ok(true)
}
