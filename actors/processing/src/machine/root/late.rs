//! Operations reported after their right was fenced. Any shortfall becomes a debt: a wallet never goes below zero.

use domain::money::Money;
use serde::{Deserialize, Serialize};

use super::Root;
use crate::machine::book::space;
use crate::machine::customer::pending_of;
use crate::machine::log::StoreDocument;
use crate::machine::subordinate::{MOVED, movement};
use crate::machine::{InputTime, NodeId, ROOT, derived, first_of};
use crate::rules::ledger::transfer::{BALANCING, LotSlice, ResultCode, Transfer, TransferCode};
use crate::rules::ledger::{AccountId, AccountKind, OperationId, TransferId};

/// The operation's line for the part taken from the free balance, when the quarantine is not enough.
const FREE: u8 = 4;
/// The operation's line for the uncovered part, which becomes a debt.
const OWED: u8 = 5;
/// Further spends of one wallet are repaid together.
const OWED_SPENDS_MAX: usize = 200;
const DEBT_ALERT_DELAY_MS: u64 = 30_000;
/// The alerts wait no longer for a store whose tills have not all reported.
const REPORTS_WAIT_MS: u64 = 60 * 60_000;

/// The last operation that has left a wallet with a debt of which nobody was told yet.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct LateDebt {
    store: NodeId,
    operation: OperationId,
    /// After a restore, spends may come back before the money for them. Each is then repaid by itself, so that
    /// statements show it at its own time. The earliest comes first.
    #[serde(default)]
    spends: Vec<OwedSpend>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct OwedSpend {
    at_ms: i64,
    amount: i64,
}

impl Root {
    /// Rights of a fenced incarnation are set aside until its tills have reported what they did with them.
    pub(super) fn quarantine(&mut self, store: NodeId, inc: u32, now: InputTime) {
        for right in self.rights(AccountKind::Escrow, store) {
            let Some(wallet) = right.underlying() else { continue };
            let to = wallet.at(AccountKind::Quarantine, store);
            self.move_all(right, to, TransferCode::Fence, &[b"fence", &inc.to_le_bytes()], now);
        }
    }

    /// The store has reported everything: release the rest of its quarantine to the customers.
    pub(super) fn release_quarantine(&mut self, store: NodeId, now: InputTime) {
        let inc = self.peers.get(&store).map_or(0, |peer| peer.row.inc);
        for account in self.rights(AccountKind::Quarantine, store) {
            let Some(wallet) = account.underlying() else { continue };
            let subject: [&[u8]; 2] = [b"release", &inc.to_le_bytes()];
            if self.move_all(account, wallet, TransferCode::QuarantineRelease, &subject, now) {
                self.after_credit(wallet, now);
            }
        }
        if let Some(peer) = self.peers.get_mut(&store) {
            peer.row.recover = false;
            peer.row.doubtful = false;
        }
        self.put_peer(store);
        self.end_recovery(now);
    }

    fn rights(&self, kind: AccountKind, store: NodeId) -> Vec<AccountId> {
        self.book.accounts(|account| account.id.kind() == Some(kind) && account.id.node() == store)
    }

    fn move_all(
        &mut self,
        from: AccountId,
        to: AccountId,
        code: TransferCode,
        subject: &[&[u8]],
        now: InputTime,
    ) -> bool {
        let Some(balance) = self.book.ledger.account(from).map(|account| account.balance()) else { return false };
        if balance <= 0 {
            return false;
        }
        if to.is_wallet() && !self.open_wallet(to) {
            tracing::error!(%from, %to, "a quarantined amount belongs to an unknown customer");
            return false;
        }

        let mut subject = subject.to_vec();
        let account = from.0.to_le_bytes();
        let total = self.book.ledger.account(from).map_or(0, |account| account.credits_posted).to_le_bytes();
        subject.extend([&account[..], &total[..]]);
        let mut transfer = movement(derived(now, &subject).line(1), code, from, to, balance, 0);
        transfer.slices = self.book.ledger.lots(from).map(|lot| lot.slice).collect();
        let posted = self.post(transfer, now);
        assert!(posted.is_posted(), "I3: what is set aside is moved whole, but: {posted}");
        true
    }

