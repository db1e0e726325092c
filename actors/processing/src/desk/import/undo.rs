//! What an import keeps about each customer whom it has opened or changed, and how that is taken back.

use std::collections::BTreeMap;

use domain::ids::OperatorNumber;
use imports::{ImportReport, LISTED_MAX};
use messages::codec::{decode, to_body};
use serde::{Deserialize, Serialize};

use super::balances::{self, RestatedWallets, WalletBalance};
use super::shown_number;
use crate::desk::changes::ChangeError;
use crate::machine::InputTime;
use crate::machine::customer::{Customer, CustomerWallet};
use crate::machine::root::{DeskAction, PeopleError, Root};

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ImportedChange {
    /// These actions gave the opening balances.
    Opened { openings: Vec<DeskAction> },
    Updated {
        before: Box<Customer>,
        #[serde(default)]
        balances: Vec<WalletBalance>,
    },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct ImportedCustomer {
    owner: u64,
    /// The import has left the customer with this [`Root::fingerprint`].
    fingerprint: [u8; 16],
    change: ImportedChange,
    /// A move may restate balances, so its fingerprint is [`Root::balance_fingerprint`].
    #[serde(default)]
    is_of_move: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct StoredCustomer {
    pub(super) customer: Customer,
    pub(super) balances: Vec<WalletBalance>,
}

impl StoredCustomer {
    pub(super) fn of(root: &Root, customer: &Customer) -> StoredCustomer {
        StoredCustomer { customer: customer.clone(), balances: balances::of_customer(root, customer) }
    }
}

impl ImportedCustomer {
    fn new(
        root: &Root,
        owner: u64,
        change: ImportedChange,
        restated: RestatedWallets,
    ) -> Result<ImportedCustomer, PeopleError> {
        let customer = root.customer(owner).ok_or(PeopleError::Unknown(owner))?;
        let is_of_move = restated != RestatedWallets::None;
        let blank = ImportedCustomer { owner, fingerprint: [0; 16], change, is_of_move };
        Ok(ImportedCustomer { fingerprint: blank.fingerprint_of(root, customer), ..blank })
    }

    fn fingerprint_of(&self, root: &Root, customer: &Customer) -> [u8; 16] {
        if self.is_of_move { root.balance_fingerprint(customer) } else { root.fingerprint(customer) }
    }

    pub(super) fn opened(
        root: &Root,
        owner: u64,
        openings: Vec<DeskAction>,
        restated: RestatedWallets,
    ) -> Result<ImportedCustomer, PeopleError> {
        ImportedCustomer::new(root, owner, ImportedChange::Opened { openings }, restated)
    }

    pub(super) fn updated(
        root: &Root,
        before: StoredCustomer,
        restated: RestatedWallets,
    ) -> Result<ImportedCustomer, PeopleError> {
        let StoredCustomer { customer, balances } = before;
        let owner = customer.owner;
        ImportedCustomer::new(root, owner, ImportedChange::Updated { before: Box::new(customer), balances }, restated)
    }

    /// Returns false if the customer has to stay.
    fn take_back(&self, root: &mut Root, by: &OperatorNumber, now: InputTime) -> Result<bool, ChangeError> {
        match &self.change {
            ImportedChange::Opened { openings } => Ok(root.withdraw(self.owner, openings, now)?),
            ImportedChange::Updated { before, balances } => {
                if self.is_of_move {
                    balances::restore(root, self.owner, balances, by, now)?;
                }
                root.update_customer(self.owner, |stored| restore(before, stored))?;
                Ok(true)
            }
        }
    }
}

/// The ledger keeps its accounts, so a wallet that the import has added stays, and loses its limit.
fn restore(before: &Customer, stored: &mut Customer) {
    let added = stored.wallets.iter().filter(|held| !before.has(held.wallet, held.asset));
    let wallets = before.wallets.iter().copied().chain(added.map(|held| CustomerWallet { limit: 0, ..*held }));
    stored.wallets = wallets.collect();
    stored.name.clone_from(&before.name);
    stored.cards.clone_from(&before.cards);
    stored.contact.clone_from(&before.contact);
    stored.birthday = before.birthday;
    stored.blocked = before.blocked;
}

/// Returns the record of an import without these customers, or `None` if it has none of them.
pub(crate) fn record_without(record: &[u8], owners: &[u64]) -> Option<Vec<u8>> {
    // A damaged record undoes nothing, and may still have a name in it.
    let Ok(mut imported) = decode::<Vec<ImportedCustomer>>(record) else { return Some(Vec::new()) };
    let count = imported.len();
    imported.retain(|customer| !owners.contains(&customer.owner));
    (imported.len() < count).then(|| to_body(&imported))
}

/// It is kept from before the first try of an import, because a try that is killed loses what undoes it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct BookBeforeImport {
    pub(super) next_owner: u64,
    pub(super) customers: BTreeMap<u64, StoredCustomer>,
}

impl BookBeforeImport {
    pub(crate) fn of(root: &Root) -> BookBeforeImport {
        let customers = root.customers().map(|customer| (customer.owner, StoredCustomer::of(root, customer))).collect();
        BookBeforeImport { next_owner: root.next_owner(), customers }
    }
}

/// What an undo has done so far.
#[derive(Default)]
pub(crate) struct UndoTally {
    taken_back: u64,
    kept: u64,
    /// The first of those who were kept are named.
    kept_names: Vec<String>,
}

impl UndoTally {
    /// Takes back, in this order, the customers whom nobody has used or edited since.
    pub(crate) fn undo(
        &mut self,
        root: &mut Root,
        imported: &[ImportedCustomer],
        by: &OperatorNumber,
        now: InputTime,
    ) -> Result<(), ChangeError> {
        root.mark_time(now);
        let with_requests = root.owners_with_requests();
        for step in imported {
            // A restore may have lost the customer.
            let Some(customer) = root.customer(step.owner).cloned() else { continue };
            let is_untouched =
                step.fingerprint_of(root, &customer) == step.fingerprint && !with_requests.contains(&step.owner);
            // An undo that was interrupted has withdrawn some already.
            if customer.is_withdrawn() || (is_untouched && step.take_back(root, by, now)?) {
                self.taken_back += 1;
            } else {
                self.keep(&customer);
            }
        }
        Ok(())
    }

    fn keep(&mut self, customer: &Customer) {
        self.kept += 1;
        if self.kept_names.len() < LISTED_MAX {
            let number = customer
                .cards_and_phones()
                .first()
                .map(|card| shown_number(customer, &card.number))
                .unwrap_or_default();
            self.kept_names.push(format!("{number} {}", customer.name).trim().to_owned());
        }
    }

    pub(crate) fn fill(&self, report: &mut ImportReport) {
        report.changed = self.taken_back;
        let unnamed = std::iter::repeat("");
        for (name, _) in self.kept_names.iter().map(String::as_str).chain(unnamed).zip(0..self.kept) {
            report.warn("kept", "", name);
        }
    }
}
