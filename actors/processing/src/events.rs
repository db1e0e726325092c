//! What webhooks hear of customers. It follows the blocks of the book, so it misses no writer: pages, tills, imports and
//! commands.

use std::collections::BTreeMap;
use std::time::Duration;

use db::database::Database;
use db::node_settings;
use program::events::{ChangedRows, Event, EventKind, EventPublisher};
use program::feature::NodeContext;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use serde::Serialize;
use serde_json::Value;

use crate::ledger_writer::LedgerHandle;
use crate::machine::book::{read, space};
use crate::machine::customer::Customer;
use crate::machine::root::Root;
use crate::store::{Block, StoreError};

/// This setting has the number of the last block that was told.
const CURSOR: &str = "announced_block";
const POLL_INTERVAL: Duration = Duration::from_secs(2);
const BLOCKS_AT_ONCE: usize = 256;
const CUSTOMERS_PER_EVENT: usize = 1_000;

/// It has only ids, so that no personal data waits in the queue. Balances and gift cards are left out.
/// The removed ones were erased, merged into others, or closed.
#[derive(Serialize)]
struct CustomersChanged(ChangedRows<u64>);

impl Event for CustomersChanged {
    const KIND: EventKind = EventKind::CustomersChanged;

    fn store(&self) -> Option<&str> {
        None
    }

    fn after_restore(&self) -> Option<Value> {
        Some(self.0.all_as_changed())
    }
}

fn events_of(blocks: &[Block]) -> Result<Vec<CustomersChanged>, StoreError> {
    let mut is_closed_by_id = BTreeMap::new();
    for row in blocks.iter().flat_map(|block| &block.rows).filter(|row| row.space == space::CUSTOMER) {
        let customer: Customer = read(row)?;
        if !customer.is_gift_card() {
            is_closed_by_id.insert(customer.owner, customer.closed || customer.forward.is_some());
        }
    }
    let event = |part: &[(u64, bool)]| {
        let ids = |wanted: bool| part.iter().filter(|(_, is_closed)| *is_closed == wanted).map(|(id, _)| *id).collect();
        CustomersChanged(ChangedRows { changed: ids(false), removed: ids(true) })
    };
    Ok(Vec::from_iter(is_closed_by_id).chunks(CUSTOMERS_PER_EVENT).map(event).collect())
}

/// Returns the task that publishes these events in the process that has the book.
pub fn follow_customers(context: &NodeContext, root: &LedgerHandle<Root>) -> ChildSpec<PeriodicTask> {
    let database = context.database.clone();
    let events = context.events.clone();
    let root = root.clone();
    PeriodicTask::spec("accounts/events", POLL_INTERVAL, POLL_INTERVAL, async move || {
        while publish_next(&database, &events, &root).await? {}
        anyhow::Ok(())
    })
}

/// Returns false if there was nothing to tell.
async fn publish_next(database: &Database, events: &EventPublisher, root: &LedgerHandle<Root>) -> anyhow::Result<bool> {
    let (Ok(feed), Ok(book)) = (root.blocks(), root.store()) else { return Ok(false) };
    let head = feed.last();
    let told: u64 = node_settings::read(&database.reader, CURSOR).await?;
    if told == head {
        return Ok(false);
    }

    // A book that was restored alone is behind the cursor.
    let is_wanted = told < head && events.is_wanted(&database.reader, CustomersChanged::KIND).await?;
    let blocks = if is_wanted { book.blocks(told + 1, BLOCKS_AT_ONCE).await? } else { Vec::new() };
    let reached = blocks.last().map_or(head, |block| block.number);
    let transaction = database.begin().await?;
    events.publish(&transaction, &events_of(&blocks)?).await?;
    node_settings::write(&transaction, CURSOR, &reached).await?;
    transaction.commit().await?;
    Ok(reached < head)
}
