//! Dataset checksums: 16 bytes show whether two nodes have the same rows, and 16 KiB show where they differ.
//!
//! The digest of a dataset is the sum, modulo 2^128, of a hash of each row, so the order in which rows are read does
//! not matter. The key of a row puts it into one of 1,024 buckets, each with a sum of its own. Removed rows are not
//! counted, because a till keeps no tombstones. Only digests of the same version are compared.
//!
//! Specified in `docs/reference/protocol.md`.

use std::collections::BTreeMap;

use sha2::{Digest, Sha256};

use super::DatasetRow;
use crate::datasets::row_bytes;

/// A dataset is split into this many buckets by row key.
pub const BUCKETS: usize = 1_024;
/// How many keys of repaired rows the operator is shown.
pub const KEYS_SHOWN_MAX: usize = 20;
/// How many characters of a key a person is shown.
const KEY_SHOWN_CHARS_MAX: usize = 40;

/// Per-bucket checksums of a dataset, and the encoded size of each bucket's rows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BucketSums {
    sums: Vec<u128>,
    bytes: Vec<usize>,
    rows: u64,
}

impl Default for BucketSums {
    fn default() -> BucketSums {
        BucketSums { sums: vec![0; BUCKETS], bytes: vec![0; BUCKETS], rows: 0 }
    }
}

impl BucketSums {
    pub fn add(&mut self, row: &DatasetRow) {
        let bucket = bucket_of(&row.key);
        self.bytes[bucket] += row_bytes(row);
        if !row.deleted {
            self.rows += 1;
            self.sums[bucket] = self.sums[bucket].wrapping_add(hash(row));
        }
    }

    pub fn total(&self) -> u128 {
        self.sums.iter().fold(0, |total, sum| total.wrapping_add(*sum))
    }

    /// The number of rows, not counting tombstones.
    pub fn rows(&self) -> u64 {
        self.rows
    }

    pub fn buckets(&self) -> &[u128] {
        &self.sums
    }

    /// The first buckets that differ from `theirs`: as many as fit into `bytes_max`, but at least one if any differs.
    pub fn wrong(&self, theirs: &[u128], bytes_max: usize) -> Buckets {
        let mut mismatched = Buckets::default();
        let mut bytes = 0;
        let differing = (0..BUCKETS).filter(|bucket| theirs.get(*bucket) != Some(&self.sums[*bucket]));
        for bucket in differing {
            bytes += self.bytes[bucket];
            if bytes > bytes_max && !mismatched.is_empty() {
                break;
            }
            mismatched.insert(bucket);
        }
        mismatched
    }
}

/// The bucket of a key: the first ten bits of its SHA-256, read big-endian.
pub fn bucket_of(key: &str) -> usize {
    let [first, second, ..] = <[u8; 32]>::from(Sha256::digest(key.as_bytes()));
    usize::from(u16::from_be_bytes([first, second]) >> 6)
}

/// The first 16 bytes, little-endian, of SHA-256( length of key u64 ‖ key ‖ version u64 ‖ body ).
fn hash(row: &DatasetRow) -> u128 {
    let digest = Sha256::new()
        .chain_update((row.key.len() as u64).to_le_bytes())
        .chain_update(row.key.as_bytes())
        .chain_update(row.version.to_le_bytes())
        .chain_update(&row.body)
        .finalize();
    let mut first = [0; 16];
    first.copy_from_slice(&digest[..16]);
    u128::from_le_bytes(first)
}

/// A set of buckets, in wire format: bit `n % 8` of byte `n / 8` is bucket `n`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Buckets(pub [u8; BUCKETS / 8]);

impl Default for Buckets {
    fn default() -> Buckets {
        Buckets([0; BUCKETS / 8])
    }
}

impl std::fmt::Debug for Buckets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries((0..BUCKETS).filter(|bucket| self.contains(*bucket))).finish()
    }
}

impl Buckets {
    pub fn insert(&mut self, bucket: usize) {
        self.0[bucket / 8] |= 1 << (bucket % 8);
    }

    pub fn contains(&self, bucket: usize) -> bool {
        self.0[bucket / 8] & (1 << (bucket % 8)) != 0
    }

    pub fn has(&self, key: &str) -> bool {
        self.contains(bucket_of(key))
    }

    pub fn is_empty(&self) -> bool {
        *self == Buckets::default()
    }
}

/// A summary of a repair, for the operator.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct RepairSummary {
    /// Rows that were missing.
    pub added: u64,
    /// Rows that were different.
    pub changed: u64,
    /// Rows that should not have been there.
    pub removed: u64,
    /// The first few keys affected.
    pub keys: Vec<String>,
}

impl RepairSummary {
    pub fn rows(&self) -> u64 {
        self.added + self.changed + self.removed
    }

