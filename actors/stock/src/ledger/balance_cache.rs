//! Keeps the balances that receipts have lately changed, so that the next sale of an item need not read its row.
//!
//! A store's balances are used only while its row has the version at which they were kept. So a change by a document or
//! by another process, a rollback and a failover all just make them be read again.

use std::sync::{Mutex, MutexGuard, PoisonError};

use compact_str::CompactString;
use hashbrown::HashMap;

use super::balance_rows::EncodedBalance;
use super::revisions::StoreVersion;

/// This is room for half a million ordinary balances.
const CACHE_BYTES_MAX: usize = 256 << 20;
/// A balance takes about this much besides its body and its sales, in a table that is two thirds full.
const ENTRY_BYTES: usize = 270;

/// Some balances of one store, by item.
#[derive(Default)]
pub(super) struct CachedBalances {
    pub(super) version: StoreVersion,
    /// Most of the time goes into waiting for memory, so an ordinary entry holds its code and its body itself.
    items: HashMap<CompactString, EncodedBalance>,
    bytes: usize,
}

impl CachedBalances {
    pub(super) fn get(&self, item: &str) -> Option<&EncodedBalance> {
        self.items.get(item)
    }

    pub(super) fn insert(&mut self, item: &str, balance: EncodedBalance) {
        self.bytes += balance.size();
        match self.items.insert(item.into(), balance) {
            Some(old) => self.bytes -= old.size(),
            None => self.bytes += ENTRY_BYTES,
        }
    }
}

#[derive(Default)]
struct CachedStores {
    stores: HashMap<String, CachedBalances>,
    bytes: usize,
}

impl CachedStores {
    fn remove(&mut self, store: &str) -> Option<CachedBalances> {
        self.stores.remove(store).inspect(|balances| self.bytes -= balances.bytes)
    }
}

#[derive(Default)]
pub(crate) struct BalanceCache(Mutex<CachedStores>);

impl BalanceCache {
    fn lock(&self) -> MutexGuard<'_, CachedStores> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes a store's balances out. `version` must have been read under the store's lock.
    pub(super) fn take(&self, store: &str, version: StoreVersion) -> CachedBalances {
        let kept = self.lock().remove(store).filter(|balances| balances.version == version);
        kept.unwrap_or_else(|| CachedBalances { version, ..CachedBalances::default() })
    }

    /// When the cache is full, the store with the most starts over.
    pub(super) fn put(&self, store: String, balances: CachedBalances) {
        let mut cached = self.lock();
        cached.remove(&store);
        cached.bytes += balances.bytes;
        cached.stores.insert(store, balances);
        while cached.bytes > CACHE_BYTES_MAX {
            let largest = cached.stores.iter().max_by_key(|(_, balances)| balances.bytes);
            let Some(store) = largest.map(|(store, _)| store.clone()) else { break };
            cached.remove(&store);
        }
    }
}
