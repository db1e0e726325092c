//! Requests from tills: identify a customer, authorise or release an amount, and settle a closed receipt.
//!
//! An approval is a hold on this store's right. A final refusal is persisted, so a repeated request gets the same
//! answer. "Not ready" is not final.

use chrono::NaiveDate;
use domain::money::Money;
use domain::receipt::account::{Lot, MovementKind};
use domain::tender::Wallet;
use messages::v1::accounts::{
    AccountApproval, AccountOperation, Authorisation, Authorise, DeclineCode, Declined, Identification,
    IdentifiedCustomer, OPERATIONS_MAX, OperationsTaken, ReceiptSettlement, ReleaseHold, TillOperations, WalletState,
};
use uuid::Uuid;

use super::{MOVED, Subordinate, document, movement, void};
use crate::machine::book::space;
use crate::machine::customer::{Card, CardState, Customer, CustomerWallet, kind_of, pending_of};
use crate::machine::log::{OriginStamp, StoreAction, StoreDocument};
use crate::machine::wire::NUMBER_BYTES_MAX;
use crate::machine::{InputTime, award_history, date_of, day_of, last_date};
use crate::rules::ledger::transfer::{
    BALANCING, Day, IMPORTED, LotSlice, LotTerms, NEVER, PENDING, POST_PENDING, ResultCode, Transfer, TransferCode,
};
use crate::rules::ledger::{AccountId, AccountKind, OperationId, TransferId};

/// The line of an operation's hold.
const HELD: u8 = 1;
/// The top bit of an owner number, set in those assigned by stores.
pub(crate) const PROVISIONAL: u64 = 1 << 43;

/// After reconnecting, a till reports its operations of this many days again.
const REMEMBERED_DAYS: Day = 14;

impl Subordinate {
    /// What is known here of a card, a phone or a gift card.
    pub fn identify(&self, number: &str, online: bool, now: InputTime) -> Identification {
        match self.usable(number) {
            Ok(customer) => Identification::Customer(Box::new(self.shown(customer, number, online, now))),
            Err(code) => Identification::Declined(Declined { code, available: None, online }),
        }
    }

    /// The owner of a number, unless it is blocked or closed.
    fn usable(&self, number: &str) -> Result<&Customer, DeclineCode> {
        let customer = self.owner_of_number(number).ok_or(DeclineCode::UnknownCard)?;
        if customer.closed {
            return Err(DeclineCode::AccountClosed);
        }
        let is_active = customer.card(number).is_none_or(|card| card.state == CardState::Active);
        if customer.blocked || !is_active { Err(DeclineCode::CardBlocked) } else { Ok(customer) }
    }

    fn shown(&self, customer: &Customer, number: &str, online: bool, now: InputTime) -> IdentifiedCustomer {
        let wallets = customer.wallets.iter().map(|held| {
            let account = customer.account(held.wallet, held.asset);
            let right = account.at(AccountKind::Escrow, self.me);
            let here = self.spendable(account, now.moment.day);
            let balance = self.balance(account);
            let gift_card = self.gift_cards.get(&account);
            let expiring = self.book.ledger.lots(right).find(|lot| lot.slice.expires_on != NEVER && lot.free() > 0);
            let given = self.given.get(&account);
            let campaigns = given.iter().flat_map(|given| &given.campaigns);
            WalletState {
                wallet: held.wallet,
                asset: held.asset,
                earned: given.and_then(|given| Some((date_of(given.day)?, Money::from_minor(given.earned)))),
                given: campaigns.filter_map(|(campaign, day)| Some((*campaign, date_of(*day)?))).collect(),
                balance: Money::from_minor(balance.max(here)),
                owed: (balance < 0).then(|| Money::from_minor(balance.saturating_neg())),
                loaded: gift_card.is_some(),
                valid_until: gift_card.copied().and_then(last_date),
                pending: Money::from_minor(pending_of(account).map_or(0, |pending| self.balance(pending).max(0))),
                here: Money::from_minor(here),
                expiring: expiring
                    .and_then(|lot| Some((Money::from_minor(lot.free()), date_of(lot.slice.expires_on)?))),
            }
        });
        // The root may not have heard of this store's last receipts.
        let has_earned = |held: &CustomerWallet| self.given.contains_key(&customer.account(held.wallet, held.asset));
        IdentifiedCustomer {
            owner: customer.owner,
            number: number.to_owned(),
            name: customer.name.clone(),
            tier: customer.tier.clone(),
            birthday: customer.birthday,
            first_purchase: !customer.bought && !customer.wallets.iter().any(has_earned),
            referred_by: customer.referred_by,
            tax_certificate: customer.tax_certificate.clone(),
            provisional: customer.provisional,
            wallets: wallets.collect(),
            online,
        }
    }

