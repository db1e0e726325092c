//! The root: the master book of all customers, and of each store's rights to spend from their wallets.
//!
//! It applies each store's documents in log order and grants rights by moving money into the store's escrow. A right
//! never times out: it ends when the store spends it, returns it, or is fenced. After a restore from a backup the root
//! begins a new epoch, and grants nothing until every store has sent back what the root lost.
//!
//! Must never: let a wallet go below its limit, post an operation twice, or write into the log of a store that it has
//! not compared since its last restore.

mod budgets;
mod card_days;
pub(crate) mod contacts;
pub(crate) mod days;
pub mod desk;
mod erasure;
mod grants;
mod late;
mod merged_debts;
pub mod merges;
pub mod people;
pub(crate) mod redo;
mod sync;
pub mod terms;
pub mod views;
mod withdrawal;

use std::collections::{BTreeMap, BTreeSet};

use messages::codec::to_body;
use serde::{Deserialize, Serialize};

use super::award_history::{AwardsByAccount, LimitedRules};
use super::book::{AccountBook, account_of, log_key, number_of, read, space};
use super::customer::CustomerIndex;
use super::log::{LogEnd, LogRange, RootNotice};
use super::wire::RootReply;
use super::{InputTime, LedgerMachine, NodeId};
use crate::rules::ledger::transfer::{Day, ResultCode, Transfer};
use crate::rules::ledger::{AccountId, AccountKind, OperationId};
use crate::store::{StateRow, StoreError};

pub use desk::{DeskAction, DeskError, DeskOutcome, DeskRequest, PendingApproval, RequestState};
pub use merges::{Merge, MovedBalance};
pub use people::PeopleError;

/// How far apart the epochs of two restores from one backup may be.
const EPOCHS_APART: u32 = 1 << 16;

/// Parameters that simulations override.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RootPolicy {
    /// A store that asks for a customer gets rights up to this much of each wallet, in minor units.
    pub standing_max: i64,
}

impl Default for RootPolicy {
    fn default() -> RootPolicy {
        RootPolicy { standing_max: 200_000 }
    }
}

/// What leaves the root after the commit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RootOutput {
    Reply(RootReply),
    /// Ranges of log entries, which the shell reads from the book after the commit.
    Entries {
        epoch: u32,
        ups: LogRange,
        downs: LogRange,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct RootMeta {
    epoch: u32,
    next_owner: u64,
    next_alert: u64,
    /// Not every store has reported since the last restore.
    recovering: bool,
    /// Restored, and nothing was sent since.
    #[serde(default)]
    epoch_unsaid: bool,
}

impl Default for RootMeta {
    fn default() -> RootMeta {
        RootMeta { epoch: 0, next_owner: 1, next_alert: 0, recovering: false, epoch_unsaid: false }
    }
}

/// A store as the root knows it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PeerRow {
    inc: u32,
    up: LogEnd,
    down: LogEnd,
    /// The store was fenced and has not yet reported all its tills' operations.
    recover: bool,
    /// Given up as lost; its number is never reused.
    retired: bool,
    /// The last epoch in which its logs were found to match the root's.
    synced: u32,
    tills: BTreeSet<u32>,
    /// The root was restored, and this store may have been too: nobody is granted anything until its tills have
    /// reported.
    #[serde(default)]
    doubtful: bool,
    /// It gets names and phones as a dataset. A store of an earlier release needs them in its book.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_contacts: bool,
}

impl PeerRow {
    /// Whether the root still waits for this store's tills to report.
    fn waits(&self) -> bool {
        self.recover || self.doubtful
    }
}

#[derive(Debug, Default)]
pub(crate) struct StorePeer {
    row: PeerRow,
    // Not persisted.
    nonce: Option<u64>,
    heard_ms: u64,
    /// Entries of the down-log that the store has applied, as it last said.
    applied: u64,
}

/// A store that waits for a right.
#[derive(Clone, Debug)]
struct PendingGrant {
    store: NodeId,
    amount: i64,
    until_ms: u64,
}

