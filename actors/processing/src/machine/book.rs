//! A machine's ledger and its uncommitted changes: postings, and key-value rows for all other state.

use std::collections::BTreeMap;

use messages::codec::{from_body, to_body};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::InputTime;
use crate::rules::ledger::transfer::{Posting, ResultCode, Transfer};
use crate::rules::ledger::{Account, AccountId, Ledger, TransferId};
use crate::store::{StateRow, StoreError};

/// Key spaces of rows. The numbers are stored in books: never reuse one.
pub mod space {
    pub const META: u16 = 1;
    /// By owner: a customer with its cards and wallets.
    pub const CUSTOMER: u16 = 2;
    /// By peer and sequence number: the store's log (the up-log).
    pub const UP: u16 = 3;
    /// By peer and sequence number: the root's log for the store (the down-log).
    pub const DOWN: u16 = 4;
    /// By peer: its log positions.
    pub const PEER: u16 = 5;
    /// By till of this store: what it reported.
    pub const TILL: u16 = 6;
    /// By card and day, cashier and day, card: how much of a limit was used.
    pub const LIMIT: u16 = 7;
    /// By number: documents that wait until this store knows whether it was restored.
    pub const WAITING: u16 = 8;
    /// By owner and store: the store was told of the customer.
    pub const KNOWS: u16 = 9;
    /// By number: alerts that need attention.
    pub const ALERT: u16 = 10;
    /// By number: requests that need a second person, with their outcome.
    pub const REQUEST: u16 = 11;
    /// By number: what a merge moved.
    pub const MERGE: u16 = 12;
    /// By account: the whole balance, as far as this store knows.
    pub const TOLD: u16 = 14;
    /// By asset and campaign: its budget.
    pub const BUDGET: u16 = 15;
    /// By name of a store: its number.
    pub const STORE: u16 = 16;
    /// By till of this store: the last receipt processed.
    pub const FED: u16 = 17;
    /// By wallet: transfers from other customers, and which stores were sent a copy.
    pub const ARRIVAL: u16 = 18;
    /// By points account: recent awards of campaigns.
    pub const GIVEN: u16 = 19;
    /// By programme: which of its rules have a limit.
    pub const LIMITED: u16 = 20;
    /// The published rules of gift cards and of expiry.
    pub const TERMS: u16 = 21;
    /// By wallet: the last day of a gift card, or of points that purchases keep alive.
    pub const VALIDITY: u16 = 22;
    /// By wallet: a late operation whose debt may need an alert.
    pub const LATE_DEBT: u16 = 23;
    /// By operation: when it was first made at the root, if a restore has posted it again.
    pub const ORIGIN: u16 = 24;
    /// By owner: a customer's name and contacts. These rows enter no block, so that they can be erased.
    pub const CONTACT: u16 = 25;
}

/// What one commit writes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BookChanges {
    pub postings: Vec<Posting>,
    pub rows: Vec<StateRow>,
}

impl BookChanges {
    pub fn is_empty(&self) -> bool {
        self.postings.is_empty() && self.rows.is_empty()
    }
}

#[derive(Debug, Default)]
pub struct AccountBook {
    pub ledger: Ledger,
    postings: Vec<Posting>,
    rows: BTreeMap<(u16, Vec<u8>), Option<Vec<u8>>>,
}

impl AccountBook {
    /// Post; refusals are recorded too.
    pub fn post(&mut self, transfers: &[Transfer], now: InputTime) -> Vec<ResultCode> {
        self.ledger.post(transfers, now.moment, &mut self.postings)
    }

    pub fn post_one(&mut self, transfer: Transfer, now: InputTime) -> ResultCode {
        let codes = self.ledger.post(std::slice::from_ref(&transfer), now.moment, &mut self.postings);
        codes.first().copied().expect("one transfer has one answer")
    }

    /// Ensure that an account exists with this limit. This is not persisted: it is rebuilt from the rows.
    pub fn open(&mut self, id: AccountId, limit: i64) {
        self.ledger.open(id, limit);
    }

    /// The accounts that match `wanted`.
    pub(crate) fn accounts(&self, wanted: impl Fn(&Account) -> bool) -> Vec<AccountId> {
        let all = self.ledger.accounts().map(|(_, account)| account);
        all.filter(|account| wanted(account)).map(|account| account.id).collect()
    }

    /// Whether a transfer is known and was not refused.
    pub(crate) fn is_posted(&self, id: TransferId) -> bool {
        self.ledger.known_transfer(id).is_some_and(|known| known.is_posted())
    }

    /// The last uncommitted posting, as [`AccountBook::post_one`] just resolved it.
    pub fn last_posting(&self) -> Option<&Posting> {
        self.postings.last()
    }

    /// Release a hold that has timed out.
    pub fn expire(&mut self, hold: TransferId, now: InputTime) {
        self.ledger.expire(hold, now.moment, &mut self.postings);
    }

    pub fn put<T: Serialize>(&mut self, space: u16, key: &[u8], value: &T) {
        self.rows.insert((space, key.to_vec()), Some(to_body(value)));
    }

    pub fn remove(&mut self, space: u16, key: &[u8]) {
        self.rows.insert((space, key.to_vec()), None);
    }

    /// The number of uncommitted postings.
    pub fn written(&self) -> usize {
        self.postings.len()
    }

    /// Whether there are no uncommitted changes.
    pub fn is_clean(&self) -> bool {
        self.postings.is_empty() && self.rows.is_empty()
    }

    /// Take the uncommitted changes, in a deterministic order.
    pub fn take(&mut self) -> BookChanges {
        let rows = std::mem::take(&mut self.rows);
        let rows = rows.into_iter().map(|((space, key), value)| StateRow { space, key, value }).collect();
        // Preallocate, since the next batch is likely to be as large.
        let postings = Vec::with_capacity(self.postings.len());
        BookChanges { postings: std::mem::replace(&mut self.postings, postings), rows }
    }
}

/// Decode a row's value.
pub fn read<T: DeserializeOwned>(row: &StateRow) -> Result<T, StoreError> {
    let bad = |what: String| StoreError::damaged(format!("a row of space {} {what}", row.space));
    let value = row.value.as_deref().ok_or_else(|| bad("has no value".to_owned()))?;
    from_body(value).map_err(|error| bad(format!("cannot be read: {error}")))
}

/// The row's key as an account id, if it is one.
pub(crate) fn account_of(row: &StateRow) -> Option<AccountId> {
    row.key.as_slice().try_into().ok().map(|key| AccountId(u128::from_be_bytes(key)))
}

/// The number with which a row's key begins.
pub(crate) fn number_of(row: &StateRow) -> Result<u64, StoreError> {
    let bytes = row.key.first_chunk().ok_or_else(|| StoreError::damaged("a key of the account book is too short"))?;
    Ok(u64::from_be_bytes(*bytes))
}

/// `peer` and `seq` in big-endian, so that keys sort in log order.
pub fn log_key(peer: u32, seq: u64) -> [u8; 12] {
    let mut key = [0; 12];
    key[..4].copy_from_slice(&peer.to_be_bytes());
    key[4..].copy_from_slice(&seq.to_be_bytes());
    key
}
