//! Granting rights to stores, and recalling them.

use super::terms::is_gift;
use super::{PendingGrant, Root};
use crate::machine::customer::pending_of;
use crate::machine::log::RootNotice;
use crate::machine::wire::{NUMBER_BYTES_MAX, WantTarget};
use crate::machine::{InputTime, NodeId, ROOT, derived};
use crate::rules::ledger::transfer::{LotSlice, Transfer, TransferCode};
use crate::rules::ledger::{AccountId, AccountKind, TransferId};

/// Most stores that wait for one wallet.
const WANTS_MAX: usize = 64;
/// How long a store's request for a right is remembered while others are asked to return theirs.
const WANT_MS: u64 = 5_000;
/// A store is granted this multiple of what it asks for, if available, up to `standing_max`.
const GRANT_FACTOR: i64 = 2;

impl Root {
    pub(super) fn on_want(&mut self, store: NodeId, target: WantTarget, now: InputTime) {
        match target {
            WantTarget::Number(number) if number.len() <= NUMBER_BYTES_MAX => {
                self.on_customer_lookup(store, &number, now)
            }
            WantTarget::Number(_) => {}
            WantTarget::Account { account, amount } => {
                let allowed = account.kind().is_some_and(|kind| kind.is_wallet() && kind != AccountKind::BonusPending)
                    && self.is_active(account.owner());
                if allowed && amount > 0 {
                    self.grant_or_recall(store, account, amount, now);
                }
            }
        }
    }

    fn on_customer_lookup(&mut self, store: NodeId, number: &str, now: InputTime) {
        self.serve_by_phone(number);
        let Some(customer) = self.owner_of_number(number).cloned() else { return };
        self.introduce(store, &customer);
        let may_spend = self.is_active(customer.owner) && customer.is_active_number(number);
        for held in &customer.wallets {
            let account = customer.account(held.wallet, held.asset);
            // The daily pass may not have reached this wallet yet.
            if !self.meta.recovering {
                self.expire_now(account, now);
            }
            self.collect_debt(account, now);
            let right =
                |root: &Root| root.book.ledger.available(account.at(AccountKind::Escrow, store), now.moment.day);
            let before = right(self);
            if may_spend {
                self.grant_or_recall(store, account, self.policy.standing_max, now);
            }
            // A grant brings the balance with it.
            if right(self) == before {
                self.send_balance(store, account, now);
            }
            if let Some(pending) = pending_of(account) {
                self.send_balance(store, pending, now);
            }
        }
    }

    fn is_active(&self, owner: u64) -> bool {
        self.people.get(owner).is_some_and(|customer| !customer.blocked && !customer.closed)
    }

    /// A wallet's total balance, including rights at stores and in quarantine.
    pub fn total(&self, wallet: AccountId) -> i64 {
        let balance_of = |id: AccountId| self.book.ledger.account(id).map_or(0, |account| account.balance());
        let at_stores =
            |kind: AccountKind| self.peers.keys().map(move |store| balance_of(wallet.at(kind, *store))).sum::<i64>();
        balance_of(wallet) + at_stores(AccountKind::Escrow) + at_stores(AccountKind::Quarantine)
    }

    /// What the customer has in all: with the wallets merged into this one, less debts.
    pub fn net_balance(&self, wallet: AccountId) -> i64 {
        self.with_merged(wallet).map(|part| self.total(part)).sum::<i64>() - self.debt(wallet)
    }

    /// Tell the stores that know a gift card, other than `except`, its new balance: they show it without asking.
    pub(super) fn send_gift_balance(&mut self, wallet: AccountId, except: NodeId, now: InputTime) {
        if is_gift(wallet) {
            let card = self.people.surviving(wallet);
            let stores = self.informed_stores.get(&card.owner()).cloned().unwrap_or_default();
            for store in stores {
                if store != except {
                    self.send_balance(store, card, now);
                }
            }
        }
    }

    pub(super) fn send_balance(&mut self, store: NodeId, account: AccountId, now: InputTime) {
        if self.book.ledger.account(account).is_some() {
            let balance = self.net_balance(account) - self.expired_elsewhere(store, account, now.moment.day);
            let given = self.recent_awards(account);
            let up_seen = self.peers.get(&store).map(|peer| peer.row.up.next);
            let valid_until = self.gift_valid_until(account);
            let elsewhere = self.spent_elsewhere(store, account, now.moment.day);
            let budgets = self.budgets_left(account);
            let notice = RootNotice::Balance { account, balance, given, up_seen, valid_until, elsewhere, budgets };
            self.send_notice(store, &notice);
        }
    }

    fn grant_or_recall(&mut self, store: NodeId, wallet: AccountId, amount: i64, now: InputTime) {
        if self.grant(store, wallet, amount, now) {
            return;
        }

        // Other stores may hold rights on this wallet or on one merged into it. Recall them, and serve this store when
        // they come back.
        let held: Vec<(AccountId, NodeId)> = self
            .with_merged(wallet)
            .map(|held| (held, if held == wallet { store } else { ROOT }))
            .filter(|(held, except)| self.holders(*held).any(|(holder, _)| holder != *except))
            .collect();
        if held.is_empty() {
            return;
        }

        let until_ms = now.moment.elapsed_ms + WANT_MS;
        let wants = self.wants.entry(wallet).or_default();
        wants.retain(|want| want.until_ms > now.moment.elapsed_ms && want.store != store);
        let first = wants.is_empty();
        if wants.len() < WANTS_MAX {
            wants.push(PendingGrant { store, amount, until_ms });
        }
        if first {
            for (held, except) in held {
                self.ask_back(held, except);
            }
        }
    }