    fn add_key(&mut self, key: &str) {
        if self.keys.len() < KEYS_SHOWN_MAX {
            self.keys.push(key.chars().take(KEY_SHOWN_CHARS_MAX).collect());
        }
    }

    /// Add the results of a later round.
    pub fn and(&mut self, later: RepairSummary) {
        self.added += later.added;
        self.changed += later.changed;
        self.removed += later.removed;
        let room = KEYS_SHOWN_MAX.saturating_sub(self.keys.len());
        self.keys.extend(later.keys.into_iter().take(room));
    }
}

impl std::fmt::Display for RepairSummary {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} missing, {} different, {} too many: ", self.added, self.changed, self.removed)?;
        write!(f, "{}", self.keys.join(", "))?;
        if self.rows() > self.keys.len() as u64 { write!(f, " and others") } else { Ok(()) }
    }
}

/// What a node must do to make some of its buckets equal to those of the node above.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Repair {
    pub put: Vec<DatasetRow>,
    /// Keys to delete, because the node above has no record of them.
    pub forget: Vec<String>,
    pub mended: RepairSummary,
}

/// Compare all rows of some buckets here with all rows of the same buckets above.
pub fn repair(ours: Vec<DatasetRow>, theirs: Vec<DatasetRow>) -> Repair {
    let mut ours: BTreeMap<String, DatasetRow> = ours.into_iter().map(|row| (row.key.clone(), row)).collect();
    let mut repair = Repair::default();
    for row in theirs {
        let old = ours.remove(&row.key);
        if old.as_ref() == Some(&row) {
            continue;
        }
        let existed = old.is_some_and(|old| !old.deleted);
        let exists = !row.deleted;
        match (existed, exists) {
            (true, true) => repair.mended.changed += 1,
            (false, true) => repair.mended.added += 1,
            (true, false) => repair.mended.removed += 1,
            (false, false) => {}
        }
        if existed || exists {
            repair.mended.add_key(&row.key);
        }
        repair.put.push(row);
    }
    for row in ours.into_values().filter(|row| !row.deleted) {
        repair.mended.removed += 1;
        repair.mended.add_key(&row.key);
        repair.forget.push(row.key);
    }
    repair
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(key: &str, version: u64, body: &str) -> DatasetRow {
        DatasetRow { key: key.to_owned(), version, deleted: body.is_empty(), body: body.as_bytes().to_vec() }
    }

    fn sums<'a>(rows: impl IntoIterator<Item = &'a DatasetRow>) -> BucketSums {
        let mut sums = BucketSums::default();
        rows.into_iter().for_each(|row| sums.add(row));
        sums
    }

    #[test]
    fn a_digest_sees_every_difference_but_the_order() {
        let rows: Vec<DatasetRow> = (1..=3_000).map(|n| row(&format!("{n}"), n, "body")).collect();
        let all = sums(&rows);
        assert_eq!(all.total(), sums(rows.iter().rev()).total());
        assert_eq!(all.total(), sums(rows.iter().chain([&row("removed", 3_001, "")])).total());
        assert!(all.wrong(all.buckets(), 1).is_empty());
        for other in [row("7", 7, "bodi"), row("7", 8, "body"), row("07", 7, "body"), row("7", 7, "")] {
            let changed = sums(rows.iter().filter(|row| row.key != "7").chain([&other]));
            assert_ne!(changed.total(), all.total(), "{other:?}");
            assert!(all.wrong(changed.buckets(), usize::MAX).has("7"));
        }
        let nothing = all.wrong(&[], 20_000);
        assert!(nothing.contains(0) && !nothing.contains(BUCKETS - 1));
        let one = all.wrong(&[], 0);
        assert!(one.contains(0) && !one.contains(1), "one bucket at least");
    }

    #[test]
    fn a_repair_names_what_was_wrong() {
        let ours = vec![row("same", 1, "a"), row("old", 2, "b"), row("extra", 9, "c"), row("dead", 3, "d")];
        let theirs = vec![row("same", 1, "a"), row("old", 4, "b"), row("new", 5, "e"), row("dead", 6, "")];
        let done = repair(ours, theirs);
        assert_eq!(done.put, [row("old", 4, "b"), row("new", 5, "e"), row("dead", 6, "")]);
        assert_eq!(done.forget, ["extra"]);
        assert_eq!(done.mended.to_string(), "1 missing, 1 different, 2 too many: old, new, dead, extra");
        let mut many = done.mended;
        many.and(RepairSummary { removed: 40, keys: vec!["x".to_owned(); 20], ..RepairSummary::default() });
        assert_eq!((many.rows(), many.keys.len()), (44, KEYS_SHOWN_MAX));
        assert!(many.to_string().ends_with("x and others"));
    }
}
