//! Identifying the customer. The request runs in the background, so scanning continues meanwhile.

use std::time::Duration;

use actix::Message;
use domain::loyalty::phone;
use domain::receipt::account::{KnownCustomer, PointsGiven};
use domain::receipt::{Event, Input, Receipt};
use domain::refusal::Refusal;
use domain::tender::Wallet;
use link::requests::{AskAbove, IDENTIFY, TILL_OPERATIONS};
use messages::v1::accounts::{
    Customer, Identified, IdentifyCustomer, OperationsTaken, Settled, TillOperations, WalletState,
};
use messages::v1::receipt::FoundReceipt;
use messages::v1::till::{TillError, TillReply};
use runtime::reference::ActorRef;

use super::witness::recent;
use super::{Accounts, BACKGROUND_DEADLINE, COUNTER_DEADLINE};
use crate::above::ask;
use crate::books::{Books, refused};
use crate::desk::Record;
use crate::store::Changes;
use crate::taxes::exempt_customer;

/// Allowed length of a card or phone number.
const CUSTOMER_DIGITS: std::ops::RangeInclusive<usize> = 4..=20;

/// The store's answer to a customer look-up.
///
/// Sender: the till's own task. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct CustomerAnswered {
    /// The receipt for which it was asked.
    sequence: u64,
    number: String,
    identified: Identified,
}

impl CustomerAnswered {
    fn is_for_open_receipt(&self, books: &Books) -> bool {
        self.sequence == sequence(books) && books.receipt().and_then(Receipt::customer) == Some(&self.number)
    }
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
        let asked = (sequence(books), number.clone());
        if asking.replace(Some(asked.clone())).as_ref() == Some(&asked) {
            return;
        }
        let unreported = recent(books, self.witness.told);
        let receipt = books.receipt().map(|receipt| receipt.opening().uid);
        let question = IdentifyCustomer { number: number.clone(), receipt };
        let me = scope.me::<CustomerAnswered>();
        scope.spawn(async move {
            let identified = look_up(Some(&above), unreported.await, &question, BACKGROUND_DEADLINE).await;
            if asking.borrow().as_ref() == Some(&asked) {
                asking.take();
            }
            if let Some(identified) = identified {
                me.nudge(CustomerAnswered { sequence: asked.0, number, identified });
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
        if !answered.is_for_open_receipt(books) {
            return false;
        }
        if let Identified::Customer(customer) = &answered.identified {
            let known = Input::Known(Box::new(KnownCustomer {
                owner: customer.owner,
                // Nothing can be erased from the journal, and no rule needs the name.
                name: String::new(),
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
            if let Err(error) = exempt_customer(books, customer.tax_certificate.as_deref()).await {
                tracing::warn!(%error, "cannot store the customer's exemption from tax");
                return false;
            }
        }
        self.customer = Some(answered);
        true
    }

    /// Looks up the customer who is returning goods of `sale`, if it moved points, so that the receipt can show the
    /// balance. Returns the customer only if a refund may depend on that balance: the head office has answered, and the
    /// sale is not of this business day, whose points may not have reached it yet.
    pub(crate) async fn owner_of(&mut self, books: &Books, sale: &FoundReceipt) -> Option<Customer> {
        let sale = &sale.receipt;
        sale.accounts.iter().find(|operation| operation.wallet == Wallet::Points)?;
        let identified = self.fetch_balances(books, sale.customer.clone()?).await?;
        books.shift().ok().filter(|shift| sale.business_day < shift.business_day)?;
        match identified {
            Identified::Customer(customer) if customer.online => Some(*customer),
            Identified::Customer(_) | Identified::Declined(_) => None,
        }
    }

    /// Looks up a customer and waits for the answer, so that the open or the next receipt can show the balance.
    pub(crate) async fn fetch_balances(&mut self, books: &Books, number: String) -> Option<Identified> {
        let receipt = books.receipt().map(|receipt| receipt.opening().uid);
        let question = IdentifyCustomer { number: number.clone(), receipt };
        let unreported = recent(books, self.witness.told).await;
        let identified = look_up(books.above.as_ref(), unreported, &question, COUNTER_DEADLINE).await?;
        self.customer = Some(CustomerAnswered { sequence: sequence(books), number, identified: identified.clone() });
        Some(identified)
    }

    pub(super) fn is_asking_who(&self) -> bool {
        self.identifying.borrow().is_some()
    }

    /// The store's answer about the customer of the open receipt.
    pub(super) fn customer_known(&self, books: &Books) -> Option<&Identified> {
        self.customer
            .as_ref()
            .filter(|answered| answered.is_for_open_receipt(books))
            .map(|answered| &answered.identified)
    }

    /// The store has answered that the number is no customer's.
    pub(crate) fn is_declined(&self, books: &Books) -> bool {
        matches!(self.customer_known(books), Some(Identified::Declined(_)))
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

/// The sequence of the open receipt, or of the next one.
fn sequence(books: &Books) -> u64 {
    books.receipt().map_or(books.desk().next_sequence, |receipt| receipt.opening().sequence)
}

/// Asks the store about a number. Operations that it may not have seen go first, so that the balances include them.
pub(super) async fn look_up(
    above: Option<&ActorRef<AskAbove>>,
    unreported: Vec<Settled>,
    question: &IdentifyCustomer,
    within: Duration,
) -> Option<Identified> {
    let both = async {
        if !unreported.is_empty() {
            // With `more`, the store does not take this for the till's complete report.
            let report = TillOperations { settled: unreported, open: Vec::new(), more: true, mark: 0 };
            ask::<OperationsTaken>(above, TILL_OPERATIONS, &report, within).await;
        }
        ask(above, IDENTIFY, question, within).await
    };
    tokio::time::timeout(within, Box::pin(both)).await.ok().flatten()
}

/// The digits of a card or phone number, without punctuation.
pub(crate) fn customer_digits(number: &str) -> Result<String, Refusal> {
    phone::digits(number).filter(|digits| CUSTOMER_DIGITS.contains(&digits.len())).ok_or(Refusal::NotACustomer)
}

/// What a points wallet has recently earned, if anything.
fn given(state: &WalletState) -> Option<PointsGiven> {
    let is_given = state.wallet == Wallet::Points && state.earned.is_some();
    is_given.then(|| PointsGiven { asset: state.asset, earned: state.earned, campaigns: state.given.clone() })
}