/// An irregularity that needs an administrator's attention.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alert {
    pub number: u64,
    pub day: Day,
    pub wall_ms: i64,
    pub store: NodeId,
    pub operation: OperationId,
    pub sentence: String,
}

#[derive(Default)]
pub struct Root {
    pub(crate) policy: RootPolicy,
    pub(crate) book: AccountBook,
    meta: RootMeta,
    peers: BTreeMap<NodeId, StorePeer>,
    people: CustomerIndex,
    /// Which stores were told of a customer.
    informed_stores: BTreeMap<u64, BTreeSet<NodeId>>,
    alerts: BTreeMap<u64, Alert>,
    budgets: BTreeMap<(u32, u32), i64>,
    stores: BTreeMap<String, NodeId>,
    requests: BTreeMap<OperationId, PendingApproval>,
    merges: BTreeMap<u64, Merge>,
    arrivals: BTreeMap<AccountId, Vec<merges::Arrival>>,
    awards: AwardsByAccount,
    limited: BTreeMap<u32, LimitedRules>,
    terms: terms::LoyaltyTerms,
    /// By wallet and campaign.
    validity: BTreeMap<AccountId, BTreeMap<u32, terms::Validity>>,
    late_debts: BTreeMap<AccountId, late::LateDebt>,
    card_days: BTreeMap<String, card_days::CardDay>,
    // Not persisted.
    /// No late debt has arisen since this elapsed time.
    debts_quiet_ms: u64,
    /// The last recovery has ended at this elapsed time.
    recovered_ms: Option<u64>,
    /// Stores for which there is news since the last commit.
    rings: BTreeSet<NodeId>,
    wants: BTreeMap<AccountId, Vec<PendingGrant>>,
    nonces: u64,
    pass: days::DailyPass,
    is_redoing: bool,
    pub(crate) backlog: contacts::ContactBacklog,
}

/// A store, for operators and tests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PeerStanding {
    pub store: NodeId,
    pub incarnation: u32,
    pub up_next: u64,
    pub down_next: u64,
    pub applied: u64,
    pub recovering: bool,
    pub synced: bool,
    pub retired: bool,
    /// When the store was last heard from, in the root's elapsed milliseconds.
    pub heard_ms: u64,
    pub tills: Vec<u32>,
}

impl LedgerMachine for Root {
    fn book(&self) -> &AccountBook {
        &self.book
    }

    fn book_mut(&mut self) -> &mut AccountBook {
        &mut self.book
    }

    fn load_row(&mut self, row: &StateRow) -> Result<(), StoreError> {
        let damaged = StoreError::damaged;
        let short = || damaged("a key of the account book is too short".to_owned());
        let account = || account_of(row).ok_or_else(short);
        match row.space {
            space::META => self.meta = read(row)?,
            space::CUSTOMER => self.people.know(read(row)?),
            space::CONTACT => self.load_contact(number_of(row)?, read(row)?),
            space::PEER => {
                let (store, row): (NodeId, PeerRow) = read(row)?;
                self.peers.insert(store, StorePeer { row, ..StorePeer::default() });
            }
            space::KNOWS => {
                let store = row.key.get(8..12).and_then(|bytes| bytes.try_into().ok()).ok_or_else(short)?;
                self.informed_stores.entry(number_of(row)?).or_default().insert(u32::from_be_bytes(store));
            }
            space::ALERT => self.alerts.extend([(number_of(row)?, read(row)?)]),
            space::REQUEST => {
                let request: PendingApproval = read(row)?;
                self.requests.insert(request.operation, request);
            }
            space::MERGE => self.merges.extend([(number_of(row)?, read(row)?)]),
            space::ARRIVAL => self.arrivals.extend([(account()?, read(row)?)]),
            space::GIVEN => self.awards.extend([(account()?, read(row)?)]),
            space::LIMITED => self.limited.extend([read::<(u32, LimitedRules)>(row)?]),
            space::TERMS => self.terms = read(row)?,
            space::VALIDITY => self.validity.extend([(account()?, read(row)?)]),
            space::LATE_DEBT => self.late_debts.extend([(account()?, read(row)?)]),
            space::BUDGET => {
                let (asset, campaign, budget): (u32, u32, i64) = read(row)?;
                self.budgets.insert((asset, campaign), budget);
            }
            space::LIMIT => self.card_days.extend([read::<(String, card_days::CardDay)>(row)?]),
            space::STORE => self.stores.extend([read::<(String, NodeId)>(row)?]),
            // Read on demand.
            space::UP | space::DOWN | space::ORIGIN => {}
            other => return Err(damaged(format!("rows of space {other} are not the root's"))),
        }
        Ok(())
    }

