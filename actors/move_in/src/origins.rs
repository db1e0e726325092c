//! Remembers which item and which customer each id of the earlier till has become, so that newer files find them again.
//!
//! It has no names, and so it is kept after the files are deleted.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use db::json::to_json;
use domain::customer::CustomerRecord;
use imports::{FlowError, SentFile};
use program::items::{EarlierImports, StorePrices};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::catalogue::ItemLookup;
use crate::files;
use crate::ports::ItemOrigins;
use crate::state::MoveUndo;
use crate::worker::MoveDesk;

const GOODS: &str = "goods-memory";
const CUSTOMERS: &str = "customer-origins";

/// See [`EarlierImports::known_ids`].
pub(crate) type CustomerOrigins = HashMap<String, String>;

/// An undo puts it back as it was before the move.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct GoodsMemory {
    pub(crate) origins: Arc<ItemOrigins>,
    /// The moves' price documents have these.
    pub(crate) prices: StorePrices,
}

impl MoveDesk {
    /// A record that was cut off while it was written is made again with the move.
    pub(crate) async fn read_record<T: DeserializeOwned + Default>(&self, id: &str) -> Result<T, FlowError> {
        let stored = files::load_bytes(&self.database.reader, &self.folder, id).await?;
        Ok(serde_json::from_slice(&stored).unwrap_or_default())
    }

    pub(crate) async fn replace_record(&self, id: &str, record: &impl Serialize) -> Result<(), FlowError> {
        files::delete(&self.database, id).await?;
        files::store(&self.database, id, &SentFile::InMemory(to_json(record).into_bytes())).await
    }

    /// Leaves out those that were undone or removed.
    pub(crate) async fn goods_memory(&self, items: &ItemLookup) -> Result<GoodsMemory, FlowError> {
        let mut memory: GoodsMemory = self.read_record(GOODS).await?;
        Arc::make_mut(&mut memory.origins).retain(|_, origin| items.get(&origin.code).is_some());
        Ok(memory)
    }

    pub(crate) async fn keep_goods_memory(&self, memory: &GoodsMemory) -> Result<(), FlowError> {
        self.replace_record(GOODS, memory).await
    }

    /// Leaves out those who were undone or erased.
    pub(crate) async fn customer_origins(&self, customers: &[CustomerRecord]) -> Result<CustomerOrigins, FlowError> {
        let ids = HashSet::<&str>::from_iter(customers.iter().map(|customer| customer.id.as_str()));
        let mut origins: CustomerOrigins = self.read_record(CUSTOMERS).await?;
        origins.retain(|_, id| ids.contains(id.as_str()));
        Ok(origins)
    }

    pub(crate) async fn keep_customer_origins(&self, origins: &CustomerOrigins) -> Result<(), FlowError> {
        self.replace_record(CUSTOMERS, origins).await
    }

    pub(crate) async fn earlier_imports(&self) -> Result<EarlierImports, FlowError> {
        let known_ids = Arc::new(self.customer_origins(&self.ports.customers().await?).await?);
        let has_sold = MoveUndo::count_receipts(&self.database.reader, Default::default(), None).await? > 0;
        Ok(EarlierImports { snapshot: Vec::new(), known_ids, has_sold })
    }
}