    /// If this store's right is too small: the wallet and the amount to ask the root for before declining.
    pub fn lacks(&self, asked: &Authorise, now: InputTime) -> Option<(AccountId, i64)> {
        let customer = self.owner_of_number(&asked.number)?;
        let account = customer.account(asked.wallet, asked.asset);
        let amount = asked.amount.minor();
        let known = self.book.ledger.known_transfer(operation(asked.operation).line(HELD)).is_some();
        let here = self.spendable(account, now.moment.day);
        (!known && customer.has(asked.wallet, asked.asset) && here < amount).then_some((account, amount))
    }

    /// Hold an amount for a receipt.
    pub fn authorise(&mut self, asked: &Authorise, online: bool, now: InputTime) -> Authorisation {
        match self.approve(asked, online, now) {
            Ok(approval) => Authorisation::Approved(approval),
            Err((code, available)) => Authorisation::Declined(Declined { code, available, online }),
        }
    }

    /// The error holds the reason and the available amount.
    fn approve(
        &mut self,
        asked: &Authorise,
        online: bool,
        now: InputTime,
    ) -> Result<AccountApproval, (DeclineCode, Option<Money>)> {
        let no = |code| (code, None);
        let operation = operation(asked.operation);
        let amount = asked.amount.minor();
        if operation.0 == 0 {
            return Err(no(DeclineCode::OperationDiffers));
        }
        if amount <= 0 {
            return Err(no(DeclineCode::AmountNotPositive));
        }
        let id = operation.line(HELD);
        match (self.owner_of_number(&asked.number).map(|customer| customer.owner), self.book.ledger.known_transfer(id))
        {
            (Some(owner), Some(_)) => return self.again(asked, owner, online, now).map_err(no),
            (None, Some(known)) if !known.is_posted() => return Err(no(DeclineCode::OperationRefused)),
            _ => {}
        }
        let customer = self.usable(&asked.number).map_err(no)?.clone();
        if !customer.has(asked.wallet, asked.asset) {
            return Err(no(DeclineCode::NoSuchWallet));
        }
        if !self.may_spend() {
            return Err(no(DeclineCode::NotReady));
        }
        // The PIN and the daily limit belong to the stored number, however it was typed.
        let number = customer.card(&asked.number).map_or(&asked.number, |card| &card.number);
        self.right_pin(&customer, number, asked.pin.as_deref()).map_err(no)?;
        let account = customer.account(asked.wallet, asked.asset);
        if asked.once && self.held_by_others(account, asked) > 0 {
            return Err((DeclineCode::NotEnough, Some(Money::ZERO)));
        }
        self.return_excess(account, None, now);
        if self.excess(account, now.moment.day) > 0 {
            return Err(no(DeclineCode::NotReady));
        }
        let here = self.right(account, now.moment.day);
        self.within_day(&customer, number, amount, now).map_err(no)?;
        if here == 0 || (here < amount && !asked.up_to) {
            // Persist the refusal, so that a repeat is refused too.
            let refused = self.hold(asked, account, 0);
            self.book.post_one(refused, now);
            let code = if online { DeclineCode::NotEnough } else { DeclineCode::NotEnoughHere };
            return Err((code, Some(Money::from_minor(here))));
        }
        let hold = self.hold(asked, account, if asked.up_to { BALANCING } else { 0 });
        match self.book.post_one(hold, now) {
            code if code.is_posted() => {
                self.use_day(&customer, number, id, now);
                self.used_ms.insert(account.at(AccountKind::Escrow, self.me), now.moment.elapsed_ms);
                Ok(self.approved(asked, customer.owner, account, online, now))
            }
            ResultCode::AlreadyFailed => Err(no(DeclineCode::OperationRefused)),
            _ => Err((DeclineCode::NotEnough, Some(Money::from_minor(here)))),
        }
    }