    /// The goods were handed over, but the right is gone: take it from the quarantine, then from what is free; the rest
    /// is owed.
    pub(super) fn late_spend(
        &mut self,
        store: NodeId,
        document: &StoreDocument,
        transfer: &Transfer,
        wallet: AccountId,
        now: InputTime,
    ) {
        let operation = document.operation;
        // The first part uses the transfer's own id, unless that id was already refused.
        let own = match self.book.ledger.known_transfer(transfer.id) {
            Some(known) if !known.is_posted() => TransferId(transfer.id.operation().0 | 3),
            _ => transfer.id,
        };

        let quarantine = wallet.at(AccountKind::Quarantine, store);
        let mut left = transfer.amount;
        left -= self.take_from(quarantine, left, TransferCode::QuarantineSpend, own, transfer, now);
        left -= self.take_from(wallet, left, TransferCode::LateSpend, operation.line(FREE), transfer, now);
        if left > 0 {
            let id = operation.line(OWED);
            let reference = transfer.reference;
            self.post(movement(id, TransferCode::LateSpend, debt_of(wallet), transfer.credit, left, reference), now);
            let mut spends = self.late_debts.get(&wallet).map(|debt| debt.spends.clone()).unwrap_or_default();
            spends.push(OwedSpend { at_ms: document.stamp.wall_ms, amount: left });
            spends.sort_unstable();
            spends.truncate(OWED_SPENDS_MAX);
            let debt = LateDebt { store, operation, spends };
            self.book.put(space::LATE_DEBT, &wallet.0.to_be_bytes(), &debt);
            // A steady flow of new debts must not put the alerts off for ever.
            if self.late_debts.is_empty() || now.moment.elapsed_ms < self.debts_quiet_ms + DEBT_ALERT_DELAY_MS {
                self.debts_quiet_ms = now.moment.elapsed_ms;
            }
            self.late_debts.insert(wallet, debt);
            self.collect_debt(wallet, now);
        }
    }

    /// Debts wait while the root recovers.
    pub(super) fn collect_late_debts(&mut self, now: InputTime) {
        self.debts_quiet_ms = now.moment.elapsed_ms;
        for wallet in Vec::from_iter(self.late_debts.keys().copied()) {
            self.collect_debt(wallet, now);
        }
    }

    /// Raises an alert for each debt that is left. Until then its money may still come back from another till.
    pub(super) fn report_late_debts(&mut self, now: InputTime) {
        let quiet_ms = now.moment.elapsed_ms.saturating_sub(self.debts_quiet_ms);
        let awaits_reports = || self.peers.values().any(|peer| !peer.row.retired && peer.row.waits());
        if self.late_debts.is_empty()
            || quiet_ms < DEBT_ALERT_DELAY_MS
            || (quiet_ms < REPORTS_WAIT_MS && awaits_reports())
        {
            return;
        }
        for (wallet, LateDebt { store, operation, .. }) in std::mem::take(&mut self.late_debts) {
            self.book.remove(space::LATE_DEBT, &wallet.0.to_be_bytes());
            let wallet = self.people.surviving(wallet);
            // Rights that stores hold will repay it.
            let held: i64 = self.holders(wallet).map(|(_, right)| right).sum();
            let amount = Money::from_minor(self.debt(wallet) - held);
            if amount.is_positive() {
                let cards = self.people.by_owner.get(&wallet.owner()).map(|customer| customer.cards.as_slice());
                let card = cards.and_then(<[_]>::first).map_or_else(|| wallet.to_string(), |card| card.number.clone());
                let sentence = format!("{card} has spent {amount} more than it had, and its customer owes that");
                self.alert(store, operation, sentence, now);
            }
        }
    }

    fn take_from(
        &mut self,
        source: AccountId,
        amount: i64,
        code: TransferCode,
        id: TransferId,
        original: &Transfer,
        now: InputTime,
    ) -> i64 {
        let available = self.book.ledger.available(source, now.moment.day).min(amount);
        // Lots that have expired since were good when the goods were handed over.
        let all: i64 = self.book.ledger.lots(source).map(|lot| lot.free()).sum();
        let part = if source.has_lots() { all.min(amount) } else { available };
        if part <= 0 {
            return 0;
        }
        let mut transfer = movement(id, code, source, original.credit, part, original.reference);
        if source.has_lots() {
            transfer.slices = self.slices_of(source, &original.slices, part);
        } else {
            transfer.flags |= BALANCING;
        }
        match self.post(transfer, now) {
            ResultCode::Created => part,
            code => {
                tracing::error!(%code, %source, "a late operation could not be charged to this account");
                0
            }
        }
    }

