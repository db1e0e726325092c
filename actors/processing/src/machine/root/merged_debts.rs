//! Moves what a merged customer owes on account to the one who stays, and back if the merge is undone.
//!
//! A debt moves only as far as the limit covers it, so that no wallet is overdrawn. [`Root::prepare_merge`] makes
//! sure that it covers all.

use super::Root;
use super::merges::{MERGED_MAX, MovedBalance};
use super::people::PeopleError;
use crate::machine::InputTime;
use crate::rules::ledger::transfer::TransferCode;
use crate::rules::ledger::{AccountId, AccountKind};

impl Root {
    /// Refuses a merge whose debts would pass the higher limit. While stores hold credit of either customer that could
    /// take them past it, it recalls that and refuses too.
    pub fn prepare_merge(&mut self, from: u64, into: u64) -> Result<(), PeopleError> {
        let source = self.customer(from).ok_or(PeopleError::Unknown(from))?.clone();
        let target = self.customer(into).ok_or(PeopleError::Unknown(into))?.clone();
        for held in source.wallets.iter().filter(|_| from != into) {
            let merged = source.account(held.wallet, held.asset);
            let survivor = target.account(held.wallet, held.asset);
            let debt = self.debt_of(merged);
            if held.limit == 0 && debt == 0 {
                continue;
            }
            let own = target.wallets.iter().find(|own| (own.wallet, own.asset) == (held.wallet, held.asset));
            let limit = own.map_or(held.limit, |own| own.limit.max(held.limit));
            let owed = debt - self.total(survivor);
            if debt > 0 && owed > limit {
                return Err(PeopleError::DebtsOverLimit { owed, limit });
            }
            let promised: i64 = self.holders(survivor).map(|(_, right)| right).sum();
            let in_the_way = if debt > 0 && owed + promised > limit { self.ask_back(survivor, 0) } else { 0 };
            if self.ask_back(merged, 0) + in_the_way > 0 {
                return Err(PeopleError::AtStores);
            }
        }
        Ok(())
    }

    /// Rights at stores do not count. They pass on as funds when they come back, and as a debt when they are spent.
    fn debt_of(&self, wallet: AccountId) -> i64 {
        if wallet.has_lots() { 0 } else { (-self.total(wallet)).max(0) }
    }

    /// The debt goes from `debtor` to `payer`, so the money goes the other way.
    fn move_debt(&mut self, debtor: AccountId, payer: AccountId, most: i64, code: TransferCode, now: InputTime) -> i64 {
        let amount = most.min(self.book.ledger.available(payer, now.moment.day));
        let payment = MovedBalance { from: payer, to: debtor, amount, lots: Vec::new() };
        if self.post_move(&payment, code, now) { amount } else { 0 }
    }

    pub(super) fn take_over_debt(&mut self, merged: AccountId, survivor: AccountId, now: InputTime) {
        // A refund of an old purchase goes into the store's right, and would lie there until the store tidies up.
        if merged.kind() == Some(AccountKind::Credit) {
            self.ask_back(merged, 0);
        }
        let amount = self.move_debt(merged, survivor, self.debt_of(merged), TransferCode::MergeMove, now);
        let Some(kind) = merged.kind().filter(|_| amount > 0) else { return };
        // The debt has passed every merge on its way, and goes back if any of them is undone.
        let mut passed = merged.owner();
        for _ in 0..MERGED_MAX {
            let Some((number, mut merge)) = self.merge_of(passed) else { break };
            let from = AccountId::wallet(kind, merged.asset(), passed);
            merge.debts.push(MovedBalance { from, to: survivor, amount, lots: Vec::new() });
            passed = merge.into;
            self.put_merge(number, merge);
        }
    }

    /// Takes over what those who were merged into the wallet's owner still owe.
    pub(super) fn take_over_debts(&mut self, wallet: AccountId, now: InputTime) {
        if !self.meta.recovering && self.resolve(wallet.owner()) == wallet.owner() {
            for merged in self.with_merged(wallet).skip(1) {
                self.take_over_debt(merged, wallet, now);
            }
        }
    }

    /// What `survivor` has paid off since the merge stays paid.
    pub(super) fn give_back_debts(&mut self, debts: &[MovedBalance], survivor: u64, now: InputTime) {
        for debt in debts {
            let Some(kind) = debt.to.kind() else { continue };
            let wallet = AccountId::wallet(kind, debt.to.asset(), survivor);
            self.move_debt(wallet, debt.from, debt.amount.min(self.debt_of(wallet)), TransferCode::UnmergeMove, now);
        }
    }
}
