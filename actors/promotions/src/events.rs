//! What webhooks hear of price documents.

use messages::v1::promotions::PRICES;
use program::events::{ChangedRows, Event, EventKind, RowsEvent};
use serde::Serialize;

/// A document with prices of these items was published or ended.
#[derive(Serialize)]
pub(crate) struct PricesChanged {
    items: Vec<String>,
}

impl From<ChangedRows> for PricesChanged {
    fn from(rows: ChangedRows) -> PricesChanged {
        PricesChanged { items: [rows.changed, rows.removed].concat() }
    }
}

impl Event for PricesChanged {
    const KIND: EventKind = EventKind::PricesChanged;

    fn store(&self) -> Option<&str> {
        None
    }
}

impl RowsEvent for PricesChanged {
    const DATASET: &'static str = PRICES;
}
