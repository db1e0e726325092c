//! Customer records: cards and phones, wallets and their limits, blocks and merges.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use domain::customer::{Contact, is_id};
use domain::loyalty::phone;
use domain::tender::Wallet;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::NodeId;
use super::subordinate::till::PROVISIONAL;
use crate::rules::ledger::transfer::Day;
use crate::rules::ledger::{AccountId, AccountKind};

/// Most cards and phones of one customer.
pub const CARDS_MAX: usize = 32;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Customer {
    pub owner: u64,
    /// Grows with every change at the root.
    pub version: u64,
    pub name: String,
    #[serde(default)]
    pub cards: Vec<Card>,
    #[serde(default)]
    pub wallets: Vec<CustomerWallet>,
    #[serde(default)]
    pub blocked: bool,
    #[serde(default)]
    pub closed: bool,
    /// The customer that this one was merged into.
    #[serde(default)]
    pub forward: Option<u64>,
    /// Opened by an offline store; the root has not seen it yet.
    #[serde(default)]
    pub provisional: bool,
    /// The store that keeps backup copies of the root's own transfers for this customer.
    #[serde(default)]
    pub home: NodeId,
    #[serde(default)]
    pub tier: String,
    #[serde(default)]
    pub tier_since: Day,
    #[serde(default)]
    pub birthday: Option<(u32, u32)>,
    #[serde(default)]
    pub bought: bool,
    /// The number of the certificate by which the customer pays no tax.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tax_certificate: Option<String>,
    /// The customer who referred this one.
    #[serde(default)]
    pub referred_by: Option<u64>,
    /// The personal data was erased, and the account closed for good.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub erased: bool,
    /// With it, the name stays out of the chain too, and one of the cards is the customer's id. Gift cards, partners'
    /// customers and those of earlier releases have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<Box<Contact>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card {
    pub number: String,
    #[serde(default)]
    pub state: CardState,
    /// Most that this card may spend per day, in minor units.
    #[serde(default)]
    pub day_max: Option<i64>,
    /// The PIN's hash; see `subordinate::limits::pin_of`.
    #[serde(default)]
    pub pin: Option<String>,
    /// The number of the card that has taken its place. Earlier releases did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_by: Option<String>,
}

impl Card {
    pub fn new(number: impl Into<String>) -> Card {
        Card { number: number.into(), state: CardState::Active, day_max: None, pin: None, replaced_by: None }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum CardState {
    #[default]
    Active,
    Blocked,
    /// Another card took its place.
    Replaced,
}

/// A wallet that the customer has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerWallet {
    pub wallet: Wallet,
    pub asset: u32,
    /// How far it may go below zero.
    #[serde(default)]
    pub limit: i64,
}

impl Customer {
    pub(crate) fn phones(&self) -> &[String] {
        self.contact.as_ref().map_or(&[], |contact| &contact.phones)
    }

    /// Lists all numbers that find the customer: cards, ids and phones.
    pub fn numbers(&self) -> impl Iterator<Item = &String> {
        let own_phones = self.phones().iter().filter(|number| self.forward.is_none() && self.card(number).is_none());
        self.cards.iter().map(|card| &card.number).chain(own_phones)
    }

    /// Lists the cards that the customer carries, which an id is not.
    pub(crate) fn carried_cards(&self) -> impl Iterator<Item = &Card> {
        self.cards.iter().filter(|card| self.contact.is_none() || !is_id(&card.number))
    }

    /// Lists cards and phones together, as commands, files and the API have them.
    pub fn cards_and_phones(&self) -> Vec<Card> {
        let phones = self.numbers().skip(self.cards.len()).map(Card::new);
        self.carried_cards().cloned().chain(phones).collect()
    }

    /// Returns what a receipt or an order refers to: see [`domain::customer::CustomerRecord::id`].
    pub fn id(&self) -> Option<String> {
        let active = || self.cards.iter().filter(|card| card.state == CardState::Active);
        let guarded = active().find(|card| card.day_max.is_some() || card.pin.is_some());
        let chosen = guarded.or(active().find(|card| is_id(&card.number))).or(active().next()).or(self.cards.first());
        chosen.map(|card| phone::digits(&card.number).unwrap_or_else(|| card.number.clone()))
    }

    /// Returns the contact to change. A customer who has no id yet gets `new_id`.
    pub(crate) fn contact_mut(&mut self, new_id: impl FnOnce() -> String) -> &mut Contact {
        if !self.cards.iter().any(|card| is_id(&card.number)) {
            self.cards.push(Card::new(new_id()));
        }
        self.contact.get_or_insert_default()
    }

    /// Tells whether a card or a phone that has found the customer may pay.
    pub(crate) fn is_active_number(&self, number: &str) -> bool {
        match self.card(number) {
            Some(card) => card.state == CardState::Active,
            None => self.phones().iter().any(|own| phone::same(own, number)),
        }
    }

