//! Merges customers: on request, after an offline store created a duplicate, or when a restore reveals a lost merge.
//!
//! Cards and free balances move at once; rights at stores follow when they are returned. A restored root must not give
//! the same money to both the old and the new owner. So a store gets a copy of each transfer between customers before
//! any right that the transfer may have funded: if it reports the right, it also reports the transfer.

use std::collections::{BTreeMap, BTreeSet};

use domain::customer::ContactField;
use serde::{Deserialize, Serialize};

use super::Root;
use super::people::PeopleError;
use crate::machine::book::space;
use crate::machine::customer::{CARDS_MAX, Card, Customer, CustomerWallet, pending_of};
use crate::machine::log::RootNotice;
use crate::machine::subordinate::movement;
use crate::machine::subordinate::till::{PROVISIONAL, provisional};
use crate::machine::{InputTime, NodeId, derived};
use crate::rules::ledger::transfer::{Day, LotSlice, Transfer, TransferCode};
use crate::rules::ledger::{AccountId, AccountKind};

/// Days in which a merge can be undone.
pub const UNMERGE_DAYS: Day = 30;
/// Limit per wallet on incoming transfers that are kept until a store confirms its copy.
const ARRIVALS_MAX: usize = 1_000;
/// How many merged customers are considered together with the surviving one.
pub(super) const MERGED_MAX: usize = 64;

/// What a merge did, so that it can be undone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Merge {
    pub from: u64,
    pub into: u64,
    pub day: Day,
    pub cards: Vec<Card>,
    pub moved: Vec<MovedBalance>,
    pub undone: bool,
    /// The surviving customer has taken these from the other.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filled: Vec<ContactField>,
    /// The surviving customer had these wallets, until they got the other's higher limits.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub raised: Vec<CustomerWallet>,
    /// The surviving customer has taken over these debts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub debts: Vec<MovedBalance>,
}