    /// What other receipts hold of this wallet at this store.
    fn held_by_others(&self, wallet: AccountId, asked: &Authorise) -> i64 {
        let holds = self.book.ledger.holds(wallet.at(AccountKind::Escrow, self.me));
        holds.filter(|(_, hold)| hold.reference != asked.receipt.0.as_u128()).map(|(_, hold)| hold.amount).sum()
    }

    fn hold(&self, asked: &Authorise, account: AccountId, flags: u16) -> Transfer {
        let redeemed = AccountId::house(AccountKind::Redeemed, asked.asset, self.me, 0);
        Transfer {
            flags: PENDING | flags,
            timeout_s: asked.timeout_s,
            ..movement(
                operation(asked.operation).line(HELD),
                TransferCode::Hold,
                account.at(AccountKind::Escrow, self.me),
                redeemed,
                asked.amount.minor(),
                asked.receipt.0.as_u128(),
            )
        }
    }

    /// Answer a repeated request.
    fn again(
        &mut self,
        asked: &Authorise,
        owner: u64,
        online: bool,
        now: InputTime,
    ) -> Result<AccountApproval, DeclineCode> {
        let customer = self.people.get(owner).ok_or(DeclineCode::UnknownCard)?;
        let account = customer.account(asked.wallet, asked.asset);
        let hold = self.hold(asked, account, if asked.up_to { BALANCING } else { 0 });
        let id = hold.id;
        match self.book.post_one(hold, now) {
            ResultCode::Exists if self.book.ledger.hold(id).is_some() => {
                Ok(self.approved(asked, owner, account, online, now))
            }
            ResultCode::Exists => Err(DeclineCode::OperationEnded),
            ResultCode::AlreadyFailed => Err(DeclineCode::OperationRefused),
            _ => Err(DeclineCode::OperationDiffers),
        }
    }

    fn approved(
        &self,
        asked: &Authorise,
        owner: u64,
        account: AccountId,
        online: bool,
        now: InputTime,
    ) -> AccountApproval {
        let hold = self.book.ledger.hold(operation(asked.operation).line(HELD));
        let amount = hold.map_or(0, |hold| hold.amount);
        let left = || (self.balance(account) - self.held_by_others(account, asked) - amount).max(0);
        AccountApproval {
            operation: asked.operation,
            owner,
            amount: Money::from_minor(amount),
            left: (asked.wallet == Wallet::Gift).then(|| Money::from_minor(left())),
            lots: hold.map(|hold| hold.slices.iter().map(part_of).collect()).unwrap_or_default(),
            online,
            here: Money::from_minor(self.right(account, now.moment.day)),
            mark: self.mark(),
        }
    }

    /// Release a hold. If it does not exist yet, make sure that it can never be placed.
    pub fn release(&mut self, release: &ReleaseHold, now: InputTime) {
        let operation = operation(release.operation);
        if operation.0 == 0 {
            return;
        }
        let id = operation.line(HELD);
        if self.book.ledger.hold(id).is_some() {
            self.book.post_one(void(operation.line(3), TransferCode::Void, id), now);
            self.free_day(id, 0);
        } else if self.book.ledger.known_transfer(id).is_none() {
            // Post an invalid hold: its refusal uses up the id for good.
            let clearing = AccountId::house(AccountKind::Clearing, 0, self.me, 0);
            let nothing = movement(id, TransferCode::Hold, clearing, clearing, 1, 0);
            self.book.post_one(nothing, now);
        }
    }

    /// Apply the account operations of a closed receipt. Repeat: yes.
    pub fn settle(&mut self, till: u32, settled: &ReceiptSettlement, now: InputTime) {
        self.meet(till);
        for operation in settled.operations.iter().take(OPERATIONS_MAX) {
            self.settle_one(till, settled, operation, now);
        }
    }

    fn meet(&mut self, till: u32) {
        if self.tills.insert(till) {
            self.book.put(space::TILL, &u64::from(till).to_be_bytes(), &());
            self.heard.insert(till);
        }
    }

