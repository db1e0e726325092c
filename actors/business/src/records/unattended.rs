//! What the program records without a person. It only fills gaps, and looks for them under the dataset's lock, so it
//! never undoes what a person or another process of the head office has just written.

use std::collections::BTreeMap;

use db::changes::{self, LoggedChange};
use db::trail::Redo;
use domain::ids::StoreId;
use domain::zone::Zone;
use link::datasets::{self, read::by_keys};
use link::notifier::Notifier;
use messages::codec::to_body;
use messages::v1::business::{BUSINESS, Business, StoreRecord};
use program::recovery::datasets::redo;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::de::IgnoredAny;

use super::{BusinessRecords, json};

/// Receipts wait for the same writer, so a very large chain is registered in several transactions.
const ROWS_AT_ONCE: usize = 5_000;

impl BusinessRecords {
    /// Stores those of these bodies whose keys have no record, and returns how many that were.
    pub(crate) async fn add_missing(&self, rows: BTreeMap<String, Vec<u8>>) -> Result<usize, DbErr> {
        let mut rows = rows.into_iter().peekable();
        let mut added = 0;
        while rows.peek().is_some() {
            let mut part: Vec<_> = rows.by_ref().take(ROWS_AT_ONCE).collect();
            let transaction = self.begin_locked().await?;
            let keys: Vec<&str> = part.iter().map(|(key, _)| key.as_str()).collect();
            let taken = by_keys::<IgnoredAny>(&transaction, BUSINESS, keys).await?;
            part.retain(|(key, _)| !taken.contains_key(key));
            added += part.len();
            datasets::put(&transaction, BUSINESS, part).await?;
            self.commit_and_notify(transaction).await?;
        }
        Ok(added)
    }

    /// Gives a store this zone, unless it or the business has one.
    pub(crate) async fn adopt_zone(&self, code: &StoreId, zone: Zone) -> Result<(), DbErr> {
        let key = StoreRecord::key(code);
        let transaction = self.begin_locked().await?;
        let has_business = !by_keys::<IgnoredAny>(&transaction, BUSINESS, [Business::KEY]).await?.is_empty();
        let stored = by_keys::<StoreRecord>(&transaction, BUSINESS, [key.as_str()]).await?.remove(&key);
        let before = stored.unwrap_or_else(|| StoreRecord::new(code.clone()));
        if has_business || before.zone.is_some() {
            return transaction.rollback().await;
        }
        let after = StoreRecord { zone: Some(zone), ..before.clone() };
        let change = LoggedChange {
            store: code.to_string(),
            ..LoggedChange::between(BUSINESS, &key, &json(&before), &json(&after))
        };
        // Without a key it does not count as a later change, which would keep the owner's own from being redone.
        let change = change.redone_by(Redo { key: None, ..redo(BUSINESS, &key, Some(&to_body(&after))) });
        datasets::put(&transaction, BUSINESS, vec![(key, to_body(&after))]).await?;
        changes::write(&transaction, "", self.clock.now_ms(), [change]).await?;
        self.commit_and_notify(transaction).await
    }

    /// No other writer of the dataset can commit before this transaction ends.
    async fn begin_locked(&self) -> Result<DatabaseTransaction, DbErr> {
        let transaction = self.database.begin().await?;
        datasets::create_and_lock(&transaction, BUSINESS).await?;
        Ok(transaction)
    }

    async fn commit_and_notify(&self, transaction: DatabaseTransaction) -> Result<(), DbErr> {
        transaction.commit().await?;
        self.notifiers.iter().for_each(Notifier::notify);
        self.cache.refresh().await
    }
}
