//! Customer data: cards, blocks and tiers. Only the root changes it, and notifies the stores.

use domain::loyalty::phone;
use domain::tax::EXEMPTION_CHARS_MAX;
use domain::tender::Wallet;
use domain::validation::is_plain;

use super::merges::UNMERGE_DAYS;
use super::{Root, StorePeer};
use crate::machine::NodeId;
use crate::machine::award_history::{self, AwardHistory, LimitedRules, points_of};
use crate::machine::book::space;
use crate::machine::customer::{CARDS_MAX, Card, CardState, Customer, CustomerWallet, kind_of};
use crate::machine::wire::NUMBER_BYTES_MAX;
use crate::rules::ledger::transfer::{Day, Transfer, TransferCode};
use crate::rules::ledger::{AccountId, AccountKind};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PeopleError {
    #[error("customer {0} is not known")]
    Unknown(u64),
    #[error("the card or phone {0} is not known")]
    UnknownNumber(String),
    #[error("the number {0} is in use by customer {1}")]
    NumberTaken(String, u64),
    #[error("a number has 1 to {NUMBER_BYTES_MAX} letters, digits or signs")]
    BadNumber,
    #[error("a customer has at most {CARDS_MAX} cards and phones")]
    TooManyCards,
    #[error("the number {0} appears twice")]
    NumberTwice(String),
    #[error("customers cannot refer themselves")]
    BroughtBySelf,
    #[error("the number of a certificate is one line of at most {EXEMPTION_CHARS_MAX} characters")]
    BadCertificate,
    #[error("customer {0} was merged into another: use that one")]
    Merged(u64),
    #[error("customer {0} is blocked: unblock it first")]
    Blocked(u64),
    #[error("a customer cannot be merged with itself")]
    WithItself,
    #[error("there is no such merge, or it was undone")]
    NoMerge,
    #[error("a merge can be undone for {UNMERGE_DAYS} days")]
    TooLate,
    #[error("stores hold a part of the balance, which is being recalled: try again in a moment")]
    AtStores,
    #[error("together they owe more than either may: raise a limit or take a payment first")]
    DebtsOverLimit { owed: i64, limit: i64 },
    #[error("the root was restored and waits for stores to report: try again later")]
    Recovering,
    #[error("customer {0} still has or owes money: settle that first")]
    Unsettled(u64),
    #[error("the personal data of customer {0} was erased")]
    Erased(u64),
}

impl Root {
    pub fn customer(&self, owner: u64) -> Option<&Customer> {
        self.people.get(owner)
    }

    pub fn customers(&self) -> impl Iterator<Item = &Customer> {
        self.people.by_owner.values()
    }

    pub fn owner_of_number(&self, number: &str) -> Option<&Customer> {
        self.people.owner_of_number(number)
    }

