//! What webhooks hear of the catalogue.

use messages::v1::catalogue::ITEMS;
use program::events::{ChangedRows, Event, EventKind, RowsEvent};
use serde::Serialize;
use serde_json::{Value, json};

/// Holds codes of items.
#[derive(Serialize)]
pub(crate) struct ItemsChanged {
    changed: Vec<String>,
    removed: Vec<String>,
}

impl From<ChangedRows> for ItemsChanged {
    fn from(ChangedRows { changed, removed }: ChangedRows) -> ItemsChanged {
        ItemsChanged { changed, removed }
    }
}

impl Event for ItemsChanged {
    const KIND: EventKind = EventKind::ItemsChanged;

    fn store(&self) -> Option<&str> {
        None
    }

    fn after_restore(&self) -> Option<Value> {
        Some(json!(ItemsChanged { changed: [&self.changed[..], &self.removed[..]].concat(), removed: Vec::new() }))
    }
}

impl RowsEvent for ItemsChanged {
    const DATASET: &'static str = ITEMS;
}