    fn unloaded(&self) -> &'static [u16] {
        &[space::UP, space::DOWN]
    }

    /// Give accounts the limits of their customers.
    fn loaded(&mut self) {
        self.open_wallets();
        self.publish_all_again();
        self.open_campaigns();
    }

    fn take_rings(&mut self) -> BTreeSet<NodeId> {
        std::mem::take(&mut self.rings)
    }
}

impl Root {
    pub fn new(policy: RootPolicy) -> Root {
        Root { policy, ..Root::default() }
    }

    /// The book was restored from a backup: a new epoch, and nothing is granted until all stores have reported.
    pub fn restored(&mut self) {
        self.meta.epoch += 1;
        self.meta.epoch_unsaid = true;
        self.meta.recovering = self.peers.values().any(|peer| !peer.row.retired);
        self.put_meta();
        tracing::warn!(
            epoch = self.meta.epoch,
            "the root was restored: it gives no rights until every store has reported"
        );
    }

    /// Two restores from one backup must get different epochs, or stores would confuse their log entries. The clock
    /// only makes them differ; if the later epoch comes out lower, [`Root::on_higher_epoch`] raises it.
    pub(super) fn announce_epoch(&mut self, now: InputTime) {
        if std::mem::take(&mut self.meta.epoch_unsaid) {
            self.epoch_after(self.meta.epoch, now);
        }
    }

    fn epoch_after(&mut self, epoch: u32, now: InputTime) {
        let subject: [&[u8]; 2] = [b"epoch", &now.wall_ms.to_le_bytes()];
        self.meta.epoch = epoch + (super::derived(now, &subject).0 >> 4) as u32 % EPOCHS_APART;
        self.put_meta();
    }

    /// Handle a store that knows a higher epoch, which the root reached after its backup was taken. Returns false if
    /// this is a stale root that has come back and must not answer.
    pub(super) fn on_higher_epoch(&mut self, store: NodeId, epoch: u32, now: InputTime) -> bool {
        if epoch <= self.meta.epoch {
            return true;
        }
        if !self.meta.recovering {
            tracing::error!(store, epoch, known = self.meta.epoch, "a store knows a later epoch: this root is stale");
            return false;
        }
        // Nothing was granted in this epoch, and stores that reported in it will report again. Do not simply take the
        // next number: an earlier restore may have heard the same epoch and taken it.
        self.epoch_after(epoch + 1, now);
        true
    }

    pub fn book(&self) -> &AccountBook {
        &self.book
    }

    pub fn epoch(&self) -> u32 {
        self.meta.epoch
    }

    pub fn is_recovering(&self) -> bool {
        self.meta.recovering
    }

    pub fn peers(&self) -> Vec<PeerStanding> {
        let standing = |(store, peer): (&NodeId, &StorePeer)| PeerStanding {
            store: *store,
            incarnation: peer.row.inc,
            up_next: peer.row.up.next,
            down_next: peer.row.down.next,
            applied: peer.applied,
            recovering: peer.row.recover,
            synced: peer.row.synced == self.meta.epoch,
            retired: peer.row.retired,
            heard_ms: peer.heard_ms,
            tills: peer.row.tills.iter().copied().collect(),
        };
        self.peers.iter().map(standing).collect()
    }

