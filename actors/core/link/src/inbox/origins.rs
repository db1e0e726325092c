//! Follows each till's own chain through the documents that arrive.

use std::collections::BTreeMap;

use db::bulk::{self, UpsertSpec};
use db::lookup::LookupSpec;
use db::writes::Writes;
use migrations::link::origin_head;
use sea_orm::{DatabaseTransaction, DbErr, Value};

use super::{TillKey, key_of};
use crate::apply::{Peer, PeerRole};
use crate::chain::{ChainPosition, signed};
use crate::incoming::IncomingDocument;
use crate::session::{LinkIncident, fork};

const LOCK_HEADS: LookupSpec =
    LookupSpec::new("origin_head", &["store", "till"], "store, till, sequence, chain, copies").for_update();
const MOVE_HEADS: UpsertSpec = UpsertSpec {
    key: &["store", "till"],
    replace: &["sequence", "chain", "copies"],
    ..UpsertSpec::new("origin_head", &[])
};

#[derive(Clone, Copy, Default)]
struct OriginHead {
    place: ChainPosition,
    copies: i64,
}

/// The positions of some tills. Their lock keeps a batch and a retry of the same till's parked documents apart.
pub(super) struct OriginHeads(BTreeMap<TillKey, OriginHead>);

impl OriginHeads {
    /// Locks the heads of all tills that made `documents`.
    pub(super) async fn lock(
        transaction: &DatabaseTransaction,
        documents: &[IncomingDocument],
    ) -> Result<OriginHeads, DbErr> {
        OriginHeads::lock_tills(transaction, documents.iter().map(|document| key_of(document))).await
    }

    pub(super) async fn lock_tills(
        transaction: &DatabaseTransaction,
        tills: impl IntoIterator<Item = TillKey>,
    ) -> Result<OriginHeads, DbErr> {
        let mut heads = OriginHeads(tills.into_iter().map(|till| (till, OriginHead::default())).collect());
        for row in LOCK_HEADS.fetch::<origin_head::Model>(transaction, heads.keys()).await? {
            let place = ChainPosition::from_row(row.sequence, &row.chain)?;
            heads.0.insert(TillKey { store: row.store, till: row.till }, OriginHead { place, copies: row.copies });
        }
        Ok(heads)
    }

    /// Lists the tills as the keys of a lookup.
    pub(super) fn keys(&self) -> Vec<Value> {
        self.0.keys().flat_map(TillKey::values).collect()
    }

    /// Each document must be the next in its till's own chain, or one that is already here: then it came by another
    /// route, while one of the nodes recovered what it had lost. Returns for each whether it is already here.
    ///
    /// A store may leave some out, because it may have crossed a gap. The chain of its own link shows that it meant to.
    pub(super) fn follow(&mut self, peer: &Peer, documents: &[IncomingDocument]) -> Result<Vec<bool>, LinkIncident> {
        let mut is_known = vec![false; documents.len()];
        for (index, document) in documents.iter().enumerate() {
            let OriginHead { place: head, copies } = self.0.entry(key_of(document)).or_default();
            let origin = &document.origin;
            if origin.is_copy() {
                *copies += 1;
                continue;
            }

            let theirs = ChainPosition { sequence: origin.sequence, chain: origin.chain };
            let whose = || format!("{}/{} (brought by {})", origin.store, origin.till, peer.name);
            let next = head.next_hashed(document.id, document.body_hash());
            if theirs.sequence < head.sequence || theirs == *head {
                is_known[index] = true;
            } else if theirs.sequence == head.sequence {
                return Err(fork(&whose(), *head, theirs));
            } else if theirs == next {
                *head = theirs;
            } else if theirs.sequence == next.sequence {
                return Err(fork(&whose(), next, theirs));
            } else if peer.role == PeerRole::Store {
                *head = theirs;
            } else {
                return Err(LinkIncident::Hole { whose: whose(), expected: next.sequence, theirs: theirs.sequence });
            }
        }
        Ok(is_known)
    }

    /// Moves a head forward across a gap. Returns false if it is there already, or further.
    pub(super) fn skip_to(&mut self, till: TillKey, place: ChainPosition) -> bool {
        let head = self.0.entry(till).or_default();
        let is_behind = head.place.sequence < place.sequence;
        if is_behind {
            head.place = place;
        }
        is_behind
    }

    pub(super) async fn write(self, writes: &mut Writes<'_>) -> Result<(), DbErr> {
        let mut rows = Vec::new();
        for (till, OriginHead { place, copies }) in self.0 {
            rows.extend(till.values());
            rows.extend([signed(place.sequence)?.into(), place.chain.to_vec().into(), copies.into()]);
        }
        bulk::add(writes, &MOVE_HEADS, rows).await
    }
}