    /// Makes a card of the contact's phone `number`, which can then be blocked or limited, but never erased.
    pub(crate) fn make_card_of_phone(&mut self, number: &str) {
        let own = self.contact.as_ref().and_then(|contact| contact.phone(number)).cloned();
        self.cards.extend(own.filter(|own| self.card(own).is_none()).map(Card::new));
    }

    /// Returns what may enter a chain (CU-1).
    pub(crate) fn without_contact(&self) -> Customer {
        let name = if self.contact.is_some() { String::new() } else { self.name.clone() };
        Customer { name, contact: None, ..self.clone() }
    }

    /// Returns what a store of an earlier release needs, which finds and names customers by its book alone.
    pub(crate) fn for_older_store(&self) -> Customer {
        let phones = self.numbers().skip(self.cards.len()).map(Card::new);
        Customer { cards: self.cards.iter().cloned().chain(phones).collect(), contact: None, ..self.clone() }
    }

    /// The card or phone with this number, however it is typed.
    pub fn card(&self, number: &str) -> Option<&Card> {
        let exact = self.cards.iter().find(|card| card.number == number);
        exact.or_else(|| self.cards.iter().find(|card| phone::same(&card.number, number)))
    }

    /// Returns the cards whose place this one has taken, also through others. A card that does not name its
    /// replacement counts for every later one.
    pub(crate) fn cards_replaced_before(&self, number: &str) -> Vec<String> {
        let older = Vec::from_iter(self.cards.iter().take_while(|card| !phone::same(&card.number, number)));
        let mut replaced: Vec<String> = Vec::new();
        for card in older.into_iter().rev().filter(|card| card.state == CardState::Replaced) {
            let leads_here = |next: &String| phone::same(next, number) || replaced.contains(next);
            if card.replaced_by.as_ref().is_none_or(leads_here) {
                replaced.insert(0, card.number.clone());
            }
        }
        replaced
    }

    pub fn account(&self, wallet: Wallet, asset: u32) -> AccountId {
        AccountId::wallet(kind_of(wallet), asset, self.owner)
    }

    /// Whether this is an anonymous gift card rather than a person.
    pub fn is_gift_card(&self) -> bool {
        !self.wallets.is_empty() && self.wallets.iter().all(|held| held.wallet == Wallet::Gift)
    }

    /// Tells whether there is no phone and no mail address by which to tell them from a namesake.
    pub(crate) fn has_only_name(&self) -> bool {
        self.contact.as_ref().is_some_and(|contact| contact.phones.is_empty() && contact.email.is_empty())
    }

    pub(crate) fn shares_email_with(&self, other: &Customer) -> bool {
        let email = |customer: &Customer| email_key(customer).map(|(email, _)| email);
        email(self).is_some() && email(self) == email(other)
    }

    /// Tells whether only the emptied record is left of a customer whose import was undone.
    pub fn is_withdrawn(&self) -> bool {
        self.closed && !self.erased && self.forward.is_none() && self.cards.is_empty()
    }

    pub fn has(&self, wallet: Wallet, asset: u32) -> bool {
        self.wallets.iter().any(|held| held.wallet == wallet && held.asset == asset)
    }
}

/// All customers, indexed by owner and by card or phone.
#[derive(Debug, Default)]
pub(crate) struct CustomerIndex {
    pub(crate) by_owner: BTreeMap<u64, Customer>,
    pub(crate) by_number: BTreeMap<String, u64>,
    /// The keys of `by_number` that may be phones, by [`phone::ending`].
    phones: BTreeSet<(u32, String)>,
    /// It has mail addresses in lower case. A household may share one.
    emails: BTreeSet<(String, u64)>,
    /// It has those who have a contact, by [`name_key`].
    names: BTreeSet<(u64, u64)>,
    /// For each customer, those merged into it.
    pub(crate) merged: BTreeMap<u64, BTreeSet<u64>>,
}

/// Merges can be chained; this limit guards against a cycle.
const MERGES_FOLLOWED_MAX: usize = 8;

impl CustomerIndex {
    pub(crate) fn get(&self, owner: u64) -> Option<&Customer> {
        self.by_owner.get(&owner)
    }