impl Merge {
    fn new(from: u64, into: u64, cards: Vec<Card>, day: Day) -> Merge {
        Merge { from, into, day, cards, ..Merge::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MovedBalance {
    pub from: AccountId,
    pub to: AccountId,
    pub amount: i64,
    pub lots: Vec<LotSlice>,
}

/// A transfer from another customer, and the down-log position of its copy at each store that was sent one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Arrival {
    transfer: Transfer,
    told: BTreeMap<NodeId, u64>,
}

impl Root {
    pub fn merges(&self) -> impl Iterator<Item = &Merge> {
        self.merges.values()
    }

    /// Merge two customers. Free balances move now; rights at stores move when they are returned.
    pub fn merge_customers(&mut self, from: u64, into: u64, now: InputTime) -> Result<u64, PeopleError> {
        if self.meta.recovering {
            return Err(PeopleError::Recovering);
        }
        if from == into {
            return Err(PeopleError::WithItself);
        }
        for owner in [from, into] {
            let customer = self.people.get(owner).ok_or(PeopleError::Unknown(owner))?;
            if customer.forward.is_some() {
                return Err(PeopleError::Merged(owner));
            }
            if customer.blocked {
                return Err(PeopleError::Blocked(owner));
            }
        }
        if self.people.by_owner[&from].cards.len() + self.people.by_owner[&into].cards.len() > CARDS_MAX {
            return Err(PeopleError::TooManyCards);
        }
        Ok(self.absorb(from, into, now))
    }

    /// Asks the stores for what they hold of a merged customer, so that the one who stays soon has all of it.
    pub(crate) fn recall_rights(&mut self, merged: u64) {
        for wallet in self.wallets_of(merged) {
            self.ask_back(wallet, 0);
        }
    }

    /// Refuses, and recalls their rights, while stores hold funds that the undoing of a merge would leave behind.
    pub fn recall_merged(&mut self, number: u64) -> Result<(), PeopleError> {
        let merge = self.merges.get(&number).filter(|merge| !merge.undone).ok_or(PeopleError::NoMerge)?;
        let into = self.resolve(merge.into);
        let wallet = |moved: &MovedBalance| Some(AccountId::wallet(moved.to.kind()?, moved.to.asset(), into));
        let wallets = BTreeSet::from_iter(merge.moved.iter().chain(&merge.debts).filter_map(wallet));
        let at_stores: i64 = wallets.into_iter().map(|wallet| self.ask_back(wallet, 0)).sum();
        if at_stores > 0 { Err(PeopleError::AtStores) } else { Ok(()) }
    }

    /// Undo a merge: the cards and the remainder of the moved lots go back.
    pub fn unmerge(&mut self, number: u64, now: InputTime) -> Result<(), PeopleError> {
        if self.meta.recovering {
            return Err(PeopleError::Recovering);
        }
        let mut merge = self.merges.get(&number).filter(|merge| !merge.undone).cloned().ok_or(PeopleError::NoMerge)?;
        if now.moment.day > merge.day + UNMERGE_DAYS {
            return Err(PeopleError::TooLate);
        }

        let mut source = self.people.get(merge.from).cloned().ok_or(PeopleError::Unknown(merge.from))?;
        let into = self.resolve(merge.into);
        let mut target = self.people.get(into).cloned().ok_or(PeopleError::Unknown(into))?;
        let was_moved = |card: &Card| merge.cards.iter().any(|moved| moved.number == card.number);
        (source.cards, target.cards) = target.cards.into_iter().partition(was_moved);
        if let (Some(own), Some(given)) = (&mut target.contact, &source.contact) {
            own.give_back((**given).clone(), &merge.filled);
        }
        for held in &mut target.wallets {
            let former = merge.raised.iter().find(|old| (old.wallet, old.asset) == (held.wallet, held.asset));
            held.limit = former.map_or(held.limit, |old| old.limit.min(held.limit));
        }
        source.forward = None;
        source.closed = false;
        merge.undone = true;
        self.hand_over(target, source);
        self.put_merge(number, merge.clone());
        self.give_back_debts(&merge.debts, into, now);
        for moved in &merge.moved {
            let to = AccountId::wallet(moved.to.kind().unwrap_or(AccountKind::Prepaid), moved.to.asset(), into);
            self.move_wallet(to, moved.from, TransferCode::UnmergeMove, Some(moved), now);
        }
        Ok(())
    }

    /// Move everything from one customer to another, and return the merge's number.
    fn absorb(&mut self, from: u64, into: u64, now: InputTime) -> u64 {
        let mut source = self.people.by_owner[&from].clone();
        let mut target = self.people.by_owner[&into].clone();
        let cards = std::mem::take(&mut source.cards);
        source.forward = Some(into);
        source.closed = true;

        // A store's spelling of a known phone is dropped: as a card of its own it would escape the block and the PIN.
        let is_known = |card: &Card| {
            target.card(&card.number).is_some_and(|known| known.number == card.number || from & PROVISIONAL != 0)
        };
        let new_cards = cards.iter().filter(|card| !is_known(card)).cloned().collect::<Vec<_>>();
        target.cards.extend(new_cards);
        target.cards.truncate(CARDS_MAX);
        let mut raised = Vec::new();
        for held in &source.wallets {
            if !target.has(held.wallet, held.asset) {
                target.wallets.push(CustomerWallet { limit: 0, ..*held });
            }
            let is_lower = |own: &&mut CustomerWallet| {
                (own.wallet, own.asset) == (held.wallet, held.asset) && own.limit < held.limit
            };
            if let Some(own) = target.wallets.iter_mut().find(is_lower) {
                raised.push(*own);
                own.limit = held.limit;
            }
        }

        let mut filled = Vec::new();
        if let Some(contact) = source.contact.clone() {
            filled = target.contact.get_or_insert_default().fill_from(*contact);
            if target.name.is_empty() {
                target.name.clone_from(&source.name);
            }
        }

        self.hand_over(source, target);
        let number = self.record_merge(Merge { filled, raised, ..Merge::new(from, into, cards, now.moment.day) });
        for account in self.wallets_of(from) {
            self.forward(account, now);
        }
        number
    }

    /// Tell stores about the cards' new owner first, so that none can report the loss of a card without its new owner.
    fn hand_over(&mut self, loser: Customer, mut taker: Customer) {
        for store in self.informed_stores.get(&loser.owner).cloned().unwrap_or_default() {
            self.mark_informed(taker.owner, store);
        }
        if taker.home == 0 {
            taker.home = loser.home;
        }
        self.publish_customer(taker);
        self.publish_customer(loser);
    }

    fn wallets_of(&self, owner: u64) -> Vec<AccountId> {
        let Some(customer) = self.people.get(owner) else { return Vec::new() };
        let own: Vec<AccountId> =
            customer.wallets.iter().map(|held| customer.account(held.wallet, held.asset)).collect();
        let pending = own.iter().filter_map(|account| pending_of(*account));
        let pending: Vec<AccountId> = pending.filter(|id| self.book.ledger.account(*id).is_some()).collect();
        [own, pending].concat()
    }

    fn record_merge(&mut self, merge: Merge) -> u64 {
        let number = self.merges.len() as u64 + 1;
        self.put_merge(number, merge);
        number
    }

    pub(super) fn put_merge(&mut self, number: u64, merge: Merge) {
        self.book.put(space::MERGE, &number.to_be_bytes(), &merge);
        self.merges.insert(number, merge);
    }

    /// The active merge of this customer into another.
    pub(super) fn merge_of(&self, owner: u64) -> Option<(u64, Merge)> {
        let of_owner = self.merges.iter().rev().find(|(_, merge)| merge.from == owner && !merge.undone);
        of_owner.map(|(number, merge)| (*number, merge.clone()))
    }

    /// Move a merged customer's funds to the surviving customer. Not during recovery, when earlier moves are replayed
    /// and need their funds in place.
    pub(super) fn forward(&mut self, wallet: AccountId, now: InputTime) {
        let owner = wallet.owner();
        let into = self.resolve(owner);
        if into == owner || self.meta.recovering {
            return;
        }
        let Some(kind) = wallet.kind() else { return };
        let to = AccountId::wallet(kind, wallet.asset(), into);
        self.take_over_debt(wallet, to, now);
        if let Some(moved) = self.move_wallet(wallet, to, TransferCode::MergeMove, None, now) {
            // The funds have passed every merge on their way, and go back if any of them is undone.
            let mut passed = owner;
            for _ in 0..MERGED_MAX {
                let Some((number, mut merge)) = self.merge_of(passed) else { break };
                merge
                    .moved
                    .push(MovedBalance { from: AccountId::wallet(kind, wallet.asset(), passed), ..moved.clone() });
                passed = merge.into;
                self.put_merge(number, merge);
            }
            self.settle_shortfall(to, now);
            self.serve_wants(to, now);
        }
    }

    /// Once recovery ends and merges are certain, forward the remaining funds of merged customers and settle their
    /// debts.
    pub(super) fn finish_merges(&mut self, now: InputTime) {
        let merged: Vec<u64> = self.people.merged.values().flatten().copied().collect();
        for wallet in merged.into_iter().flat_map(|owner| self.wallets_of(owner)).collect::<Vec<_>>() {
            self.forward(wallet, now);
        }

        let owing = self.book.accounts(|account| {
            matches!(account.id.kind(), Some(AccountKind::Suspense | AccountKind::Debt)) && account.balance() < 0
        });
        let payers: BTreeSet<u64> = owing.into_iter().map(|account| self.resolve(account.owner())).collect();
        for wallet in payers.into_iter().flat_map(|owner| self.wallets_of(owner)).collect::<Vec<_>>() {
            self.settle_shortfall(wallet, now);
        }
    }

    /// The free parts of a wallet's lots, limited to those in `only` if it is given.
    fn movable_lots(&self, wallet: AccountId, only: Option<&MovedBalance>) -> Vec<LotSlice> {
        let mut slices = Vec::new();
        for lot in self.book.ledger.lots(wallet) {
            let mut amount = lot.free();
            if let Some(only) = only {
                let moved = only
                    .lots
                    .iter()
                    .find(|moved| moved.origin == lot.slice.origin && moved.expires_on == lot.slice.expires_on);
                amount = amount.min(moved.map_or(0, |moved| moved.amount));
            }
            if amount > 0 {
                slices.push(LotSlice { amount, ..lot.slice });
            }
        }
        slices
    }

    /// Move the free balance: all of it, or what remains of the lots or amount in `only`.
    fn move_wallet(
        &mut self,
        from: AccountId,
        to: AccountId,
        code: TransferCode,
        only: Option<&MovedBalance>,
        now: InputTime,
    ) -> Option<MovedBalance> {
        let account = self.book.ledger.account(from)?;
        let free = account.credits_posted - account.debits_posted - account.debits_pending;
        let lots = self.movable_lots(from, only);
        let amount = match (from.has_lots(), only) {
            (true, _) => lots.iter().map(|slice| slice.amount).sum(),
            (false, Some(only)) => free.min(only.amount),
            (false, None) => free,
        };
        let moved = MovedBalance { from, to, amount, lots };
        self.post_move(&moved, code, now).then_some(moved)
    }

    /// Returns whether anything has moved.
    pub(super) fn post_move(&mut self, moved: &MovedBalance, code: TransferCode, now: InputTime) -> bool {
        let MovedBalance { from, to, amount, .. } = *moved;
        let Some(debited) = self.book.ledger.account(from).map(|account| account.debits_posted) else { return false };
        if amount <= 0 || !self.open_wallet(to) {
            return false;
        }

        let subject: [&[u8]; 4] = [b"merge", &from.0.to_le_bytes(), &to.0.to_le_bytes(), &debited.to_le_bytes()];
        let mut transfer = movement(derived(now, &subject).line(1), code, from, to, amount, 0);
        transfer.slices.clone_from(&moved.lots);
        if !self.post(transfer, now).is_posted() {
            return false;
        }
        let posted = self.book.last_posting().expect("it was just posted").transfer.clone();
        self.send_backup_copy(&posted, now);
        true
    }

    // Backup copies of transfers between customers.

    /// Record a transfer from another customer. Until one store confirms its copy, every store gets a copy before any
    /// right on the wallet. A restored root hears from that store before it grants anything.
    pub(super) fn record_arrival(&mut self, copy: Transfer, sent_to: Option<(NodeId, u64)>) {
        let wallet = copy.credit;
        let mut arrivals = self.unconfirmed(wallet);
        arrivals.push(Arrival { transfer: copy, told: sent_to.into_iter().collect() });
        let spare = arrivals.len().saturating_sub(ARRIVALS_MAX);
        arrivals.drain(..spare);
        self.put_arrivals(wallet, arrivals);
    }

    /// Called before a store gets a right of the wallet.
    pub(super) fn send_arrivals(&mut self, store: NodeId, wallet: AccountId) {
        if !self.arrivals.contains_key(&wallet) {
            return;
        }
        let mut arrivals = self.unconfirmed(wallet);
        let unsent = arrivals.iter_mut().filter(|arrival| !arrival.told.contains_key(&store)).collect::<Vec<_>>();
        let transfers = unsent.iter().map(|arrival| arrival.transfer.clone()).collect::<Vec<_>>();
        if !transfers.is_empty()
            && let Some(seq) = self.send_numbered_notice(store, &RootNotice::Copy { transfers, at_ms: None })
        {
            for arrival in unsent {
                arrival.told.insert(store, seq);
            }
        }
        self.put_arrivals(wallet, arrivals);
    }

    fn unconfirmed(&mut self, wallet: AccountId) -> Vec<Arrival> {
        let is_confirmed = |(store, seq): (&NodeId, &u64)| {
            self.peers.get(store).is_some_and(|peer| peer.applied > *seq && !peer.row.retired)
        };
        let mut arrivals = self.arrivals.remove(&wallet).unwrap_or_default();
        arrivals.retain(|arrival| !arrival.told.iter().any(is_confirmed));
        arrivals
    }

    fn put_arrivals(&mut self, wallet: AccountId, arrivals: Vec<Arrival>) {
        let key = wallet.0.to_be_bytes();
        if arrivals.is_empty() {
            self.book.remove(space::ARRIVAL, &key);
        } else {
            self.book.put(space::ARRIVAL, &key, &arrivals);
            self.arrivals.insert(wallet, arrivals);
        }
    }

    // Customers learned from stores: registered offline, or lost in a restore of the root.

    /// A store that was offline opened a customer. Other stores may have opened the same one before.
    pub(super) fn opened_by_store(&mut self, store: NodeId, mut customer: Customer, now: InputTime) {
        let owner = customer.owner;
        if self.people.get(owner).is_none() {
            customer.provisional = false;
            customer.cards.truncate(CARDS_MAX);
            self.mark_informed(owner, store);
            self.publish_customer(customer.clone());
            self.merge_duplicates(&customer, now);
        } else if let Some(known) = self.people.get(owner).cloned() {
            self.introduce(store, &known);
        }

        let real = self.resolve(owner);
        if real != owner
            && let Some(real) = self.people.get(real).cloned()
        {
            self.introduce(store, &real);
        }
    }

    /// If a store created a provisional customer for a number that the root already knows, merge the two.
    fn merge_duplicates(&mut self, customer: &Customer, now: InputTime) {
        for card in &customer.cards {
            let by_store = provisional(&card.number);
            let exact = self.people.by_number.get(&card.number).copied().filter(|real| *real != by_store);
            let Some(real) = exact.or_else(|| self.people.owner_in_other_form(&card.number)) else { continue };
            let is_unmerged = self.people.get(by_store).is_some_and(|customer| customer.forward.is_none());
            if is_unmerged && self.resolve(real) != by_store {
                self.absorb(by_store, self.resolve(real), now);
            }
        }
    }

    /// Recover a customer record that the root sent to stores before it was restored.
    pub(super) fn relearn_customer(&mut self, mut customer: Customer, store: NodeId, now: InputTime) {
        let before = self.people.get(customer.owner).cloned();
        // No store's book has the contact.
        if let Some(known) = before.as_ref().filter(|known| known.contact.is_some() && !customer.erased) {
            customer.name.clone_from(&known.name);
            customer.contact.clone_from(&known.contact);
        }
        if before.as_ref().is_none_or(|known| known.version < customer.version) {
            // Customers numbered by stores have a range of their own.
            if customer.owner & PROVISIONAL == 0 {
                self.meta.next_owner = self.meta.next_owner.max(customer.owner + 1);
                self.put_meta();
            }
            let numbers = customer.cards.iter().filter_map(|card| self.people.by_number.get(&card.number));
            let others: BTreeSet<u64> = numbers.copied().filter(|owner| *owner != customer.owner).collect();
            self.save_customer(&customer);
            self.relearn_merge(before.as_ref(), &customer, now);
            self.merge_duplicates(&customer, now);
            for other in others.into_iter().filter(|other| other & PROVISIONAL == 0) {
                self.relearn_cards(other, before.as_ref(), &customer, now);
            }
        }
        self.mark_informed(customer.owner, store);
    }

    /// Recover a merge of this customer, or its undoing.
    fn relearn_merge(&mut self, before: Option<&Customer>, customer: &Customer, now: InputTime) {
        match (self.merge_of(customer.owner), customer.forward) {
            (Some((number, merge)), None) => self.put_merge(number, Merge { undone: true, ..merge }),
            (None, Some(into)) => {
                let cards = before.map(|before| before.cards.clone()).unwrap_or_default();
                self.record_merge(Merge::new(customer.owner, into, cards, now.moment.day));
            }
            _ => {}
        }
    }

    /// Cards move from one customer to another only when two are merged or separated again.
    fn relearn_cards(&mut self, other: u64, before: Option<&Customer>, customer: &Customer, now: InputTime) {
        let Some(mut previous_owner) = self.people.get(other).cloned() else { return };
        if before.is_some_and(|before| before.forward == Some(other)) {
            previous_owner.cards.retain(|card| customer.card(&card.number).is_none());
            self.publish_customer(previous_owner);
        } else if previous_owner.forward.is_none() && self.resolve(customer.owner) != other {
            self.absorb(other, self.resolve(customer.owner), now);
            let operation = derived(now, &[b"merged", &other.to_le_bytes(), &customer.owner.to_le_bytes()]);
            let sentence = format!(
                "the root was restored and has lost who merged customer {other} into {}: they are one now, look whether they should be",
                customer.owner
            );
            self.alert(0, operation, sentence, now);
        }
    }

    /// A wallet, and the same wallet of all customers who were merged into its owner.
    pub(super) fn with_merged(&self, wallet: AccountId) -> impl Iterator<Item = AccountId> + use<> {
        let owners = self.one_person(wallet.owner()).into_iter();
        owners.filter_map(move |owner| Some(AccountId::wallet(wallet.kind()?, wallet.asset(), owner)))
    }

    /// A customer and all those merged into it. They share debts and the rights held at stores.
    pub(crate) fn one_person(&self, owner: u64) -> Vec<u64> {
        let mut owners = vec![owner];
        let mut at = 0;
        while let Some(owner) = owners.get(at) {
            let merged = self.people.merged.get(owner).into_iter().flatten().copied();
            let more: Vec<u64> = merged.filter(|merged| !owners.contains(merged)).collect();
            let space = MERGED_MAX.saturating_sub(owners.len());
            owners.extend(more.into_iter().take(space));
            at += 1;
        }
        owners
    }
}