    /// The lots that were named, if they are still there, then the first to expire.
    fn slices_of(&self, source: AccountId, wanted: &[LotSlice], amount: i64) -> Vec<LotSlice> {
        let lots: Vec<_> = self.book.ledger.lots(source).collect();
        let named = |slice: &LotSlice| {
            wanted.iter().any(|lot| lot.origin == slice.origin && lot.expires_on == slice.expires_on)
        };
        let (first, then): (Vec<_>, Vec<_>) = lots.into_iter().partition(|lot| named(&lot.slice));
        let free = first.into_iter().chain(then).map(|lot| LotSlice { amount: lot.free(), ..lot.slice });
        first_of(free, amount)
    }

    /// Points are taken back with the goods: those that the goods earned first, then others. The rest is owed, until
    /// stores return their rights or new points come in.
    pub(super) fn claw_back(&mut self, transfer: &Transfer, now: InputTime) {
        let wallet = transfer.debit;
        let mut left = transfer.amount;
        let mut id = transfer.id;
        let of_accrual = OperationId(transfer.reference);
        let is_from_accrual = |slice: &LotSlice| slice.origin.operation() == of_accrual;
        // Points beyond a campaign's budget were never credited.
        if self.book.ledger.known_transfer(of_accrual.line(MOVED)).is_some_and(|accrual| !accrual.is_posted()) {
            return;
        }

        if let Some(pending) = pending_of(wallet) {
            let waiting: Vec<LotSlice> =
                self.book.ledger.lots(pending).map(|lot| lot.slice).filter(is_from_accrual).collect();
            left -= self.take_slices(pending, &waiting, transfer, left, &mut id, now);
        }
        let mut free: Vec<LotSlice> =
            self.book.ledger.lots(wallet).map(|lot| LotSlice { amount: lot.free(), ..lot.slice }).collect();
        free.sort_by_key(|slice| !is_from_accrual(slice));
        left -= self.take_slices(wallet, &free, transfer, left, &mut id, now);
        if left > 0 {
            let owed = movement(id, transfer.code, debt_of(wallet), transfer.credit, left, transfer.reference);
            self.post(owed, now);
            self.collect_debt(wallet, now);
        }
    }

    /// What the wallet's owner and all merged into it owe. Pending points repay nothing.
    pub(super) fn debt(&self, wallet: AccountId) -> i64 {
        let parts = self.with_merged(wallet).filter(|part| part.kind() != Some(AccountKind::BonusPending));
        parts.filter_map(|part| self.book.ledger.account(debt_of(part))).map(|debt| -debt.balance()).sum()
    }

    /// Repay a debt from what is free, and recall the stores' rights for the rest: they could be spent otherwise.
    pub(super) fn collect_debt(&mut self, wallet: AccountId, now: InputTime) {
        let wallet = self.people.surviving(wallet);
        if self.meta.recovering || self.debt(wallet) <= 0 {
            return;
        }
        self.settle_shortfall(wallet, now);
        if self.debt(wallet) > 0 {
            // A recall misses what an open receipt holds; the balance stops that from being spent once it is released.
            for (store, _) in self.holders(wallet).collect::<Vec<_>>() {
                self.send_balance(store, wallet, now);
            }
            for part in self.with_merged(wallet) {
                self.ask_back(part, ROOT);
            }
        }
    }

    fn take_slices(
        &mut self,
        from: AccountId,
        slices: &[LotSlice],
        original: &Transfer,
        amount: i64,
        id: &mut TransferId,
        now: InputTime,
    ) -> i64 {
        let chosen = first_of(slices.iter().copied(), amount);
        let part = chosen.iter().map(|slice| slice.amount).sum();
        if part == 0 {
            return 0;
        }
        let mut transfer = movement(*id, original.code, from, original.credit, part, original.reference);
        transfer.slices = chosen;
        if !self.post(transfer, now).is_posted() {
            return 0;
        }
        *id = TransferId(id.0 + 1);
        part
    }

