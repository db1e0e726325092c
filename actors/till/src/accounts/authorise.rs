//! Authorising an amount: store the operation, send the request, store the answer. A lost answer counts as a decline,
//! and any hold it may have left is released.

use domain::money::Money;
use domain::receipt::account::{AccountAsked, Movement, MovementKind, operation_of};
use domain::receipt::{Input, Tender};
use domain::refusal::{Facts, Refusal};
use domain::tender::{TenderKind, Wallet};
use domain::word::word_of;
use link::requests::AUTHORISE;
use messages::v1::accounts::{Approval, Authorisation, Authorise, DeclineCode, Declined};
use messages::v1::settings::Loyalty;
use messages::v1::till::{Ask, Taken, TillError, TillReply};
use uuid::Uuid;

use super::{Accounts, COUNTER_DEADLINE, MONEY_ASSET};
use crate::above;
use crate::books::{Books, refused};
use crate::settings::SagaStep;
use crate::store::Changes;

/// With this many releases pending, no new operation is started: holds must not pile up while the store is offline for
/// days.
pub(crate) const RELEASES_MAX: usize = 500;

/// How many characters of a card number are shown.
const LAST_SIGNS: usize = 4;

/// An approval, and what is left to spend at this store.
pub(super) struct Yes {
    pub(super) movement: Movement,
    pub(super) here: Money,
}

impl Yes {
    pub(super) fn taken(&self) -> Taken {
        Taken { amount: self.movement.amount, online: self.movement.online, here: self.here }
    }
}

impl Accounts {
    /// Requests the authorisation; `pin` is the PIN entered for the card. The receipt waits for the answer, and no
    /// answer counts as a decline.
    pub(super) async fn authorise(
        &mut self,
        books: &mut Books,
        asked: AccountAsked,
        pin: Option<&str>,
    ) -> Result<Yes, TillError> {
        if books.desk().releases.len() >= RELEASES_MAX {
            return Err(refused(Refusal::TooManyReleases));
        }
        let records = books.decide(&Input::AskAccount(asked.clone()))?;
        if books.above.is_none() && !books.settings.training {
            return Err(refused(Refusal::AccountsUnreachable));
        }
        books.commit(Changes::of(records)).await?;
        match ask_for(books, &asked, pin).await {
            Some(Authorisation::Approved(approval)) if fits(&approval, &asked) => {
                books.step(SagaStep::AccountAnswered);
                self.witness.saw(approval.mark);
                Ok(yes(asked, approval))
            }
            Some(Authorisation::Declined(no)) => {
                self.refuse(books, &asked, word_of(&no.code).to_owned(), false).await?;
                match no.code {
                    DeclineCode::WrongPin if pin.is_none() => {
                        return Err(TillError::Asks(Ask::Pin { name: last_signs(&asked.number) }));
                    }
                    // A store that is recovering its books waits for this till's operations.
                    DeclineCode::NotReady => self.tell_again(),
                    _ => {}
                }
                Err(declined(&no))
            }
            Some(Authorisation::Approved(_)) | None => {
                self.refuse(books, &asked, "no_answer".to_owned(), true).await?;
                Err(refused(Refusal::AccountsUnreachable))
            }
        }
    }

    pub(super) async fn refuse(
        &mut self,
        books: &mut Books,
        asked: &AccountAsked,
        code: String,
        may_hold: bool,
    ) -> Result<(), TillError> {
        let refused = Input::AccountRefused { operation: asked.operation, code, may_hold };
        books.record(&refused).await?;
        self.release_held(books);
        Ok(())
    }

    /// Releases an authorisation that was interrupted by a restart or whose answer could not be stored.
    pub(crate) async fn settle_asked(&mut self, books: &mut Books) -> Result<(), TillError> {
        match books.receipt().and_then(|receipt| receipt.account_asked().cloned()) {
            Some(asked) => self.refuse(books, &asked, "interrupted".to_owned(), true).await,
            None => Ok(()),
        }
    }

    /// Pays for a sale from a gift card or a customer account. `permitted` is committed with the payment.
    pub(crate) async fn pay(
        &mut self,
        books: &mut Books,
        wallet: Wallet,
        tender: Tender,
        pin: Option<&str>,
        permitted: Changes,
    ) -> Result<Taken, TillError> {
        let number = payer(books, wallet, tender.number)?;
        let asset = self.wallet_known(books, wallet, None).map_or(MONEY_ASSET, |state| state.asset);
        let asked = ask(wallet, asset, number.clone(), tender.amount, false);
        let yes = self.authorise(books, asked, pin).await?;
        let taken = yes.taken();
        let account = Some(Box::new(yes.movement));
        let tender = Tender { number: Some(number), account, ..Tender::new(tender.kind, tender.amount) };
        let records = books.decide(&Input::Tender { tender, rounding: None })?;
        books.commit(permitted.and(Changes::of(records))).await?;
        Ok(taken)
    }

