//! Erases a customer's personal data. The wallets stay, under the customer's number, so that every sum stays whole.

use domain::tender::Wallet;

use super::{Merge, PeopleError, Root};
use crate::machine::customer::Customer;
use crate::rules::ledger::Day;

impl Root {
    /// The customer and all who were merged with them.
    pub(crate) fn records_of(&self, owner: u64) -> Vec<Customer> {
        self.one_person(self.resolve(owner)).into_iter().filter_map(|owner| self.customer(owner).cloned()).collect()
    }

    /// Lists those who had the contacts of this customer for a while, until a merge was undone.
    pub(crate) fn former_survivors(&self, owner: u64) -> Vec<Customer> {
        let owners = self.one_person(self.resolve(owner));
        let undone = self.merges.values().filter(|merge| merge.undone && owners.contains(&merge.from));
        let others = undone.filter(|merge| !owners.contains(&merge.into));
        others.filter_map(|merge| self.customer(merge.into).cloned()).collect()
    }

    /// Nobody could claim or collect money afterwards. Points and stamps lapse.
    pub(crate) fn require_settled(&self, owner: u64, day: Day) -> Result<(), PeopleError> {
        let wallets = self.records_of(owner).into_iter().flat_map(|record| self.wallets_now(record.owner, day));
        let mut money_wallets = wallets.filter(|wallet| !matches!(wallet.wallet, Wallet::Points | Wallet::Stamps));
        if money_wallets.any(|wallet| wallet.balance != 0 || wallet.held != 0 || wallet.owed != 0) {
            Err(PeopleError::Unsettled(owner))
        } else {
            Ok(())
        }
    }

    /// Stores that know the customer get the emptied records.
    pub(crate) fn erase(&mut self, owner: u64) {
        for Customer { owner, version, wallets, forward, home, .. } in self.records_of(owner) {
            let merges = self.merges.iter().filter(|(_, merge)| merge.from == owner);
            for (number, merge) in Vec::from_iter(merges.map(|(number, merge)| (*number, merge.clone()))) {
                self.put_merge(number, Merge { cards: Vec::new(), ..merge });
            }
            self.publish_customer(Customer {
                owner,
                version,
                wallets,
                forward,
                home,
                closed: true,
                erased: true,
                ..Customer::default()
            });
        }
    }
}