    /// Add or update a customer. If a card is also on a provisional customer created by a store, the root's customer
    /// gets it, whichever arrives first.
    pub(crate) fn know(&mut self, customer: Customer) {
        if let Some(before) = self.by_owner.get(&customer.owner) {
            if let Some(merged) = before.forward.and_then(|into| self.merged.get_mut(&into)) {
                merged.remove(&customer.owner);
            }
            for number in before.numbers() {
                // Another customer may have the card by now.
                if self.by_number.get(number) == Some(&customer.owner) {
                    self.by_number.remove(number);
                    if let Some(key) = phone_key(number) {
                        self.phones.remove(&key);
                    }
                }
            }
            if let Some(key) = email_key(before) {
                self.emails.remove(&key);
            }
            self.names.remove(&(name_key(&before.name), before.owner));
        }

        let by_store = customer.owner & PROVISIONAL != 0;
        for number in customer.numbers() {
            let taken = self.by_number.get(number).is_some_and(|owner| owner & PROVISIONAL == 0);
            if !(by_store && taken) {
                self.by_number.insert(number.clone(), customer.owner);
                self.phones.extend(phone_key(number));
            }
        }
        self.emails.extend(email_key(&customer));
        if customer.contact.is_some() && !customer.closed && !customer.name.is_empty() {
            self.names.insert((name_key(&customer.name), customer.owner));
        }
        if let Some(into) = customer.forward {
            self.merged.entry(into).or_default().insert(customer.owner);
        }
        self.by_owner.insert(customer.owner, customer);
    }

    pub(crate) fn with_email(&self, email: &str) -> impl Iterator<Item = &Customer> + use<'_> {
        let email = email.to_lowercase();
        self.emails.range((email.clone(), 0)..=(email, u64::MAX)).filter_map(|(_, owner)| self.get(*owner))
    }

    pub(crate) fn with_name(&self, name: &str) -> impl Iterator<Item = &Customer> + use<'_> {
        let key = name_key(name);
        self.names.range((key, 0)..=(key, u64::MAX)).filter_map(|(_, owner)| self.get(*owner))
    }

    /// Follow merges to the surviving customer.
    pub(crate) fn resolve(&self, owner: u64) -> u64 {
        let mut owner = owner;
        for _ in 0..MERGES_FOLLOWED_MAX {
            match self.get(owner).and_then(|customer| customer.forward) {
                Some(further) if self.by_owner.contains_key(&further) => owner = further,
                _ => break,
            }
        }
        owner
    }

    /// The same wallet of the customer who survived all merges.
    pub(crate) fn surviving(&self, wallet: AccountId) -> AccountId {
        wallet.kind().map_or(wallet, |kind| AccountId::wallet(kind, wallet.asset(), self.resolve(wallet.owner())))
    }

    /// The owner of a card or phone, following merges. A number that is stored exactly as typed comes first.
    pub(crate) fn owner_of_number(&self, number: &str) -> Option<&Customer> {
        let owner = self.by_number.get(number).copied().or_else(|| self.owner_in_other_form(number))?;
        self.get(self.resolve(owner))
    }

    /// Stored numbers that are this one in another form, with their owners.
    pub(crate) fn other_forms(&self, number: &str) -> Vec<(&String, u64)> {
        let (Some(digits), Some(ending)) = (phone::digits(number), phone::ending(number)) else { return Vec::new() };
        let alike = self.phones.range((ending, String::new())..(ending + 1, String::new())).map(|(_, stored)| stored);
        let forms = alike.chain([&digits]).filter(|stored| *stored != number && phone::same(stored, number));
        forms.filter_map(|form| self.by_number.get_key_value(form)).map(|(form, owner)| (form, *owner)).collect()
    }

    /// Of duplicates, the first one registered at the root. `None` if the number fits phones of several countries.
    pub(crate) fn owner_in_other_form(&self, number: &str) -> Option<u64> {
        let forms = self.other_forms(number);
        let (first, owner) = forms.iter().min_by_key(|(_, owner)| *owner)?;
        forms.iter().all(|(form, _)| phone::same(form, first)).then_some(*owner)
    }
}

/// It takes less memory than a name, and is the same whatever the case and the accents.
fn name_key(name: &str) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(domain::search::fold(name))
}

fn email_key(customer: &Customer) -> Option<(String, u64)> {
    let contact =
        customer.contact.as_ref().filter(|contact| !contact.email.is_empty() && customer.forward.is_none())?;
    Some((contact.email.to_lowercase(), customer.owner))
}

/// Plain card numbers are left out of the index of phones: a chain may have millions.
fn phone_key(number: &str) -> Option<(u32, String)> {
    if phone::is_plain_card(number) { None } else { Some((phone::ending(number)?, number.to_owned())) }
}

pub fn kind_of(wallet: Wallet) -> AccountKind {
    match wallet {
        Wallet::Points => AccountKind::Bonus,
        Wallet::Gift => AccountKind::Gift,
        Wallet::Prepaid => AccountKind::Prepaid,
        Wallet::Credit => AccountKind::Credit,
        Wallet::Stamps => AccountKind::Stamps,
    }
}

/// Whether these are active points or stamps, which expire lot by lot.
pub(crate) fn is_points(wallet: AccountId) -> bool {
    matches!(wallet.kind(), Some(AccountKind::Bonus | AccountKind::Stamps))
}

/// Where points wait until they are active.
pub(crate) fn pending_of(wallet: AccountId) -> Option<AccountId> {
    (wallet.kind() == Some(AccountKind::Bonus))
        .then(|| AccountId::wallet(AccountKind::BonusPending, wallet.asset(), wallet.owner()))
}