    pub(crate) fn with_email(&self, email: &str) -> impl Iterator<Item = &Customer> + use<'_> {
        self.people.with_email(email)
    }

    pub(crate) fn with_name(&self, name: &str) -> impl Iterator<Item = &Customer> + use<'_> {
        self.people.with_name(name)
    }

    /// Returns the customer who has one of the phones, or else the mail address.
    pub(crate) fn with_contact(&self, contact: &domain::customer::Contact) -> Option<&Customer> {
        let by_phone = contact.phones.iter().find_map(|number| self.owner_of_number(number));
        by_phone.or_else(|| self.with_email(&contact.email).next())
    }

    pub fn owner_of(&self, number: &str) -> Result<u64, PeopleError> {
        let known = self.owner_of_number(number).ok_or_else(|| PeopleError::UnknownNumber(number.to_owned()))?;
        Ok(known.owner)
    }

    /// Follows merges.
    pub fn resolve(&self, owner: u64) -> u64 {
        self.people.resolve(owner)
    }

    /// Open a new customer, and give it its owner number.
    pub fn open_customer(&mut self, mut customer: Customer) -> Result<u64, PeopleError> {
        // Stores may know owner numbers that the root lost in the restore. They must not be assigned again.
        if self.meta.recovering {
            return Err(PeopleError::Recovering);
        }
        self.check_cards(&customer)?;
        if customer.owner == 0 {
            customer.owner = self.meta.next_owner;
            self.meta.next_owner += 1;
            self.put_meta();
        }
        let owner = customer.owner;
        self.publish_customer(customer);
        Ok(owner)
    }

    /// Whoever is opened from now on has at least this number.
    pub fn next_owner(&self) -> u64 {
        self.meta.next_owner
    }

    /// Change a customer's data and increment its version.
    pub fn update_customer(&mut self, owner: u64, change: impl FnOnce(&mut Customer)) -> Result<(), PeopleError> {
        let mut customer = self.people.get(owner).ok_or(PeopleError::Unknown(owner))?.clone();
        if customer.forward.is_some() {
            return Err(PeopleError::Merged(owner));
        }
        if customer.erased {
            return Err(PeopleError::Erased(owner));
        }
        change(&mut customer);
        customer.owner = owner;
        self.check_cards(&customer)?;
        self.publish_customer(customer);
        Ok(())
    }

    pub fn set_card(&mut self, number: &str, state: CardState) -> Result<(), PeopleError> {
        let owner = self.owner_of(number)?;
        self.update_customer(owner, |customer| {
            if state != CardState::Active {
                customer.make_card_of_phone(number);
            }
            for card in customer.cards.iter_mut().filter(|card| phone::same(&card.number, number)) {
                card.state = state;
            }
        })
    }

    /// Set the tier earned by purchases. Returns false if it is unchanged or the customer is unknown.
    pub fn set_tier(&mut self, owner: u64, tier: &str, day: Day) -> bool {
        if self.people.get(owner).is_none_or(|customer| customer.tier == tier) {
            return false;
        }
        let updated = self.update_customer(owner, |customer| {
            tier.clone_into(&mut customer.tier);
            customer.tier_since = day;
        });
        updated.is_ok()
    }

    /// How much each store can still spend before it learns that the customer is blocked.
    pub fn exposure(&self, owner: u64) -> Vec<(NodeId, AccountId, i64)> {
        let Some(customer) = self.people.get(owner) else { return Vec::new() };
        let accounts = customer.wallets.iter().map(|held| customer.account(held.wallet, held.asset));
        accounts.flat_map(|account| self.holders(account).map(move |(store, right)| (store, account, right))).collect()
    }

    fn check_cards(&self, customer: &Customer) -> Result<(), PeopleError> {
        if customer.referred_by.is_some_and(|by| self.resolve(by) == customer.owner) {
            return Err(PeopleError::BroughtBySelf);
        }
        if customer.tax_certificate.as_ref().is_some_and(|number| !is_plain(number, EXEMPTION_CHARS_MAX)) {
            return Err(PeopleError::BadCertificate);
        }
        if customer.cards.len() > CARDS_MAX {
            return Err(PeopleError::TooManyCards);
        }

        for (index, number) in customer.numbers().enumerate() {
            if customer.numbers().take(index).any(|before| before == number) {
                return Err(PeopleError::NumberTwice(number.clone()));
            }
            if number.is_empty() || number.len() > NUMBER_BYTES_MAX || number.chars().any(char::is_control) {
                return Err(PeopleError::BadNumber);
            }
            if let Some(other) = self.people.by_number.get(number).filter(|other| **other != customer.owner) {
                return Err(PeopleError::NumberTaken(number.clone(), *other));
            }
            // Duplicates that are stored already must not stand in the way of other changes.
            if !self.people.by_number.contains_key(number)
                && let Some((_, other)) =
                    self.people.other_forms(number).iter().find(|(_, owner)| *owner != customer.owner)
            {
                return Err(PeopleError::NumberTaken(number.clone(), *other));
            }
        }
        Ok(())
    }

    /// Save a new version of the customer and send it to the stores that know the customer.
    pub(super) fn publish_customer(&mut self, mut customer: Customer) {
        customer.version += 1;
        self.save_customer(&customer);
        let stores = self.informed_stores.get(&customer.owner).cloned().unwrap_or_default();
        for store in stores {
            self.send_customer(store, &customer);
        }
    }

    pub(super) fn save_customer(&mut self, customer: &Customer) {
        self.book.put(space::CUSTOMER, &customer.owner.to_be_bytes(), &customer.without_contact());
        self.save_contact(customer);
        for held in &customer.wallets {
            self.book.open(customer.account(held.wallet, held.asset), held.limit);
        }
        self.people.know(customer.clone());
    }

    pub(super) fn open_wallets(&mut self) {
        for customer in self.people.by_owner.values() {
            for held in &customer.wallets {
                self.book.open(customer.account(held.wallet, held.asset), held.limit);
            }
        }
    }

    /// Tell a store about a customer for the first time.
    pub(super) fn introduce(&mut self, store: NodeId, customer: &Customer) {
        if self.informed_stores.get(&customer.owner).is_some_and(|stores| stores.contains(&store)) {
            return;
        }
        if self.send_customer(store, customer) {
            self.mark_informed(customer.owner, store);
            if customer.home == 0 {
                let mut customer = customer.clone();
                customer.home = store;
                self.note_in_trail(&customer);
                self.save_customer(&customer);
            }
        }
    }

    pub(super) fn mark_informed(&mut self, owner: u64, store: NodeId) {
        let key = [&owner.to_be_bytes()[..], &store.to_be_bytes()].concat();
        self.book.put(space::KNOWS, &key, &());
        self.informed_stores.entry(owner).or_default().insert(store);
    }

    /// Resend all its customers to a store that was out of sync after the root's restore.
    pub(super) fn resend_customers(&mut self, store: NodeId) {
        let known = self.informed_stores.iter().filter(|(_, stores)| stores.contains(&store)).map(|(owner, _)| *owner);
        for owner in known.collect::<Vec<_>>() {
            if let Some(customer) = self.people.get(owner).cloned() {
                self.send_customer(store, &customer);
            }
        }
    }

    pub(super) fn mark_bought(&mut self, owner: u64, transfer: &Transfer) {
        let is_purchase =
            matches!(transfer.code, TransferCode::Purchase | TransferCode::Accrue | TransferCode::AccruePending);
        if let Some(customer) = self.people.get(owner)
            && is_purchase
            && !customer.bought
        {
            let mut customer = customer.clone();
            customer.bought = true;
            self.publish_customer(customer);
        }
    }

    /// Give a customer the wallet that was paid into at a till, or the money could never be spent.
    pub(super) fn add_paid_wallet(&mut self, account: AccountId) {
        let mut loadable = [Wallet::Prepaid, Wallet::Gift, Wallet::Points].into_iter();
        if let Some(wallet) = loadable.find(|wallet| account.kind() == Some(kind_of(*wallet)))
            && let Some(customer) = self.people.get(self.resolve(account.owner()))
            && !customer.has(wallet, account.asset())
        {
            let mut customer = customer.clone();
            customer.wallets.push(CustomerWallet { wallet, asset: account.asset(), limit: 0 });
            self.publish_customer(customer);
        }
    }

    /// Note what was given under a rule with a limit.
    pub(super) fn record_award(&mut self, transfer: &Transfer, day: Day) {
        let limited = points_of(transfer).and_then(|points| self.limited.get(&points.asset()));
        if limited.is_some() && self.book.is_posted(transfer.id) {
            award_history::note(&mut self.awards, &mut self.book, transfer, day, limited);
        }
    }

    /// What was given recently to a customer and to all who were merged into it.
    pub(super) fn recent_awards(&self, points: AccountId) -> AwardHistory {
        let mut all = AwardHistory::default();
        if points.kind() == Some(AccountKind::Bonus) && !self.awards.is_empty() {
            let owners = self.one_person(points.owner()).into_iter();
            let wallets = owners.map(|owner| AccountId::wallet(AccountKind::Bonus, points.asset(), owner));
            for awards in wallets.filter_map(|wallet| self.awards.get(&wallet)) {
                all.add(awards);
            }
        }
        all
    }

    /// Gives a customer the wallet of a programme in which a till has given them points. They may be older than it.
    pub(super) fn join_programme(&mut self, account: AccountId) {
        let asset = account.asset();
        let lacks_wallet = self.customer(account.owner()).is_some_and(|it| !it.has(Wallet::Points, asset));
        if lacks_wallet && account.kind() == Some(kind_of(Wallet::Points)) {
            let wallet = CustomerWallet { wallet: Wallet::Points, asset, limit: 0 };
            self.update_customer(account.owner(), |customer| customer.wallets.push(wallet)).ok();
        }
    }

    /// The assets of the published loyalty programmes.
    pub fn programmes(&self) -> Vec<u32> {
        self.limited.keys().copied().collect()
    }

    pub fn limited_by(&self, asset: u32) -> Option<&LimitedRules> {
        self.limited.get(&asset)
    }

    /// Set which rules of a programme have a limit, as it is published now.
    pub fn set_limited(&mut self, asset: u32, limited: LimitedRules) {
        if self.limited.get(&asset) != Some(&limited) {
            self.book.put(space::LIMITED, &asset.to_be_bytes(), &(asset, &limited));
            self.limited.insert(asset, limited);
        }
    }

    /// The number of a store; a new name gets the next.
    pub fn number_of(&mut self, name: &str) -> NodeId {
        if let Some(store) = self.stores.get(name) {
            return *store;
        }
        let taken = self.stores.values().chain(self.peers.keys()).max();
        let store = taken.map_or(1, |last| last + 1);
        self.stores.insert(name.to_owned(), store);
        self.book.put(space::STORE, name.as_bytes(), &(name, store));
        self.add_store(store);
        store
    }

    /// Names of stores by number.
    pub fn stores(&self) -> impl Iterator<Item = (&str, NodeId)> {
        self.stores.iter().map(|(name, store)| (name.as_str(), *store))
    }

    /// Register a store, possibly before its first message. A new store has nothing to report, so it counts as synced.
    pub fn add_store(&mut self, store: NodeId) {
        let row = super::PeerRow { synced: self.meta.epoch, ..super::PeerRow::default() };
        self.peers.entry(store).or_insert(StorePeer { row, ..StorePeer::default() });
        self.put_peer(store);
    }

    pub fn replace_card(&mut self, old: &str, new: &str) -> Result<(), PeopleError> {
        let owner = self.owner_of(old)?;
        self.update_customer(owner, |customer| {
            customer.make_card_of_phone(old);
            let limits = customer.card(old).cloned();
            for card in customer.cards.iter_mut().filter(|card| phone::same(&card.number, old)) {
                card.state = CardState::Replaced;
                card.replaced_by = Some(new.to_owned());
            }
            let (day_max, pin) = limits.map_or((None, None), |card| (card.day_max, card.pin));
            customer.cards.push(Card { day_max, pin, ..Card::new(new) });
        })
    }
}
