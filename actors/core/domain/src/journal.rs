//! The electronic journal: entries that are only appended, each holding the hash of the one before it.
//!
//! Invariant J-1: an entry that was changed, removed or inserted breaks the chain at its own number, and
//! [`verify`] names it.

use std::fmt;

use sha2::{Digest, Sha256};

#[derive(Clone, Copy, PartialEq, Eq, derive_more::Debug)]
#[debug("{self}")]
pub struct Hash(pub [u8; 32]);

impl Hash {
    /// Before the first entry.
    pub const START: Hash = Hash([0; 32]);
}

impl fmt::Display for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// The end of a chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JournalHead {
    /// The number of the last entry; 0 before the first.
    pub sequence: u64,
    pub hash: Hash,
}

impl JournalHead {
    pub const START: JournalHead = JournalHead { sequence: 0, hash: Hash::START };

    /// Make the next entry and advance to it.
    pub fn append(&mut self, at_ms: i64, kind: &'static str, body: Vec<u8>) -> JournalEntry {
        let sequence = self.sequence + 1;
        let previous = self.hash;
        let hash = hash_of(sequence, at_ms, kind, &body, previous);
        *self = JournalHead { sequence, hash };
        JournalEntry { sequence, at_ms, kind: kind.into(), body, previous, hash }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JournalEntry {
    pub sequence: u64,
    pub at_ms: i64,
    pub kind: std::borrow::Cow<'static, str>,
    pub body: Vec<u8>,
    pub previous: Hash,
    pub hash: Hash,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JournalDamage {
    #[error("entry {sequence} of the journal was changed after it was written")]
    Changed { sequence: u64 },
    #[error("entry {expected} of the journal is missing: {found} follows the one before it")]
    Missing { expected: u64, found: u64 },
    #[error("entry {sequence} of the journal does not follow from the one before it")]
    Unchained { sequence: u64 },
    #[error("the journal ends at entry {found}, but {expected} were written")]
    CutOff { expected: u64, found: u64 },
}

/// Check that `entry` follows `head`; returns the new head.
pub fn verify(head: JournalHead, entry: &JournalEntry) -> Result<JournalHead, JournalDamage> {
    let expected = head.sequence + 1;
    if entry.sequence != expected {
        return Err(JournalDamage::Missing { expected, found: entry.sequence });
    }
    if hash_of(entry.sequence, entry.at_ms, &entry.kind, &entry.body, entry.previous) != entry.hash {
        return Err(JournalDamage::Changed { sequence: entry.sequence });
    }
    if entry.previous != head.hash {
        return Err(JournalDamage::Unchained { sequence: entry.sequence });
    }
    Ok(JournalHead { sequence: entry.sequence, hash: entry.hash })
}

/// Check that a chain verified up to `found` is the whole of what was written.
pub fn verify_end(written: JournalHead, found: JournalHead) -> Result<(), JournalDamage> {
    if found.sequence < written.sequence {
        return Err(JournalDamage::CutOff { expected: written.sequence, found: found.sequence });
    }
    if found == written { Ok(()) } else { Err(JournalDamage::Unchained { sequence: found.sequence }) }
}

/// Variable parts are preceded by their length, so no two entries hash the same bytes.
fn hash_of(sequence: u64, at_ms: i64, kind: &str, body: &[u8], previous: Hash) -> Hash {
    let mut hasher = Sha256::new();
    hasher.update(previous.0);
    hasher.update(sequence.to_be_bytes());
    hasher.update(at_ms.to_be_bytes());
    hasher.update(u64::try_from(kind.len()).unwrap_or(u64::MAX).to_be_bytes());
    hasher.update(kind.as_bytes());
    hasher.update(body);
    Hash(hasher.finalize().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written() -> (JournalHead, Vec<JournalEntry>) {
        let mut head = JournalHead::START;
        let entries = (1..=4).map(|n| head.append(n, "line", vec![u8::try_from(n).expect("small")])).collect();
        (head, entries)
    }

    fn check(entries: &[JournalEntry], written: JournalHead) -> Result<(), JournalDamage> {
        let found = entries.iter().try_fold(JournalHead::START, verify)?;
        verify_end(written, found)
    }

    #[test]
    fn a_broken_entry_is_named() {
        let (head, entries) = written();
        assert_eq!(check(&entries, head), Ok(()));
        let mut changed = entries.clone();
        changed[1].body = vec![9];
        assert_eq!(check(&changed, head), Err(JournalDamage::Changed { sequence: 2 }));
        let mut forged = entries.clone();
        forged[1] = JournalHead { sequence: 1, hash: forged[0].hash }.append(7, "line", vec![9]);
        assert_eq!(check(&forged, head), Err(JournalDamage::Unchained { sequence: 3 }));
        let mut removed = entries.clone();
        removed.remove(2);
        assert_eq!(check(&removed, head), Err(JournalDamage::Missing { expected: 3, found: 4 }));
        assert_eq!(check(&entries[..3], head), Err(JournalDamage::CutOff { expected: 4, found: 3 }));
    }
}
