//! Takes back a customer whom an import has opened. The opening balances return to the accounts that they came from,
//! so every sum is as before, and the book keeps both movements.

use std::collections::BTreeSet;

use domain::tender::Wallet;
use messages::codec::to_body;

use super::desk::transfer_of;
use super::{DeskAction, DeskError, PeopleError, RequestState, Root};
use crate::machine::ROOT;
use crate::machine::customer::{Customer, CustomerWallet};
use crate::machine::{InputTime, derived, hash};
use crate::rules::ledger::transfer::{Transfer, TransferCode};
use crate::rules::ledger::{AccountId, AccountKind, TransferId};

impl Root {
    /// Returns a value that changes when the customer is edited or merged, is first shown at a till, or has a movement
    /// or a hold on any wallet.
    pub(crate) fn fingerprint(&self, customer: &Customer) -> [u8; 16] {
        let accounts = customer.wallets.iter().map(|held| customer.account(held.wallet, held.asset));
        let turnover: i128 = accounts.clone().map(|account| self.turnover(account)).sum();
        let held: i64 = accounts.filter_map(|id| self.book.ledger.account(id)).map(|it| it.debits_pending).sum();
        let records = self.one_person(customer.owner).len();

        // The root sets tiers by itself, and a credit that was taken back leaves its wallet without a limit.
        let mut entered = Customer { version: 0, tier: String::new(), tier_since: 0, ..customer.clone() };
        entered.wallets.retain(|held| held.wallet != Wallet::Credit || held.limit > 0);
        let usage = format!("{turnover} {held} {records}");
        hash(&[&to_body(&entered), usage.as_bytes()]).to_le_bytes()
    }

    /// It is like [`Root::fingerprint`], but is the same again after a balance has been changed and changed back.
    pub(crate) fn balance_fingerprint(&self, customer: &Customer) -> [u8; 16] {
        let balance = |held: &CustomerWallet| self.total(customer.account(held.wallet, held.asset));
        let mut entered = Customer { version: 0, tier: String::new(), tier_since: 0, ..customer.clone() };
        entered.wallets.retain(|held| held.limit > 0 || balance(held) != 0);
        let usage = format!(
            "{:?} {}",
            Vec::from_iter(entered.wallets.iter().map(balance)),
            self.one_person(customer.owner).len()
        );
        hash(&[&to_body(&entered), usage.as_bytes()]).to_le_bytes()
    }

    /// Tells whether anything has ever been paid into the wallet.
    pub(crate) fn is_used(&self, wallet: AccountId) -> bool {
        self.turnover(wallet) > 0
    }

    /// Returns the customers for whom a correction waits for its second person.
    pub(crate) fn owners_with_requests(&self) -> BTreeSet<u64> {
        let waiting = self.requests().filter(|request| request.state == RequestState::Waits);
        let owners = waiting.filter_map(|request| match request.what {
            DeskAction::Adjust { account, .. } => Some(account.owner()),
            _ => None,
        });
        owners.collect()
    }

    /// Reverses the `openings`, closes the customer, and frees their numbers. Nothing else may have moved on the wallets.
    /// Returns false and changes nothing if a balance is not free to be taken.
    pub(crate) fn withdraw(&mut self, owner: u64, openings: &[DeskAction], now: InputTime) -> Result<bool, DeskError> {
        if self.meta.recovering {
            return Err(DeskError::Recovering);
        }
        let customer = self.customer(owner).ok_or(PeopleError::Unknown(owner))?.clone();
        let wallets = self.wallets_now(owner, now.moment.day);
        if wallets.iter().any(|wallet| wallet.free < wallet.balance) {
            return Ok(false);
        }

        for opening in openings.iter().filter_map(|action| transfer_of(action, TransferId::NONE, 0)) {
            let wallet = opening.credit;
            let left = self.total(wallet).min(opening.amount);
            self.reverse(&opening, wallet, left, now)?;
            // A gift card that came in after its last day was written off at once.
            let breakage = AccountId::house(AccountKind::Breakage, wallet.asset(), 0, 0);
            self.reverse(&opening, breakage, opening.amount - left, now)?;
        }

        let Customer { version, mut wallets, .. } = customer;
        for held in &mut wallets {
            held.limit = 0;
        }
        self.publish_customer(Customer { owner, version, wallets, closed: true, ..Customer::default() });
        Ok(true)
    }

    /// Takes up to `opening`'s amount back from its wallet, as far as that is free. Stores are asked for the rest.
    pub(crate) fn take_back(&mut self, opening: &DeskAction, now: InputTime) -> Result<(), DeskError> {
        let Some(opening) = transfer_of(opening, TransferId::NONE, 0) else { return Ok(()) };
        let wallets = self.wallets_now(opening.credit.owner(), now.moment.day);
        let free = wallets.iter().find(|wallet| wallet.account == opening.credit).map_or(0, |wallet| wallet.free);
        if free < opening.amount {
            self.ask_back(opening.credit, ROOT);
        }
        self.reverse(&opening, opening.credit, opening.amount.min(free.max(0)), now)
    }

    /// Returns `amount` of the `opening` from the account where it is now.
    fn reverse(&mut self, opening: &Transfer, from: AccountId, amount: i64, now: InputTime) -> Result<(), DeskError> {
        if amount == 0 {
            return Ok(());
        }
        let turnover = self.turnover(opening.credit).to_le_bytes();
        let id =
            derived(now, &[b"withdraw", &opening.credit.0.to_le_bytes(), &from.0.to_le_bytes(), &turnover]).line(1);
        let code = self.post(Transfer::plain(id, TransferCode::Reversal, from, opening.debit, amount), now);
        if code.is_posted() { Ok(()) } else { Err(DeskError::Refused(code)) }
    }
}
