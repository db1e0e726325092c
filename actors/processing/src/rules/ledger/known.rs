//! What is remembered of a transfer, so that the same id is answered and never posted twice.
//!
//! 48 bytes: amounts in full, the rest as fingerprints. A fingerprint tells a repetition from a caller's mistake;
//! nothing is posted because of it.

use std::collections::hash_map::Entry;

use rustc_hash::{FxBuildHasher, FxHashMap};

use super::id::TransferId;
use super::transfer::{
    IMPORTED, LINKED, LotSlice, PENDING, POST_PENDING, Posting, ResultCode, Transfer, TransferCode, VOID_PENDING,
};

/// How a hold ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum HoldEnd {
    NoHold,
    Open,
    Captured,
    Voided,
    TimedOut,
    /// It ended, but the transfer that ended it was not restored.
    Ended,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KnownTransfer {
    pub asked: i64,
    /// The amount that was posted.
    pub amount: i64,
    terms: u64,
    lots: u64,
    debit: u32,
    credit: u32,
    /// `Created`, or why it was refused.
    pub code: ResultCode,
    pub end: HoldEnd,
}

impl KnownTransfer {
    pub(super) fn of(posting: &Posting, end: HoldEnd) -> KnownTransfer {
        let transfer = &posting.transfer;
        KnownTransfer {
            asked: posting.asked,
            amount: transfer.amount,
            terms: terms_fingerprint(transfer),
            lots: lots_fingerprint(&transfer.slices),
            debit: account_fingerprint(transfer.debit.0),
            credit: account_fingerprint(transfer.credit.0),
            code: posting.code,
            end,
        }
    }

    pub fn is_posted(&self) -> bool {
        self.code == ResultCode::Created
    }

    /// The answer when the same id comes again.
    pub(super) fn repeat_result(&self, repeat: &Transfer) -> ResultCode {
        if !self.is_posted() {
            return ResultCode::AlreadyFailed;
        }
        let settled_elsewhere = repeat.flags & IMPORTED != 0 && repeat.amount == self.amount;
        if repeat.amount != self.asked && !settled_elsewhere {
            return ResultCode::ExistsWithDifferentAmount;
        }
        let may_be_left_out = repeat.flags & (POST_PENDING | VOID_PENDING) != 0;
        let same =
            |account: u128, known: u32| (may_be_left_out && account == 0) || account_fingerprint(account) == known;
        if !same(repeat.debit.0, self.debit) || !same(repeat.credit.0, self.credit) {
            return ResultCode::ExistsWithDifferentAccounts;
        }
        let other_lots = !repeat.slices.is_empty() && lots_fingerprint(&repeat.slices) != self.lots;
        if terms_fingerprint(repeat) != self.terms || other_lots {
            return ResultCode::ExistsWithDifferentTerms;
        }
        ResultCode::Exists
    }
}

/// A map moves all its entries when it grows. With this many shards each move takes under a millisecond, even with
/// millions of ids.
const SHARDS: usize = 256;

/// Ids in two generations. The old one is dropped all at once: removing a million ids one by one would stall the
/// ledger.
#[derive(Clone, Debug, Default)]
pub(super) struct KnownIds {
    young: Generation,
    /// Never changed: updates to an old id go into the young generation.
    old: Generation,
}

/// The maps are small because a new id lands anywhere in them; what is known of it is appended to `known`.
#[derive(Clone, Debug, Default)]
struct Generation {
    places: Vec<FxHashMap<Key, u32>>,
    known: Vec<KnownTransfer>,
    /// Places of ids that were removed again.
    free: Vec<u32>,
    /// The highest id. Ids grow with time, so a new one rarely has to be looked up among old ones.
    last: TransferId,
}

/// Two halves take 8 bytes less in a map than one number.
type Key = (u64, u64);

impl Generation {
    /// Empty, with room for as many ids as `other` has.
    fn like(other: &Generation) -> Generation {
        let map = |places: &FxHashMap<Key, u32>| FxHashMap::with_capacity_and_hasher(places.len(), FxBuildHasher);
        Generation {
            places: other.places.iter().map(map).collect(),
            known: Vec::with_capacity(other.known.len()),
            ..Generation::default()
        }
    }

    fn key(id: TransferId) -> Key {
        (id.0 as u64, (id.0 >> 64) as u64)
    }

    /// Uses random bits of a UUIDv7; they differ in sequential ids as well.
    fn shard(id: TransferId) -> usize {
        ((id.0 >> 4) ^ (id.0 >> 24)) as usize % SHARDS
    }

    fn place(&self, id: TransferId) -> Option<usize> {
        self.places.get(Generation::shard(id))?.get(&Generation::key(id)).map(|place| *place as usize)
    }

    fn get(&self, id: TransferId) -> Option<&KnownTransfer> {
        self.known.get(self.place(id)?)
    }

