//! Who is this? Asked beside the till: goods are scanned on, and the answer comes when it comes.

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

/// Digits of a card or a phone.
const CUSTOMER_DIGITS: std::ops::RangeInclusive<usize> = 4..=20;

/// The store's word about a customer.
///
/// Sender: the till's own task. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct CustomerAnswered {
    pub(crate) number: String,
    pub(crate) identified: Identified,
}

impl Accounts {
    /// Whose receipt it is. Before the first line it is remembered for the receipt that comes.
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

    /// A customer about whom nobody answered is asked about again; a start has forgotten what was said.
    pub(super) fn identify_again(&mut self, books: &Books) {
        let number = books.receipt().and_then(Receipt::customer);
        if number.is_some() && self.customer_known(books).is_none() && self.identifying.borrow().is_none() {
            self.ask_who(books);
        }
    }

    /// Answers whether the till shows something else now.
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
            // A receipt that is on its way to its document goes by the number alone.
            if let Ok(records) = books.decide(&known)
                && let Err(error) = books.commit(Changes::of(records)).await
            {
                tracing::warn!(%error, "who the customer is was not stored");
                return false;
            }
        }
        self.customer = Some((number, identified));
        true
    }

    /// What the head office says just now of the customer whose goods of `sale` come back. None: it does not say, or the
    /// sale gave nothing. What it gave on this business day may still be on its way there: then nobody is asked.
    pub(crate) async fn owner_of(&mut self, books: &Books, sale: &FoundReceipt) -> Option<Customer> {
        let sale = &sale.receipt;
        let loyalty = books.section::<Loyalty>();
        let asks = |award: &AwardedPoints| {
            let programme = loyalty::programme_on(&loyalty.programmes, award.asset, sale.business_day);
            programme.is_none_or(|programme| programme.clawback != Clawback::Owe)
        };
        // Where what is short is owed, it makes no difference, and asking would fetch the customer's rights to this store.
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

    /// What the store said of the customer of the open receipt.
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

    /// The customer's account of this kind, as the store last said.
    pub(super) fn wallet_known(&self, books: &Books, wallet: Wallet, asset: Option<u32>) -> Option<&WalletState> {
        let is = |state: &&WalletState| state.wallet == wallet && asset.is_none_or(|asset| state.asset == asset);
        self.customer_here(books)?.wallets.iter().find(is)
    }
}

/// The digits of a card or a phone, however it was written.
pub(crate) fn customer_digits(number: &str) -> Result<String, Refusal> {
    let digits: String = number.chars().filter(char::is_ascii_digit).collect();
    let only = number.chars().all(|c| c.is_ascii_digit() || " +-()".contains(c));
    if only && CUSTOMER_DIGITS.contains(&digits.len()) { Ok(digits) } else { Err(Refusal::NotACustomer) }
}

/// Of a wallet of points, if something was given.
fn given(state: &WalletState) -> Option<PointsGiven> {
    let is_given = state.wallet == Wallet::Points && state.earned.is_some();
    is_given.then(|| PointsGiven { asset: state.asset, earned: state.earned, campaigns: state.given.clone() })
}