    /// Recall a wallet's rights from all stores other than `except`. Returns the total that they hold.
    pub fn ask_back(&mut self, wallet: AccountId, except: NodeId) -> i64 {
        let holders: Vec<(NodeId, i64)> = self.holders(wallet).filter(|(holder, _)| *holder != except).collect();
        for (store, _) in &holders {
            self.send_notice(*store, &RootNotice::Recall { account: wallet });
        }
        holders.iter().map(|(_, right)| right).sum()
    }

    /// Which stores may spend from a wallet, and how much.
    pub fn holders(&self, wallet: AccountId) -> impl Iterator<Item = (NodeId, i64)> {
        self.peers.keys().filter_map(move |store| {
            let right = self.book.ledger.account(wallet.at(AccountKind::Escrow, *store))?;
            (right.balance() > 0).then_some((*store, right.balance()))
        })
    }

    /// Grant a right. Returns false unless the full amount is covered.
    fn grant(&mut self, store: NodeId, wallet: AccountId, amount: i64, now: InputTime) -> bool {
        if !self.may_grant(store) || !self.open_wallet(wallet) {
            return false;
        }
        let day = now.moment.day;
        let current = self.book.ledger.available(wallet.at(AccountKind::Escrow, store), day);
        let missing = amount - current;
        if missing <= 0 {
            return true;
        }

        let standing = amount.saturating_mul(GRANT_FACTOR).min(self.policy.standing_max) - current;
        let granted_amount = self.book.ledger.available(wallet, day).min(missing.max(standing));
        if granted_amount > 0 {
            let next = self.peers[&store].row.down.next;
            let subject: [&[u8]; 4] =
                [b"grant", &store.to_le_bytes(), &self.meta.epoch.to_le_bytes(), &next.to_le_bytes()];
            let id = derived(now, &subject).line(1);
            let right = wallet.at(AccountKind::Escrow, store);
            if self.post(Transfer::plain(id, TransferCode::LeaseGrant, wallet, right, granted_amount), now).is_posted()
            {
                self.send_arrivals(store, wallet);
                // First, because a store does not spend a right above the balance that it knows.
                self.send_balance(store, wallet, now);
                let granted = self.book.last_posting().expect("it was just posted").transfer.clone();
                self.send_notice(store, &RootNotice::Grant { transfers: vec![granted] });
            }
        }
        granted_amount >= missing
    }

    pub(super) fn serve_wants(&mut self, wallet: AccountId, now: InputTime) {
        // Grant nothing if the customer was blocked after the store asked.
        let Some(wants) = self.wants.remove(&wallet).filter(|_| self.is_active(wallet.owner())) else { return };
        let mut unserved = Vec::new();
        for want in wants {
            if want.until_ms <= now.moment.elapsed_ms {
                continue;
            }
            if !self.grant(want.store, wallet, want.amount, now) {
                unserved.push(want);
            }
        }
        if !unserved.is_empty() {
            self.wants.insert(wallet, unserved);
        }
    }

    /// Replay a grant that was lost in a restore. The credits that funded it may not have been replayed yet.
    pub(super) fn grant_again(&mut self, transfer: Transfer, now: InputTime) {
        let wallet = transfer.debit;
        if self.book.is_posted(transfer.id) {
            return;
        }

        self.open_wallet(wallet);
        let free: i64 = if wallet.has_lots() {
            self.covered_by_lots(wallet, &transfer)
        } else {
            self.book.ledger.available(wallet, now.moment.day)
        };
        if free >= transfer.amount && self.post(transfer.clone(), now).is_posted() {
            return;
        }

        let mut from_suspense = transfer;
        from_suspense.id = TransferId(from_suspense.id.0 ^ 0x8);
        from_suspense.debit = AccountId::house(AccountKind::Suspense, wallet.asset(), 0, wallet.owner());
        let code = self.post(from_suspense, now);
        if !code.is_posted() {
            tracing::error!(%code, %wallet, "a grant lost in the restore could not be replayed");
        }
        self.settle_shortfall(wallet, now);
    }

    fn covered_by_lots(&self, wallet: AccountId, transfer: &Transfer) -> i64 {
        let is_present = |slice: &LotSlice| {
            let mut lots = self.book.ledger.lots(wallet);
            lots.any(|lot| {
                lot.slice.origin == slice.origin
                    && lot.slice.expires_on == slice.expires_on
                    && lot.free() >= slice.amount
            })
        };
        if transfer.slices.iter().all(is_present) { transfer.amount } else { 0 }
    }

    /// Fence a store: a new incarnation; the rights of the old one are set aside.
    pub(super) fn fence(&mut self, store: NodeId, nonce: u64, now: InputTime) {
        let Some(peer) = self.peers.get_mut(&store) else { return };
        peer.row.inc += 1;
        peer.row.recover = true;
        peer.row.doubtful = false;
        let inc = peer.row.inc;
        let up_next = peer.row.up.next;
        let tills = peer.row.tills.iter().copied().collect();
        self.put_peer(store);
        self.quarantine(store, inc, now);
        self.send_notice(store, &RootNotice::Fence { inc, up_next, tills, nonce });
    }
}