    /// The first entry for an id is kept.
    fn insert(&mut self, id: TransferId, known: KnownTransfer) {
        if self.places.is_empty() {
            self.places.resize(SHARDS, FxHashMap::default());
        }
        let Entry::Vacant(new) = self.places[Generation::shard(id)].entry(Generation::key(id)) else { return };
        self.last = self.last.max(id);
        match self.free.pop() {
            Some(place) => {
                self.known[place as usize] = known;
                new.insert(place);
            }
            None => {
                new.insert(u32::try_from(self.known.len()).expect("fewer ids are known at once than a u32 counts"));
                self.known.push(known);
            }
        }
    }
}

impl KnownIds {
    fn get_old(&self, id: TransferId) -> Option<&KnownTransfer> {
        if id <= self.old.last { self.old.get(id) } else { None }
    }

    pub(super) fn get(&self, id: TransferId) -> Option<&KnownTransfer> {
        self.young.get(id).or_else(|| self.get_old(id))
    }

    /// The first entry for an id is kept.
    pub(super) fn insert(&mut self, id: TransferId, known: KnownTransfer) {
        if self.get_old(id).is_none() {
            self.young.insert(id, known);
        }
    }

    /// Record how a hold ended; does nothing if the hold is unknown.
    pub(super) fn end(&mut self, hold: TransferId, end: HoldEnd) {
        if let Some(known) = self.get(hold).copied() {
            self.young.insert(hold, known);
            if let Some(place) = self.young.place(hold) {
                self.young.known[place].end = end;
            }
        }
    }

    /// Restore what was known before a chain that failed.
    pub(super) fn put_back(&mut self, id: TransferId, before: Option<KnownTransfer>) {
        if let Some(shard) = self.young.places.get_mut(Generation::shard(id))
            && let Some(place) = shard.remove(&Generation::key(id))
        {
            self.young.free.push(place);
        }
        if let Some(known) = before {
            self.insert(id, known);
        }
    }

    /// All ids known so far become old.
    ///
    /// # Panics
    /// If there are old ids that were not forgotten.
    pub(super) fn begin_age(&mut self) {
        assert!(self.old.known.is_empty(), "old ids are forgotten before others become old");
        let young = Generation::like(&self.young);
        self.old = std::mem::replace(&mut self.young, young);
    }

    /// Forget all old ids except these.
    pub(super) fn forget_old(&mut self, except: impl Iterator<Item = TransferId>) {
        let old = std::mem::take(&mut self.old);
        for id in except {
            if let Some(known) = old.get(id) {
                self.young.insert(id, *known);
            }
        }
    }
}

/// The state of a hold after this posting, given whether it is still `open`.
pub(super) fn end_of(posting: &Posting, open: bool) -> HoldEnd {
    match (posting.code == ResultCode::Created && posting.transfer.flags & PENDING != 0, open) {
        (false, _) => HoldEnd::NoHold,
        (true, true) => HoldEnd::Open,
        (true, false) => HoldEnd::Ended,
    }
}

/// How this capture or void ends its hold.
pub(super) fn ends(transfer: &Transfer) -> Option<(TransferId, HoldEnd)> {
    let end = match transfer.flags & (POST_PENDING | VOID_PENDING) {
        0 => return None,
        POST_PENDING => HoldEnd::Captured,
        _ if transfer.code == TransferCode::HoldExpired => HoldEnd::TimedOut,
        _ => HoldEnd::Voided,
    };
    Some((transfer.pending, end))
}

fn mix(state: u64, word: u64) -> u64 {
    let product = u128::from(state ^ word ^ 0xF39C_C060_5CED_C835) * 0x9E37_79B9_7F4A_7C15;
    product as u64 ^ (product >> 64) as u64
}

fn mix_wide(state: u64, word: u128) -> u64 {
    mix(mix(state, word as u64), (word >> 64) as u64)
}

fn account_fingerprint(account: u128) -> u32 {
    (mix_wide(0x5D5B_CE4A_9E0D_3A11, account) >> 32) as u32
}

/// Everything but amount, accounts and slices. How it arrived (in a chain, from another node) does not matter.
fn terms_fingerprint(transfer: &Transfer) -> u64 {
    let flags = transfer.flags & !(LINKED | IMPORTED);
    let header = (transfer.code as u64) << 48 | u64::from(flags) << 32 | u64::from(transfer.timeout_s);
    let days = (transfer.lot.activates_on as u32 as u64) << 32 | u64::from(transfer.lot.expires_on as u32);
    let state = mix(mix(header, days), u64::from(transfer.lot.campaign));
    mix_wide(mix_wide(state, transfer.pending.0), transfer.reference)
}

/// Equal for equal amounts with equal terms, regardless of order and origin: lots may have been merged.
fn lots_fingerprint(slices: &[LotSlice]) -> u64 {
    slices.iter().fold(0, |sum, slice| {
        let days = (slice.activates_on as u32 as u64) << 32 | u64::from(slice.expires_on as u32);
        let lot = mix(mix(0x2545_F491_4F6C_DD1D, days), u64::from(slice.campaign)) | 1;
        sum.wrapping_add(lot.wrapping_mul(slice.amount as u64))
    })
}