    fn settle_one(&mut self, till: u32, settled: &ReceiptSettlement, what: &AccountOperation, now: InputTime) {
        let id = operation(what.operation);
        let amount = what.amount.minor();
        let known = self.book.ledger.known_transfer(id.line(MOVED)).is_some() || self.waits.contains_key(&id);
        if id.0 == 0 || amount <= 0 || known {
            return;
        }
        let stamp = OriginStamp {
            wall_ms: now.wall_ms,
            day: day_of(settled.business_day),
            till,
            operator: Some(settled.operator.clone()),
            receipt: Some(settled.receipt),
        };
        let owner = self.owner_of(what, &stamp, now);
        let account = AccountId::wallet(kind_of(what.wallet), what.asset, owner);
        let right = account.at(AccountKind::Escrow, self.me);
        let redeemed = AccountId::house(AccountKind::Redeemed, what.asset, self.me, 0);
        let reference = settled.receipt.0.as_u128();
        let moved = id.line(MOVED);
        let slices: Vec<LotSlice> = what.lots.iter().map(slice_of).collect();
        let part = what.lots.first();
        let campaign = u64::from(part.map_or(0, |part| part.campaign));
        let mut recovered = false;
        let transfer = match what.kind {
            MovementKind::Spend => match self.capture(id, amount, now) {
                Some(captured) => captured,
                None => {
                    // The hold was lost with the book, or has ended. The goods were handed over anyway.
                    recovered = true;
                    let mut late = movement(moved, TransferCode::Purchase, right, redeemed, amount, reference);
                    late.slices = slices;
                    late
                }
            },
            MovementKind::Earn => {
                let terms = part.map_or(LotTerms::NONE, terms_of);
                let waits = part.and_then(|part| part.activates_on).is_some_and(|on| on > settled.business_day);
                let expense = AccountId::house(AccountKind::Expense, what.asset, 0, campaign);
                let (code, to) = match waits {
                    true => (TransferCode::AccruePending, AccountKind::BonusPending),
                    false => (TransferCode::Accrue, kind_of(what.wallet)),
                };
                let to = AccountId::wallet(to, what.asset, owner);
                Transfer { lot: terms, ..movement(moved, code, expense, to, amount, reference) }
            }
            MovementKind::PutBack => {
                let mut back = movement(moved, TransferCode::Refund, redeemed, right, amount, reference);
                if right.has_lots() && slices.iter().map(|slice| slice.amount).sum::<i64>() == amount {
                    back.slices = slices;
                }
                back
            }
            MovementKind::TakeBack => {
                let expense = AccountId::house(AccountKind::Expense, what.asset, 0, campaign);
                let lot = part.map_or(LotTerms::NONE, terms_of);
                Transfer { lot, ..movement(moved, TransferCode::Clawback, account, expense, amount, of(what)) }
            }
            MovementKind::Load => {
                let terms = part.map_or(LotTerms::NONE, terms_of);
                let tender = AccountId::house(AccountKind::TenderIn, what.asset, self.me, 0);
                Transfer { lot: terms, ..movement(moved, TransferCode::TopUp, tender, right, amount, reference) }
            }
        };
        if matches!(what.kind, MovementKind::PutBack | MovementKind::Load) {
            self.used_ms.insert(right, now.moment.elapsed_ms);
        }
        award_history::note(&mut self.given, &mut self.book, &transfer, stamp.day, None);
        let document = StoreDocument { recovered, ..document(id, stamp, transfer) };
        self.write_counted(document, now);
    }

    /// Capture all or part of a hold. `None` if there is no hold or it is too small.
    fn capture(&mut self, id: OperationId, amount: i64, now: InputTime) -> Option<Transfer> {
        let hold = self.book.ledger.hold(id.line(HELD))?;
        if amount > hold.amount {
            return None;
        }
        let capture = Transfer {
            pending: id.line(HELD),
            // The goods were handed over, so capture the hold even if it is overdue.
            flags: POST_PENDING | IMPORTED,
            ..movement(id.line(MOVED), TransferCode::Capture, AccountId(0), AccountId(0), amount, hold.reference)
        };
        let code = self.book.post_one(capture, now);
        assert!(code.is_posted(), "I10: what is held can be captured, but: {code}");
        self.free_day(id.line(HELD), amount);
        let posted = &self.book.last_posting().expect("it was just posted").transfer;
        Some(Transfer {
            slices: posted.slices.clone(),
            ..movement(posted.id, TransferCode::Purchase, posted.debit, posted.credit, posted.amount, posted.reference)
        })
    }