    /// The wallet that this payment draws on, if any. Credit without an account is only a promise to pay.
    pub(crate) fn takes_from(&self, books: &Books, kind: TenderKind, number: Option<&String>) -> Option<Wallet> {
        match kind.wallet()? {
            Wallet::Credit if number.is_none() && self.wallet_known(books, Wallet::Credit, None).is_none() => None,
            wallet => Some(wallet),
        }
    }

    /// Undoes the last debit from an account.
    pub(crate) async fn give_back(&mut self, books: &mut Books) -> Result<TillReply, TillError> {
        books.may_sell()?;
        books.record(&Input::GiveBack).await?;
        self.release_held(books);
        Ok(books.due_reply())
    }
}

/// A new operation, not yet sent.
pub(super) fn ask(wallet: Wallet, asset: u32, number: String, amount: Money, up_to: bool) -> AccountAsked {
    AccountAsked { operation: operation_of(Uuid::now_v7()), wallet, asset, number, amount, up_to }
}

/// `None` if there was no answer, or it cannot be decoded.
async fn ask_for(books: &Books, asked: &AccountAsked, pin: Option<&str>) -> Option<Authorisation> {
    if books.settings.training {
        return Some(Authorisation::Approved(played(asked)));
    }
    let question = Authorise {
        operation: asked.operation,
        receipt: books.receipt()?.opening().uid,
        number: asked.number.clone(),
        pin: pin.map(str::to_owned),
        wallet: asked.wallet,
        asset: asked.asset,
        amount: asked.amount,
        up_to: asked.up_to,
        operator: books.signed_on().ok()?.number.clone(),
        business_day: books.shift().ok()?.business_day,
        timeout_s: 0,
        once: asked.wallet == Wallet::Gift && books.section::<Loyalty>().gift.remainder_to_breakage,
    };
    above::ask(books.above.as_ref(), AUTHORISE, &question, COUNTER_DEADLINE).await
}

/// The number of the account that pays.
fn payer(books: &Books, wallet: Wallet, number: Option<String>) -> Result<String, TillError> {
    let customer = || books.receipt().and_then(|receipt| receipt.customer().map(str::to_owned));
    let number = number.map(|number| number.trim().to_owned()).filter(|number| !number.is_empty());
    match wallet {
        Wallet::Gift => number.ok_or_else(|| refused(Refusal::NoGiftCard)),
        _ => number.or_else(customer).ok_or_else(|| refused(Refusal::NoCustomer)),
    }
}

fn fits(approval: &Approval, asked: &AccountAsked) -> bool {
    let amount = approval.amount == asked.amount || (asked.up_to && approval.amount < asked.amount);
    approval.operation == asked.operation && amount && approval.amount.is_positive()
}

fn yes(asked: AccountAsked, approval: Approval) -> Yes {
    let movement = Movement {
        operation: asked.operation,
        kind: MovementKind::Spend,
        owner: approval.owner,
        number: asked.number,
        wallet: asked.wallet,
        asset: asked.asset,
        amount: approval.amount,
        lots: approval.lots.clone(),
        of: None,
        online: approval.online,
        left: approval.left,
    };
    Yes { movement, here: approval.here }
}

/// In training, every request is approved in full.
fn played(asked: &AccountAsked) -> Approval {
    Approval {
        operation: asked.operation,
        owner: 0,
        amount: asked.amount,
        lots: Vec::new(),
        online: true,
        here: Money::ZERO,
        left: None,
        mark: 0,
    }
}

/// Enough of a card's number to know which of two cards is meant.
fn last_signs(number: &str) -> String {
    let skipped = number.chars().count().saturating_sub(LAST_SIGNS);
    number.chars().skip(skipped).collect()
}

/// The processing centre's decline as an error, with the available amount.
pub(super) fn declined(no: &Declined) -> TillError {
    let mut text = no.code.to_string();
    if let Some(available) = no.available {
        text.push_str(&format!(": {available} can be taken"));
    }
    if !no.online {
        text.push_str(" (the head office was not asked)");
    }
    let facts = Box::new(Facts { amount: no.available, ..Facts::default() });
    TillError::Refused { code: word_of(&no.code).to_owned(), text, facts }
}
