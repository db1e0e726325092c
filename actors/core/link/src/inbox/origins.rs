//! Follows each till's own chain through the documents that arrive.

use std::collections::BTreeMap;

use db::bulk::{self, UpsertSpec};
use db::lookup::LookupSpec;
use db::writes::Writes;
use migrations::link::origin_head;
use sea_orm::{DatabaseTransaction, DbErr, Value};

use super::{TillKey, key_of};
use crate::chain::{ChainPosition, signed};
use crate::incoming::IncomingDocument;
use crate::session::{LinkIncident, fork};

const LOCK_HEADS: LookupSpec =
    LookupSpec::new("origin_head", &["store", "till"], "store, till, sequence, chain").for_update();
const MOVE_HEADS: UpsertSpec =
    UpsertSpec { key: &["store", "till"], replace: &["sequence", "chain"], ..UpsertSpec::new("origin_head", &[]) };

/// Where a till's chain may start when this database has none of its documents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ChainStart {
    /// The first document of a till only.
    AtTheHead,
    /// Any document, because earlier ones may have left the archive.
    Anywhere,
}

/// The positions of some tills. Their lock keeps a batch and a retry of the same till's parked documents apart.
pub(super) struct OriginHeads(BTreeMap<TillKey, ChainPosition>);

impl OriginHeads {
    /// Locks the heads of all tills that made `documents`.
    pub(super) async fn lock(
        transaction: &DatabaseTransaction,
        documents: &[IncomingDocument],
    ) -> Result<OriginHeads, DbErr> {
        let mut heads =
            OriginHeads(documents.iter().map(|document| (key_of(document), ChainPosition::default())).collect());
        for row in LOCK_HEADS.fetch::<origin_head::Model>(transaction, heads.keys()).await? {
            let place = ChainPosition::from_row(row.sequence, &row.chain)?;
            heads.0.insert(TillKey { store: row.store, till: row.till }, place);
        }
        Ok(heads)
    }

    pub(super) async fn lock_till(transaction: &DatabaseTransaction, till: &TillKey) -> Result<(), DbErr> {
        LOCK_HEADS.fetch::<TillKey>(transaction, till.values().into()).await.map(drop)
    }

    /// Lists the tills as the keys of a lookup.
    pub(super) fn keys(&self) -> Vec<Value> {
        self.0.keys().flat_map(TillKey::values).collect()
    }

    /// Each document must be the next in its till's own chain, or one that is already here: then it came by another
    /// route, while one of the nodes recovered what it had lost. Returns for each whether it is already here.
    pub(super) fn follow(
        &mut self,
        peer: &str,
        documents: &[IncomingDocument],
        start: ChainStart,
    ) -> Result<Vec<bool>, LinkIncident> {
        let mut is_known = vec![false; documents.len()];
        for (index, document) in documents.iter().enumerate() {
            let head = self.0.entry(key_of(document)).or_default();
            let origin = &document.origin;
            let theirs = ChainPosition { sequence: origin.sequence, chain: origin.chain };
            let whose = || format!("{}/{} (brought by {peer})", origin.store, origin.till);
            let next = head.next_hashed(document.id, document.body_hash());
            if theirs.sequence < head.sequence || theirs == *head {
                is_known[index] = true;
            } else if theirs.sequence == head.sequence {
                return Err(fork(&whose(), *head, theirs));
            } else if theirs == next || (start == ChainStart::Anywhere && head.sequence == 0) {
                *head = theirs;
            } else if theirs.sequence == next.sequence {
                return Err(fork(&whose(), next, theirs));
            } else {
                return Err(LinkIncident::Hole { whose: whose(), expected: next.sequence, theirs: theirs.sequence });
            }
        }
        Ok(is_known)
    }

    pub(super) async fn write(self, writes: &mut Writes<'_>) -> Result<(), DbErr> {
        let mut rows = Vec::new();
        for (till, place) in self.0 {
            rows.extend(till.values());
            rows.extend([signed(place.sequence)?.into(), place.chain.to_vec().into()]);
        }
        bulk::add(writes, &MOVE_HEADS, rows).await
    }
}
