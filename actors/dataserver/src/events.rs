//! What webhooks hear of the catalogue.

use messages::v1::catalogue::ITEMS;
use program::events::{ChangedRows, Event, EventKind, RowsEvent};
use serde::Serialize;
use serde_json::Value;

/// Holds codes of items.
#[derive(Serialize)]
pub(crate) struct ItemsChanged(ChangedRows);

impl From<ChangedRows> for ItemsChanged {
    fn from(rows: ChangedRows) -> ItemsChanged {
        ItemsChanged(rows)
    }
}

impl Event for ItemsChanged {
    const KIND: EventKind = EventKind::ItemsChanged;

    fn store(&self) -> Option<&str> {
        None
    }

    fn after_restore(&self) -> Option<Value> {
        Some(self.0.all_as_changed())
    }
}

impl RowsEvent for ItemsChanged {
    const DATASET: &'static str = ITEMS;
}