    /// The owner given by the till, else the number's owner. An unknown number gets a provisional customer.
    fn owner_of(&mut self, what: &AccountOperation, stamp: &OriginStamp, now: InputTime) -> u64 {
        if what.owner != 0 {
            return what.owner;
        }
        if let Some(customer) = self.owner_of_number(&what.number) {
            return customer.owner;
        }
        let number: String = what.number.chars().take(NUMBER_BYTES_MAX).collect();
        let owner = provisional(&number);
        let customer = Customer {
            owner,
            cards: vec![Card { number, state: CardState::Active, day_max: None, pin: None }],
            wallets: vec![CustomerWallet { wallet: what.wallet, asset: what.asset, limit: 0 }],
            provisional: true,
            home: self.me,
            ..Customer::default()
        };
        let opened = crate::machine::derived(now, &[b"open", &self.me.to_le_bytes(), &owner.to_le_bytes()]);
        let act = StoreAction::Open { customer: Box::new(customer) };
        self.write(StoreDocument { operation: opened, stamp: stamp.clone(), recovered: false, act }, now);
        owner
    }

    /// Apply a till's report of its operations. It counts as heard once it has reported all and none is open.
    pub fn till_operations(&mut self, till: u32, told: &TillOperations, now: InputTime) -> OperationsTaken {
        let ignores = self.policy.mutant == Some(super::Mutant::NoWitness);
        // Tills do not see returns of rights, so only the mark stops a rolled-back store from spending them again.
        if told.mark > self.mark() && !ignores {
            tracing::error!(
                till,
                mark = told.mark,
                "a till has seen a later book of this store: the store was restored"
            );
            self.fear_restored();
        }
        self.started_ms.get_or_insert(now.moment.elapsed_ms);
        let lost = |book: &Self, operation: Uuid| {
            let id = self::operation(operation);
            let known = |line| book.book.ledger.known_transfer(id.line(line)).is_some();
            !known(HELD) && !known(MOVED) && !book.waits.contains_key(&id)
        };
        let spends = told.settled.iter().flat_map(|settled| &settled.operations);
        let approved = spends.filter(|what| what.kind == MovementKind::Spend).map(|what| what.operation);
        let witness = approved.chain(told.open.iter().copied()).any(|operation| lost(self, operation));
        if witness && !self.meta.recover && !ignores {
            tracing::error!(till, "a till has operations that this store lacks: the store was restored");
            self.fear_restored();
        }
        self.meet(till);
        for settled in &told.settled {
            self.settle(till, settled, now);
        }
        if !told.more && (told.open.is_empty() || !self.meta.recover) {
            self.heard.insert(till);
        }
        self.settle_trust(now);
        OperationsTaken { keep_from: self.remembered_from(now), tell_from: None, mark: self.mark() }
    }

    /// Once all is synced, the root has everything before this day, and tills may forget it.
    fn remembered_from(&self, now: InputTime) -> Option<NaiveDate> {
        let all_told = self.agreed && !self.restored && !self.meta.recover && self.root_next >= self.up.end.next;
        all_told.then(|| date_of(now.moment.day - REMEMBERED_DAYS)).flatten()
    }
}

/// The owner number of a customer registered offline. Every store derives the same one from a card.
pub(crate) fn provisional(number: &str) -> u64 {
    let hash = blake3::hash(number.as_bytes());
    let mut low = [0; 8];
    low.copy_from_slice(&hash.as_bytes()[..8]);
    PROVISIONAL | (u64::from_le_bytes(low) & (PROVISIONAL - 1))
}

pub(crate) fn operation(uuid: Uuid) -> OperationId {
    OperationId::from_uuid(uuid.as_u128())
}

fn of(what: &AccountOperation) -> u128 {
    what.of.map_or(0, |of| operation(of).0)
}

fn part_of(slice: &LotSlice) -> Lot {
    Lot {
        origin: Uuid::from_u128(slice.origin.0),
        amount: Money::from_minor(slice.amount),
        activates_on: (slice.activates_on != Day::MIN).then(|| date_of(slice.activates_on)).flatten(),
        expires_on: last_date(slice.expires_on),
        campaign: slice.campaign,
    }
}

fn slice_of(part: &Lot) -> LotSlice {
    LotSlice {
        origin: TransferId(part.origin.as_u128()),
        expires_on: part.expires_on.map_or(NEVER, day_of),
        activates_on: part.activates_on.map_or(Day::MIN, day_of),
        campaign: part.campaign,
        amount: part.amount.minor(),
    }
}

fn terms_of(part: &Lot) -> LotTerms {
    LotTerms {
        activates_on: part.activates_on.map_or(Day::MIN, day_of),
        expires_on: part.expires_on.map_or(NEVER, day_of),
        campaign: part.campaign,
    }
}
