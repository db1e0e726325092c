//! Keeps customers' names and contacts beside the chain, takes in those whom tills and features have added, and says
//! what the other nodes are to know of them.

use std::collections::BTreeSet;

use domain::customer::{Contact, CustomerRecord};
use domain::tender::Wallet;
use program::recovery::RedoOutcome;
use serde::{Deserialize, Serialize};

use super::{PeopleError, Root};
use crate::machine::book::space;
use crate::machine::customer::{Card, Customer, CustomerWallet};
use crate::machine::log::RootNotice;
use crate::machine::{InputTime, NodeId};

/// A row of [`space::CONTACT`].
#[derive(Serialize, Deserialize)]
pub(crate) struct StoredContact {
    name: String,
    contact: Contact,
}

impl StoredContact {
    pub(crate) fn put_on(self, customer: Customer) -> Customer {
        Customer { name: self.name, contact: Some(Box::new(self.contact)), ..customer }
    }
}

/// It has the owners that the publisher has yet to look at.
#[derive(Default)]
pub(crate) struct ContactBacklog {
    pub(crate) unpublished: BTreeSet<u64>,
    /// A store may bring these back after a restore, but without their contacts.
    pub(crate) not_in_trail: BTreeSet<u64>,
}

impl Customer {
    /// Returns `None` for one whom no till is to find: closed, merged, a gift card, or a card without a name.
    pub(crate) fn record(&self) -> Option<CustomerRecord> {
        let is_somebody = self.contact.is_some() || (!self.name.is_empty() && !self.is_gift_card());
        if !is_somebody || self.closed {
            return None;
        }
        Some(CustomerRecord {
            id: self.id()?,
            name: self.name.clone(),
            contact: self.contact.as_deref().cloned().unwrap_or_default(),
            cards: self.cards.iter().map(|card| card.number.clone()).collect(),
        })
    }
}

impl Root {
    pub(super) fn load_contact(&mut self, owner: u64, stored: StoredContact) {
        if let Some(customer) = self.people.get(owner).cloned() {
            self.people.know(stored.put_on(customer));
        }
    }

    /// It must run before the index gets `customer`.
    pub(super) fn save_contact(&mut self, customer: &Customer) {
        let key = customer.owner.to_be_bytes();
        let before = self.people.get(customer.owner).filter(|before| before.contact.is_some());
        let is_unchanged = before.is_some_and(|it| it.name == customer.name && it.contact == customer.contact);
        match &customer.contact {
            Some(_) if is_unchanged => {}
            Some(contact) => {
                let stored = StoredContact { name: customer.name.clone(), contact: (**contact).clone() };
                self.book.put(space::CONTACT, &key, &stored);
            }
            None if before.is_some() => self.book.remove(space::CONTACT, &key),
            None => {}
        }
        self.backlog.unpublished.insert(customer.owner);
    }

    /// A command, a crash or a restore may have left the datasets behind the book.
    pub(super) fn publish_all_again(&mut self) {
        self.backlog.unpublished = self.people.by_owner.keys().copied().collect();
    }

    pub(super) fn note_in_trail(&mut self, customer: &Customer) {
        self.backlog.not_in_trail.extend(customer.contact.is_some().then_some(customer.owner));
    }

    /// Notes whether a store gets names and phones as a dataset.
    pub(crate) fn set_has_contacts(&mut self, store: NodeId, has_contacts: bool) {
        if let Some(peer) = self.peers.get_mut(&store).filter(|peer| peer.row.has_contacts != has_contacts) {
            peer.row.has_contacts = has_contacts;
            self.put_peer(store);
        }
    }

    pub(super) fn send_customer(&mut self, store: NodeId, customer: &Customer) -> bool {
        let has_contacts = self.peers.get(&store).is_some_and(|peer| peer.row.has_contacts);
        let told = if has_contacts { customer.without_contact() } else { customer.for_older_store() };
        self.send_notice(store, &RootNotice::Customer(Box::new(told)))
    }

    /// A till of an earlier release asks by a phone, and has it in its journal already. Its store finds only cards.
    pub(super) fn serve_by_phone(&mut self, number: &str) {
        let by_phone = self.owner_of_number(number).filter(|customer| customer.card(number).is_none());
        if let Some(owner) = by_phone.filter(|customer| customer.is_active_number(number)).map(|it| it.owner) {
            self.update_customer(owner, |customer| customer.make_card_of_phone(number)).ok();
        }
    }

    /// Opens a customer whom a till or a feature has added, and merges them into the owner of their phone or
    /// mail address. A repeat changes nothing.
    pub(crate) fn take_in(&mut self, new: CustomerRecord, now: InputTime) -> Result<(), PeopleError> {
        let CustomerRecord { id, name, mut contact, .. } = new;
        // Points that a cut-off till has given may have opened the id as a bare card.
        let bare = self.owner_of_number(&id);
        if bare.is_some_and(|known| known.contact.is_some()) {
            return Ok(());
        }
        let bare = bare.map(|known| known.owner);
        let twin = self.with_contact(&contact).map(|twin| twin.owner);
        contact.phones.retain(|number| self.owner_of_number(number).is_none());

        self.mark_time(now);
        let stored = StoredContact { name, contact };
        let owner = match bare {
            Some(owner) => self.update_customer(owner, |it| *it = stored.put_on(it.clone())).map(|()| owner)?,
            None => {
                let points = |asset| CustomerWallet { wallet: Wallet::Points, asset, limit: 0 };
                let wallets = self.programmes().into_iter().map(points).collect();
                self.open_customer(stored.put_on(Customer {
                    cards: vec![Card::new(id)],
                    wallets,
                    ..Customer::default()
                }))?
            }
        };
        self.backlog.not_in_trail.insert(owner);
        // A blocked twin stays apart, and keeps the phone.
        if let Some(twin) = twin.filter(|twin| self.merge_customers(owner, *twin, now).is_ok()) {
            self.backlog.not_in_trail.insert(twin);
        }
        Ok(())
    }

    /// Gives a restored root the contact of `later` again, unless it knows a contact or has erased it.
    pub(crate) fn name_again(&mut self, later: &Customer) -> RedoOutcome {
        match self.customer(later.owner) {
            None if later.forward.is_some() => RedoOutcome::Done,
            None => self.edit_again(later),
            Some(known) if known.contact.is_some() || known.closed => RedoOutcome::Done,
            Some(_) => {
                let named = self.update_customer(later.owner, |known| {
                    known.name.clone_from(&later.name);
                    known.contact.clone_from(&later.contact);
                });
                RedoOutcome::done_if(named.is_ok())
            }
        }
    }
}
