//! Identifying the customer. The request runs in the background, so scanning continues meanwhile.

use actix::Message;
use domain::loyalty::{self, Clawback};
use domain::receipt::account::{KnownCustomer, PointsGiven};
use domain::receipt::{Event, Input, Receipt};
use domain::refusal::Refusal;
use domain::tender::Wallet;
use link::requests::IDENTIFY;
use messages::v1::accounts::{Customer, Identified, IdentifyCustomer, WalletState};
use messages::v1::receipt::{AwardedPoints, FoundReceipt};
use messages::v1::settings::Loyalty;
use messages::v1::till::{TillError, TillReply};

use super::{Accounts, BACKGROUND_DEADLINE, COUNTER_DEADLINE};
use crate::above::ask;
use crate::books::{Books, refused};
use crate::desk::Record;
use crate::store::Changes;

/// Allowed length of a card or phone number.
const CUSTOMER_DIGITS: std::ops::RangeInclusive<usize> = 4..=20;

/// The store's answer to a customer look-up.
///
/// Sender: the till's own task. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct CustomerAnswered {
    pub(crate) number: String,
    pub(crate) identified: Identified,
}

impl Accounts {
    /// Sets the customer of the receipt, opening one if there is none yet.
    pub(crate) async fn customer(&mut self, books: &mut Books, number: &str) -> Result<TillReply, TillError> {
        books.may_sell()?;
        let number = customer_digits(number).map_err(refused)?;
        let records = match books.receipt() {
            Some(_) => books.decide(&Input::Customer { number })?,
            None => {
                [Event::Opened(books.next_opening()?), Event::CustomerIdentified { number }].map(Record::Receipt).into()
            }
        };
        books.commit(Changes::of(records)).await?;
        self.ask_who(books);
        Ok(books.due_reply())
    }

    /// Ask who the customer of the open receipt is.
    pub(crate) fn ask_who(&mut self, books: &Books) {
        let Some(number) = books.receipt().and_then(Receipt::customer).map(str::to_owned) else { return };
        let Some((scope, above)) = self.beside(books) else { return };
        let asking = self.identifying.clone();
        if asking.borrow().as_ref() == Some(&number) {
            return;
        }
        asking.replace(Some(number.clone()));
        let receipt = books.receipt().map(|receipt| receipt.opening().uid);
        let question = IdentifyCustomer { number: number.clone(), receipt };
        let me = scope.me::<CustomerAnswered>();
        scope.spawn(async move {
            let identified = ask(Some(&above), IDENTIFY, &question, BACKGROUND_DEADLINE).await;
            if asking.borrow().as_ref() == Some(&number) {
                asking.take();
            }
            if let Some(identified) = identified {
                me.nudge(CustomerAnswered { number, identified });
            }
        });
    }

    /// Repeats a look-up that was not answered, or whose answer was lost in a restart.
    pub(super) fn identify_again(&mut self, books: &Books) {
        let number = books.receipt().and_then(Receipt::customer);
        if number.is_some() && self.customer_known(books).is_none() && self.identifying.borrow().is_none() {
            self.ask_who(books);
        }
    }

    /// Returns whether the view has changed.
    pub(crate) async fn customer_answered(&mut self, books: &mut Books, answered: CustomerAnswered) -> bool {
        let CustomerAnswered { number, identified } = answered;
        if books.receipt().and_then(Receipt::customer) != Some(&number) {
            return false;
        }
        if let Identified::Customer(customer) = &identified {
            let known = Input::Known(Box::new(KnownCustomer {
                owner: customer.owner,
                name: customer.name.clone(),
                tier: customer.tier.clone(),
                birthday: customer.birthday,
                first_purchase: customer.first_purchase,
                referred_by: customer.referred_by,
                points: customer.wallets.iter().filter_map(given).collect(),
            }));
            // A receipt that is already being fiscalised keeps only the number.
            if let Ok(records) = books.decide(&known)
                && let Err(error) = books.commit(Changes::of(records)).await
            {
                tracing::warn!(%error, "cannot store the customer's details");
                return false;
            }
        }
        self.customer = Some((number, identified));
        true
    }

    /// The head office's current data on the customer who is returning goods of `sale`. `None` if it does not answer or
    /// the sale earned nothing. It is not asked about a sale of this business day, whose points may not have reached it
    /// yet.
    pub(crate) async fn owner_of(&mut self, books: &Books, sale: &FoundReceipt) -> Option<Customer> {
        let sale = &sale.receipt;
        let loyalty = books.section::<Loyalty>();
        let asks = |award: &AwardedPoints| {
            let programme = loyalty::programme_on(&loyalty.programmes, award.asset, sale.business_day);
            programme.is_none_or(|programme| programme.clawback != Clawback::Owe)
        };
        // If a shortfall becomes a debt the balance does not matter, and asking would move the customer's spending
        // rights to this store.
        sale.points.as_ref().filter(|points| points.awards.iter().any(asks))?;
        books.shift().ok().filter(|shift| sale.business_day < shift.business_day)?;
        let number = sale.customer.clone()?;
        let receipt = books.receipt().map(|receipt| receipt.opening().uid);
        let question = IdentifyCustomer { number: number.clone(), receipt };
        let identified: Identified = ask(books.above.as_ref(), IDENTIFY, &question, COUNTER_DEADLINE).await?;
        self.customer = Some((number, identified.clone()));
        match identified {
            Identified::Customer(customer) if customer.online => Some(*customer),
            Identified::Customer(_) | Identified::Declined(_) => None,
        }
    }

    pub(super) fn is_asking_who(&self) -> bool {
        self.identifying.borrow().is_some()
    }

    /// The store's answer about the customer of the open receipt.
    pub(super) fn customer_known(&self, books: &Books) -> Option<&Identified> {
        let number = books.receipt().and_then(Receipt::customer)?;
        self.customer.as_ref().filter(|(known, _)| known == number).map(|(_, identified)| identified)
    }

    pub(super) fn customer_here(&self, books: &Books) -> Option<&Customer> {
        match self.customer_known(books)? {
            Identified::Customer(customer) => Some(customer),
            Identified::Declined(_) => None,
        }
    }

    /// The customer's wallet of this kind, as the store last reported it.
    pub(super) fn wallet_known(&self, books: &Books, wallet: Wallet, asset: Option<u32>) -> Option<&WalletState> {
        let is = |state: &&WalletState| state.wallet == wallet && asset.is_none_or(|asset| state.asset == asset);
        self.customer_here(books)?.wallets.iter().find(is)
    }
}

/// The digits of a card or phone number, without punctuation.
pub(crate) fn customer_digits(number: &str) -> Result<String, Refusal> {
    let digits: String = number.chars().filter(char::is_ascii_digit).collect();
    let only = number.chars().all(|c| c.is_ascii_digit() || " +-()".contains(c));
    if only && CUSTOMER_DIGITS.contains(&digits.len()) { Ok(digits) } else { Err(Refusal::NotACustomer) }
}

/// What a points wallet has recently earned, if anything.
fn given(state: &WalletState) -> Option<PointsGiven> {
    let is_given = state.wallet == Wallet::Points && state.earned.is_some();
    is_given.then(|| PointsGiven { asset: state.asset, earned: state.earned, campaigns: state.given.clone() })
}
