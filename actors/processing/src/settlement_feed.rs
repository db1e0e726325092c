//! Follows the receipts that reach a store, and books what they have done to customers' accounts.

use std::collections::BTreeMap;

use db::database::Database;
use domain::numbers::NumberSet;
use messages::v1::accounts::ReceiptSettlement;
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use sea_orm::DbErr;
use tokio::sync::watch;
use trade::feed::{self, FeedPage, TillHead};
use trade::receipts::StoredReceipt;
use trade::salvaged::{self, SalvagedReceipt};

use crate::ledger_writer::{LedgerHandle, LedgerUnavailable};
use crate::machine::subordinate::Subordinate;
use crate::store_side::{ids_of_settled, settled_of};

/// Receipts per batch.
const FEED_BATCH_SIZE: usize = 64;
/// The cursor of salvaged receipts is kept among those of the tills, under a number that no till has.
const SALVAGE_CURSOR: u32 = u32::MAX;

/// Settles the account operations of this store's closed receipts, in order.
#[derive(Clone)]
pub struct SettlementFeed {
    store: String,
    database: Database,
    handle: LedgerHandle<Subordinate>,
    fed: watch::Sender<BTreeMap<u32, i64>>,
    committed: link::notifier::Notifier,
}

impl SettlementFeed {
    /// `committed` rings when documents of tills were applied.
    pub fn new(
        store: String,
        database: Database,
        handle: LedgerHandle<Subordinate>,
        committed: link::notifier::Notifier,
    ) -> SettlementFeed {
        SettlementFeed { store, database, handle, fed: watch::Sender::default(), committed }
    }
}

impl Actor for SettlementFeed {
    type State = BTreeMap<u32, i64>;

    async fn started(&mut self, scope: &Scope<SettlementFeed>) -> Result<(), StartError> {
        let feed = self.clone();
        let mut listener = self.committed.listen();
        scope.spawn(async move {
            // Receipts are salvaged only while the server is stopped.
            let mut may_have_salvaged = true;
            loop {
                match feed.settle_next_batches(&mut may_have_salvaged).await {
                    Ok(true) => continue,
                    Ok(false) => {}
                    Err(error) => tracing::warn!(%error, "account operations of receipts could not be processed"),
                }
                tokio::time::timeout(link::notifier::POLL_INTERVAL, listener.notified()).await.ok();
            }
        });
        Ok(())
    }

    fn observe(&self) -> BTreeMap<u32, i64> {
        self.fed.borrow().clone()
    }
}

#[derive(Debug, thiserror::Error)]
enum FeedError {
    #[error(transparent)]
    Database(#[from] DbErr),
    #[error(transparent)]
    Ledger(#[from] LedgerUnavailable),
    #[error("receipt {0} cannot be read: {1}")]
    Body(uuid::Uuid, messages::codec::BodyError),
}

impl SettlementFeed {
    /// Returns true if there may be more.
    async fn settle_next_batches(&self, may_have_salvaged: &mut bool) -> Result<bool, FeedError> {
        if !self.handle.ask(Vec::new(), |store, _| store.is_enrolled()).await? {
            return Ok(false);
        }
        *may_have_salvaged = *may_have_salvaged && self.settle_salvaged().await?;
        let mut more = *may_have_salvaged;
        for head in feed::heads(&self.database.reader, Some(&self.store)).await? {
            if head.is_linked {
                more |= self.settle_batch(&head).await?;
            }
        }
        Ok(more)
    }

    async fn settle_batch(&self, head: &TillHead) -> Result<bool, FeedError> {
        let till = head.address.till.0;
        let from = self.handle.ask(Vec::new(), move |store, _| store.fed(till)).await?;
        let taken = NumberSet::below(from + 1);
        let page = FeedPage { till: &head.address, taken: &taken, last: head.last_sequence, limit: FEED_BATCH_SIZE };
        let rows = feed::receipts(&self.database.reader, page).await?;
        let Some(last) = rows.last().map(|row| row.sequence) else { return Ok(false) };
        let full = rows.len() == FEED_BATCH_SIZE;

        let mut settled = Vec::new();
        for row in &rows {
            settled.extend(settlement_of(row)?);
        }

        let ids = settled.iter().flat_map(ids_of_settled).collect();
        let job = self.handle.ask(ids, move |store, now| {
            for settlement in &settled {
                store.settle(till, settlement, now);
            }
            store.set_fed(till, last, !settled.is_empty());
        });
        job.await?;
        self.fed.send_modify(|fed| {
            fed.insert(till, last);
        });
        Ok(full)
    }

    /// Their tills' cursors may have passed them. Returns true if there may be more.
    async fn settle_salvaged(&self) -> Result<bool, FeedError> {
        let from = self.handle.ask(Vec::new(), |store, _| store.fed(SALVAGE_CURSOR)).await?;
        let rows = salvaged::after(&self.database.reader, from, FEED_BATCH_SIZE).await?;
        for SalvagedReceipt { number, till, receipt } in &rows {
            let number = *number;
            let till = u32::try_from(*till).map_err(|error| DbErr::Type(error.to_string()))?;
            let settlement = settlement_of(receipt)?;
            let ids = settlement.iter().flat_map(ids_of_settled).collect();
            let job = self.handle.ask(ids, move |store, now| {
                if let Some(settlement) = &settlement {
                    store.settle(till, settlement, now);
                }
                store.set_fed(SALVAGE_CURSOR, number, settlement.is_some());
            });
            job.await?;
        }
        Ok(rows.len() == FEED_BATCH_SIZE)
    }
}

/// Returns `None` if the receipt moves no account.
fn settlement_of(row: &StoredReceipt) -> Result<Option<ReceiptSettlement>, FeedError> {
    if !row.kind.is_closed() {
        return Ok(None);
    }
    let receipt = row.decode().map_err(|error| FeedError::Body(row.uid, error))?;
    Ok((!receipt.accounts.is_empty()).then(|| settled_of(receipt)))
}