    fn put_meta(&mut self) {
        self.book.put(space::META, b"root", &self.meta);
    }

    fn put_peer(&mut self, store: NodeId) {
        if let Some(peer) = self.peers.get(&store) {
            self.book.put(space::PEER, &store.to_be_bytes(), &(store, &peer.row));
        }
    }

    fn alert(&mut self, store: NodeId, operation: OperationId, sentence: String, now: InputTime) {
        tracing::warn!(store, ?operation, sentence, "accounts need attention");
        let number = self.meta.next_alert;
        self.meta.next_alert += 1;
        self.put_meta();
        let alert = Alert { number, day: now.moment.day, wall_ms: now.wall_ms, store, operation, sentence };
        self.book.put(space::ALERT, &number.to_be_bytes(), &alert);
        self.alerts.insert(number, alert);
    }

    /// Append to a store's down-log. A store that has not synced since the last restore is skipped and told later.
    fn send_notice(&mut self, store: NodeId, notice: &RootNotice) -> bool {
        self.send_numbered_notice(store, notice).is_some()
    }

    /// Like [`Root::send_notice`], but returns the entry's sequence number.
    fn send_numbered_notice(&mut self, store: NodeId, notice: &RootNotice) -> Option<u64> {
        let epoch = self.meta.epoch;
        let peer = self.peers.get_mut(&store)?;
        if peer.row.synced != epoch || peer.row.retired {
            return None;
        }
        let entry = peer.row.down.entry(epoch, 0, to_body(notice));
        peer.row.down.advance(&entry);
        let seq = entry.seq;
        self.book.put(space::DOWN, &log_key(store, seq), &entry);
        self.put_peer(store);
        self.rings.insert(store);
        Some(seq)
    }

    /// Ensure that a wallet's account exists. Returns false if its customer is unknown.
    fn open_wallet(&mut self, account: AccountId) -> bool {
        if self.book.ledger.account(account).is_some() {
            return true;
        }
        if !self.people.by_owner.contains_key(&account.owner()) {
            return false;
        }
        self.book.open(account, 0);
        true
    }

    fn may_grant(&self, store: NodeId) -> bool {
        let Some(peer) = self.peers.get(&store) else { return false };
        !self.meta.recovering && peer.row.synced == self.meta.epoch && !peer.row.waits() && !peer.row.retired
    }

    /// Grant rights again when every store has reported.
    fn end_recovery(&mut self, now: InputTime) {
        let epoch = self.meta.epoch;
        let has_reported = |peer: &StorePeer| peer.row.retired || (peer.row.synced == epoch && !peer.row.waits());
        if self.meta.recovering && self.peers.values().all(has_reported) {
            self.meta.recovering = false;
            self.recovered_ms = Some(now.moment.elapsed_ms);
            self.put_meta();
            self.finish_merges(now);
            self.collect_late_debts(now);
            tracing::info!(epoch, "every store has reported: rights are given again");
        }
    }

    /// Post raw transfers, for clients that apply their own rules.
    pub fn post_plain(&mut self, transfers: &[Transfer], now: InputTime) -> Vec<ResultCode> {
        self.book.post(transfers, now)
    }

    /// Post a movement made by the root or by a store.
    fn post(&mut self, transfer: Transfer, now: InputTime) -> ResultCode {
        for account in [transfer.debit, transfer.credit] {
            if account.kind() == Some(AccountKind::Expense) {
                self.open_campaign(account);
            }
        }
        self.book.post_one(transfer, now)
    }

    /// Call after crediting a wallet: settles debts, forwards a merged customer's funds, and serves waiting stores.
    fn after_credit(&mut self, wallet: AccountId, now: InputTime) {
        self.expire_now(wallet, now);
        self.settle_shortfall(wallet, now);
        self.take_over_debts(wallet, now);
        self.forward(wallet, now);
        self.serve_wants(wallet, now);
    }
}
