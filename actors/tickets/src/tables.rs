//! Maps that know which of their rows have changed, so that no change can be left out of a commit.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Deref, DerefMut};

use messages::codec::{DecodeError, decode, to_body};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// What a [`StateWriter`](crate::writer::StateWriter) stores. Keys and rows are MessagePack.
pub trait StoredTable {
    /// Returns the keys and rows that changed since the last call, with `None` for one that was removed.
    fn changes(&mut self) -> Vec<(Vec<u8>, Option<Vec<u8>>)>;
    fn load(&mut self, key: &[u8], row: &[u8]) -> Result<(), DecodeError>;
}

#[derive(Debug, PartialEq)]
pub(crate) struct RecordTable<K, V> {
    rows: BTreeMap<K, V>,
    changed: BTreeSet<K>,
}

impl<K, V> Default for RecordTable<K, V> {
    fn default() -> RecordTable<K, V> {
        RecordTable { rows: BTreeMap::new(), changed: BTreeSet::new() }
    }
}

impl<K, V> Deref for RecordTable<K, V> {
    type Target = BTreeMap<K, V>;
    fn deref(&self) -> &BTreeMap<K, V> {
        &self.rows
    }
}

impl<K: Ord + Copy, V> RecordTable<K, V> {
    pub(crate) fn insert(&mut self, key: K, row: V) -> Option<V> {
        self.changed.insert(key);
        self.rows.insert(key, row)
    }

    pub(crate) fn remove(&mut self, key: K) -> Option<V> {
        let row = self.rows.remove(&key)?;
        self.changed.insert(key);
        Some(row)
    }

    pub(crate) fn get_mut(&mut self, key: K) -> Option<&mut V> {
        let row = self.rows.get_mut(&key)?;
        self.changed.insert(key);
        Some(row)
    }

    pub(crate) fn or_insert(&mut self, key: K, new: impl FnOnce() -> V) -> &mut V {
        self.changed.insert(key);
        self.rows.entry(key).or_insert_with(new)
    }

    pub(crate) fn retain(&mut self, stays: impl Fn(K, &V) -> bool) {
        let gone = self.rows.extract_if(.., |key, row| !stays(*key, row));
        self.changed.extend(gone.map(|(key, _)| key));
    }
}

impl<K: Ord + Serialize + DeserializeOwned, V: Serialize + DeserializeOwned> StoredTable for RecordTable<K, V> {
    fn changes(&mut self) -> Vec<(Vec<u8>, Option<Vec<u8>>)> {
        let changed = std::mem::take(&mut self.changed).into_iter();
        changed.map(|key| (to_body(&key), self.rows.get(&key).map(to_body))).collect()
    }

    fn load(&mut self, key: &[u8], row: &[u8]) -> Result<(), DecodeError> {
        self.rows.insert(decode(key)?, decode(row)?);
        Ok(())
    }
}

/// A table of one row. Any mutable access counts as a change.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct SingleRecord<V> {
    row: V,
    is_changed: bool,
}

impl<V> Deref for SingleRecord<V> {
    type Target = V;
    fn deref(&self) -> &V {
        &self.row
    }
}

impl<V> DerefMut for SingleRecord<V> {
    fn deref_mut(&mut self) -> &mut V {
        self.is_changed = true;
        &mut self.row
    }
}

impl<V: Serialize + DeserializeOwned> StoredTable for SingleRecord<V> {
    fn changes(&mut self) -> Vec<(Vec<u8>, Option<Vec<u8>>)> {
        if !self.is_changed {
            return Vec::new();
        }
        self.is_changed = false;
        vec![(to_body(&()), Some(to_body(&self.row)))]
    }

    fn load(&mut self, _: &[u8], row: &[u8]) -> Result<(), DecodeError> {
        self.row = decode(row)?;
        Ok(())
    }
}

/// A table with the name under which it is stored.
pub(crate) type NamedTable<'a> = (&'static str, &'a mut dyn StoredTable);