    /// Incoming funds first repay debts left by a lost store's operations and by replayed grants.
    pub(super) fn settle_shortfall(&mut self, wallet: AccountId, now: InputTime) {
        // Ignore merges during recovery: one that a store has reported may have been undone later.
        let debtors = if self.meta.recovering { vec![wallet.owner()] } else { self.one_person(wallet.owner()) };
        for debtor in debtors {
            self.repay(wallet, debtor, AccountKind::Suspense, None, now);
            self.repay_spends(wallet, debtor, now);
            self.repay(wallet, debtor, AccountKind::Debt, None, now);
        }
    }

    fn repay_spends(&mut self, wallet: AccountId, debtor: u64, now: InputTime) {
        let Some(mut debt) = self.late_debts.get(&wallet).filter(|_| debtor == wallet.owner()).cloned() else { return };
        for spend in &mut debt.spends {
            spend.amount -= self.repay(wallet, debtor, AccountKind::Debt, Some(*spend), now);
        }
        debt.spends.retain(|spend| spend.amount > 0);
        self.book.put(space::LATE_DEBT, &wallet.0.to_be_bytes(), &debt);
        self.late_debts.insert(wallet, debt);
    }

    /// Pays from `wallet` what the debtor owes on the account of this kind, or only one spend. Returns what was paid.
    fn repay(
        &mut self,
        wallet: AccountId,
        debtor: u64,
        kind: AccountKind,
        spend: Option<OwedSpend>,
        now: InputTime,
    ) -> i64 {
        let owed_to = AccountId::house(kind, wallet.asset(), 0, debtor);
        let Some(account) = self.book.ledger.account(owed_to) else { return 0 };
        let owed = (account.debits_posted - account.credits_posted).min(spend.map_or(i64::MAX, |spend| spend.amount));
        let available = self.book.ledger.available(wallet, now.moment.day).min(owed);
        if available <= 0 {
            return 0;
        }

        let tag = if kind == AccountKind::Suspense { b"suspense" } else { b"debt    " };
        let subject: [&[u8]; 4] =
            [tag, &wallet.0.to_le_bytes(), &debtor.to_le_bytes(), &account.credits_posted.to_le_bytes()];
        let operation = derived(now, &subject);
        if let Some(spend) = spend {
            self.mark_origin(operation, spend.at_ms, now);
        }
        let Some(payer) = self.fund_debtor(debtor, operation, wallet, available, now) else { return 0 };
        let repayment = Transfer::plain(operation.line(1), TransferCode::Settle, payer, owed_to, available);
        if self.post(repayment, now).is_posted() { available } else { 0 }
    }

    /// The debtor's own wallet, funded from `wallet` if that is another customer's. Like every transfer between
    /// customers this gets a backup copy, or a restored root would give the money to both.
    fn fund_debtor(
        &mut self,
        debtor: u64,
        operation: OperationId,
        wallet: AccountId,
        amount: i64,
        now: InputTime,
    ) -> Option<AccountId> {
        if debtor == wallet.owner() {
            return Some(wallet);
        }
        let own = AccountId::wallet(wallet.kind()?, wallet.asset(), debtor);
        let funding = Transfer::plain(operation.line(FREE), TransferCode::MergeMove, wallet, own, amount);
        if !self.open_wallet(own) || !self.post(funding, now).is_posted() {
            return None;
        }
        let posted = self.book.last_posting().expect("it was just posted").transfer.clone();
        self.send_backup_copy(&posted, now);
        Some(own)
    }

    /// Post an unknown customer's movement to a suspense account and raise an alert.
    pub(super) fn post_to_suspense(
        &mut self,
        store: NodeId,
        document: &StoreDocument,
        transfer: Transfer,
        wallet: AccountId,
        now: InputTime,
    ) {
        let suspense = AccountId::house(AccountKind::Suspense, wallet.asset(), store, wallet.owner());
        let redirect = |id: AccountId| {
            let is_customer = id.is_wallet() || id.kind() == Some(AccountKind::Escrow);
            if is_customer { suspense } else { id }
        };
        let mut moved = transfer;
        moved.debit = redirect(moved.debit);
        moved.credit = redirect(moved.credit);
        moved.slices.clear();
        if moved.debit != moved.credit {
            self.post(moved, now);
        }

        let sentence = format!("customer {} is not known: the movement is in suspense", wallet.owner());
        self.alert(store, document.operation, sentence, now);
    }
}

/// What the customer owes on this wallet.
pub(super) fn debt_of(wallet: AccountId) -> AccountId {
    AccountId::house(AccountKind::Debt, wallet.asset(), 0, wallet.owner())
}
