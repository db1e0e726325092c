//! Changes to a customer: registration, cards, wallets, and requests that need a second person.

use domain::customer::{Contact, is_phone};
use domain::ids::OperatorNumber;
use domain::tender::Wallet;
use domain::validation::ValidationError;

use super::notation::OtherCurrency;
use super::words::{BadAmount, decimal, signed_amount, wallet_of};
use crate::machine::customer::{Card, Customer, CustomerWallet};
use crate::machine::root::{DeskAction, DeskError, DeskOutcome, DeskRequest, PeopleError, RequestState, Root};
use crate::machine::{InputTime, ROOT};
use crate::rules::ledger::{AccountId, OperationId};

pub const NAME_BYTES_MAX: usize = 200;

#[derive(Debug, thiserror::Error)]
pub enum ChangeError {
    #[error(transparent)]
    People(#[from] PeopleError),
    #[error(transparent)]
    Desk(#[from] DeskError),
    #[error(transparent)]
    Amount(#[from] BadAmount),
    #[error(transparent)]
    Currency(#[from] OtherCurrency),
    #[error("a name has 1 to {NAME_BYTES_MAX} bytes")]
    Name,
    #[error("a birthday is month and day, such as 02-29")]
    Birthday,
    #[error("a payment has a day within the last year")]
    PaidOn,
    #[error("this is not a phone number")]
    Phone,
    #[error("{}", super::import::explained(&super::english(), .0))]
    Contact(ValidationError),
    #[error("the programme of points is a number above zero")]
    Asset,
    #[error("choose a wallet")]
    Wallet,
    #[error("the customer has no such wallet")]
    NoWallet,
    #[error("the page is out of date: open it again")]
    OldPage,
    #[error("only {} are free, the rest is at stores and was recalled: allow it again in a moment", decimal(*free))]
    AtStores { free: i64 },
    #[error("the wallet has only {}: refuse the request, and ask for less", decimal(*free))]
    TooMuch { free: i64 },
    #[error("this action is not known")]
    Unknown,
}

#[derive(Clone, Debug, Default)]
pub struct NewCustomer {
    pub name: String,
    pub cards: Vec<String>,
    pub contact: Contact,
    pub birthday: Option<(u32, u32)>,
    /// A card or phone of the customer who referred this one.
    pub brought_by: Option<String>,
    pub wallets: Vec<CustomerWallet>,
}

pub(crate) fn new_id() -> String {
    domain::customer::new_id(uuid::Uuid::from_u128(rand::random()))
}

pub fn open(root: &mut Root, new: NewCustomer, now: InputTime) -> Result<u64, ChangeError> {
    let NewCustomer { name, cards, mut contact, birthday, brought_by, wallets } = new;
    let name = name_of(&name)?;
    // Released commands take any text for a phone. One that nobody could dial is a card's number.
    let odd_phones = Vec::from_iter(contact.phones.extract_if(.., |number| !is_phone(number)));
    contact.check().map_err(ChangeError::Contact)?;
    let cards = cards.into_iter().chain(odd_phones).map(Card::new).collect();
    root.mark_time(now);
    let referred_by = brought_by.map(|number| root.owner_of(&number)).transpose()?;
    let mut customer = Customer { name, cards, birthday, referred_by, wallets, ..Customer::default() };
    if let Some(twice) = contact.phones.iter().find(|number| customer.cards.iter().any(|it| it.number == **number)) {
        return Err(PeopleError::NumberTwice(twice.clone()).into());
    }
    *customer.contact_mut(new_id) = contact;
    Ok(root.open_customer(customer)?)
}

pub fn name_of(text: &str) -> Result<String, ChangeError> {
    let name = text.trim();
    let fits = !name.is_empty() && name.len() <= NAME_BYTES_MAX && !name.chars().any(char::is_control);
    if fits { Ok(name.to_owned()) } else { Err(ChangeError::Name) }
}

/// A number that the customer already has is refused.
pub fn add_card(root: &mut Root, owner: u64, card: Card) -> Result<(), PeopleError> {
    if root.owner_of_number(&card.number).is_some_and(|known| known.owner == owner) {
        return Err(PeopleError::NumberTaken(card.number, owner));
    }
    root.update_customer(owner, |customer| customer.cards.push(card))
}

pub fn replace_card(root: &mut Root, old: &str, new: &str) -> Result<(), PeopleError> {
    if let Some(known) = root.owner_of_number(new) {
        return Err(PeopleError::NumberTaken(new.to_owned(), known.owner));
    }
    root.replace_card(old, new)
}

/// Open a wallet, or change its limit. Points, stamps and gift cards have none.
pub fn set_wallet(root: &mut Root, owner: u64, wanted: CustomerWallet) -> Result<(), ChangeError> {
    let has_limit = matches!(wanted.wallet, Wallet::Prepaid | Wallet::Credit);
    if wanted.limit < 0 || (wanted.limit > 0 && !has_limit) {
        return Err(DeskError::AmountNotPositive.into());
    }
    root.update_customer(owner, |customer| {
        let same = |held: &&mut CustomerWallet| held.wallet == wanted.wallet && held.asset == wanted.asset;
        match customer.wallets.iter_mut().find(same) {
            Some(held) => held.limit = wanted.limit,
            None => customer.wallets.push(wanted),
        }
    })?;
    Ok(())
}

/// Parse the amount of a correction, which may be negative but not zero.
pub fn adjusted(text: &str) -> Result<i64, BadAmount> {
    match signed_amount(text.trim())? {
        0 => Err(BadAmount::NotPositive),
        amount => Ok(amount),
    }
}

pub fn account_of(root: &Root, owner: u64, wallet: Wallet, asset: u32) -> Result<AccountId, ChangeError> {
    let customer = root.customer(owner).ok_or(PeopleError::Unknown(owner))?;
    wallet_of(customer, wallet, Some(asset)).ok_or(ChangeError::NoWallet)
}

/// Submit a request to the root on behalf of a user.
pub fn submit(
    root: &mut Root,
    operation: OperationId,
    by: OperatorNumber,
    what: DeskAction,
    now: InputTime,
) -> Result<DeskOutcome, DeskError> {
    root.mark_time(now);
    let request = DeskRequest { operation, by, reference: 0, what };
    if let Some(known) = root.answered(&request, now) {
        return known;
    }
    root.ask(&request, now)
}

/// The second person's decision. A correction that exceeds the free balance would be refused permanently, so the rights
/// that stores hold are recalled first.
pub fn judge(
    root: &mut Root,
    operation: OperationId,
    by: &OperatorNumber,
    allow: bool,
    now: InputTime,
) -> Result<DeskOutcome, ChangeError> {
    root.mark_time(now);
    let waiting = root.requests().find(|known| known.operation == operation && known.state == RequestState::Waits);
    if let Some(DeskAction::Adjust { account, amount, .. }) = waiting.map(|request| request.what.clone())
        && allow
        && amount < 0
    {
        let free = root.book().ledger.available(account, now.moment.day);
        if free < amount.saturating_abs() {
            let elsewhere = root.ask_back(account, ROOT);
            return Err(match elsewhere {
                0 => ChangeError::TooMuch { free },
                _ => ChangeError::AtStores { free },
            });
        }
    }
    Ok(root.judge(operation, by, allow, now)?)
}

/// For commands: the wallet of this kind, of the customer with this number.
pub fn wallet_by_number(
    root: &Root,
    number: &str,
    wallet: Wallet,
    asset: Option<u32>,
) -> Result<AccountId, ChangeError> {
    let customer = root.owner_of_number(number).ok_or_else(|| PeopleError::UnknownNumber(number.to_owned()))?;
    let found = wallet_of(customer, wallet, asset);
    found.ok_or(ChangeError::NoWallet)
}
