//! The hash chain over documents. Each position has a hash of its document and all earlier ones, so two nodes at the
//! same position with the same hash have the same documents.
//!
//! `chain(n) = first 16 bytes of SHA-256( chain(n-1) ‖ n as u64 little-endian ‖ id ‖ SHA-256(body) )`, `chain(0)` =
//! zeros. Specified in `docs/reference/protocol.md`.

use ring::digest::{Context, SHA256, digest};
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

pub type ChainHash = [u8; 16];

/// The chain before the first document.
pub const START: ChainHash = [0; 16];

/// The SHA-256 of a document's body. A document is in two chains, its till's and its link's, and both take this.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BodyHash([u8; 32]);

impl BodyHash {
    pub fn of(body: &[u8]) -> BodyHash {
        BodyHash(digest(&SHA256, body).as_ref().try_into().expect("a SHA-256 has 32 bytes"))
    }
}

/// A position in a chain: a document's sequence number and the hash there. Sequence 0 is before the first document.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ChainPosition {
    pub sequence: u64,
    pub chain: ChainHash,
}

impl ChainPosition {
    /// The position after appending the document with this id and body.
    pub fn next(&self, id: Uuid, body: &[u8]) -> ChainPosition {
        self.next_hashed(id, BodyHash::of(body))
    }

    pub(crate) fn next_hashed(&self, id: Uuid, body: BodyHash) -> ChainPosition {
        let sequence = self.sequence + 1;
        let mut hasher = Context::new(&SHA256);
        hasher.update(&self.chain);
        hasher.update(&sequence.to_le_bytes());
        hasher.update(id.as_bytes());
        hasher.update(&body.0);
        let mut chain = START;
        chain.copy_from_slice(&hasher.finish().as_ref()[..16]);
        ChainPosition { sequence, chain }
    }

    pub(crate) fn from_row(sequence: i64, chain: &[u8]) -> Result<ChainPosition, DbErr> {
        Ok(ChainPosition { sequence: number(sequence)?, chain: hash(chain)? })
    }
}

/// Convert from a database column, which is signed.
pub(crate) fn number(value: i64) -> Result<u64, DbErr> {
    u64::try_from(value).map_err(|_| DbErr::Type(format!("a number below zero in the link's tables: {value}")))
}

/// Convert for a database column.
pub(crate) fn signed(value: u64) -> Result<i64, DbErr> {
    i64::try_from(value).map_err(|_| DbErr::Type(format!("a number too large for the link's tables: {value}")))
}

pub(crate) fn hash(bytes: &[u8]) -> Result<ChainHash, DbErr> {
    bytes.try_into().map_err(|_| DbErr::Type(format!("a chain of {} bytes in the link's tables, not 16", bytes.len())))
}
