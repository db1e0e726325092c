//! Authorising an amount: store the operation, send the request, store the answer. A lost answer counts as a decline,
//! and any hold it may have left is released.

use domain::money::Money;
use domain::receipt::account::{AccountAsked, AccountMovement, MovementKind, operation_of};
use domain::receipt::{ReceiptInput, Tender};
use domain::sale_error::{ErrorDetails, SaleError};
use domain::tender::{TenderKind, Wallet};
use domain::word::word_of;
use link::requests::AuthoriseRpc;
use messages::v1::accounts::{AccountApproval, Authorisation, Authorise, DeclineCode, Declined};
use messages::v1::settings::Loyalty;
use messages::v1::till::{AccountDebit, TillError, TillPrompt, TillReply};
use uuid::Uuid;

use super::{COUNTER_DEADLINE, MONEY_ASSET, TillAccounts};
use crate::settings::SagaStep;
use crate::store::TillChanges;
use crate::till_state::{TillState, refused};
use crate::upstream;

/// With this many releases pending, no new operation is started: holds must not pile up while the store is offline for
/// days.
pub(crate) const RELEASES_MAX: usize = 500;

/// How many characters of a card number are shown.
const LAST_SIGNS: usize = 4;

/// An approval, and what is left to spend at this store.
pub(super) struct ApprovedDebit {
    pub(super) movement: AccountMovement,
    pub(super) here: Money,
}

impl ApprovedDebit {
    pub(super) fn account_debit(&self) -> AccountDebit {
        AccountDebit { amount: self.movement.amount, online: self.movement.online, here: self.here }
    }
}

impl TillAccounts {
    /// Requests the authorisation; `pin` is the PIN entered for the card. The receipt waits for the answer, and no
    /// answer counts as a decline.
    pub(super) async fn authorise(
        &mut self,
        till_state: &mut TillState,
        asked: AccountAsked,
        pin: Option<&str>,
    ) -> Result<ApprovedDebit, TillError> {
        if till_state.status().releases.len() >= RELEASES_MAX {
            return Err(refused(SaleError::TooManyReleases));
        }
        let records = till_state.decide(&ReceiptInput::AskAccount(asked.clone()))?;
        if till_state.upstream.is_none() && !till_state.settings.training {
            return Err(refused(SaleError::AccountsUnreachable));
        }
        till_state.commit(TillChanges::of(records)).await?;
        match ask_for(till_state, &asked, pin).await {
            Some(Authorisation::Approved(approval)) if fits(&approval, &asked) => {
                till_state.step(SagaStep::AccountAnswered);
                self.witness.saw(approval.mark);
                Ok(yes(asked, approval))
            }
            Some(Authorisation::Declined(no)) => {
                self.refuse(till_state, &asked, word_of(&no.code).to_owned(), false).await?;
                match no.code {
                    DeclineCode::WrongPin if pin.is_none() => {
                        return Err(TillError::Asks(TillPrompt::Pin { name: last_signs(&asked.number) }));
                    }
                    // A store that is recovering its books waits for this till's operations.
                    DeclineCode::NotReady => self.restart_report(),
                    _ => {}
                }
                Err(declined(&no))
            }
            Some(Authorisation::Approved(_)) | None => {
                self.refuse(till_state, &asked, "no_answer".to_owned(), true).await?;
                Err(refused(SaleError::AccountsUnreachable))
            }
        }
    }

    pub(super) async fn refuse(
        &mut self,
        till_state: &mut TillState,
        asked: &AccountAsked,
        code: String,
        may_hold: bool,
    ) -> Result<(), TillError> {
        let refused = ReceiptInput::AccountRefused { operation: asked.operation, code, may_hold };
        till_state.record(&refused).await?;
        self.release_held(till_state);
        Ok(())
    }

    /// Releases an authorisation that was interrupted by a restart or whose answer could not be stored.
    pub(crate) async fn release_interrupted(&mut self, till_state: &mut TillState) -> Result<(), TillError> {
        match till_state.receipt().and_then(|receipt| receipt.account_request().cloned()) {
            Some(asked) => self.refuse(till_state, &asked, "interrupted".to_owned(), true).await,
            None => Ok(()),
        }
    }

    /// Pays for a sale from a gift card or a customer account. `permitted` is committed with the payment.
    pub(crate) async fn pay(
        &mut self,
        till_state: &mut TillState,
        wallet: Wallet,
        tender: Tender,
        pin: Option<&str>,
        permitted: TillChanges,
    ) -> Result<AccountDebit, TillError> {
        let number = payer(till_state, wallet, tender.number)?;
        let asset = self.wallet_known(till_state, wallet, None).map_or(MONEY_ASSET, |state| state.asset);
        let asked = ask(wallet, asset, number.clone(), tender.amount, false);
        let yes = self.authorise(till_state, asked, pin).await?;
        let taken = yes.account_debit();
        let account = Some(Box::new(yes.movement));
        let tender = Tender { number: Some(number), account, ..Tender::new(tender.kind, tender.amount) };
        let records = till_state.decide(&ReceiptInput::Tender { tender, rounding: None })?;
        till_state.commit(permitted.and(TillChanges::of(records))).await?;
        Ok(taken)
    }

    /// The wallet that this payment draws on, if any. Credit without an account is only a promise to pay.
    pub(crate) fn takes_from(
        &self,
        till_state: &TillState,
        kind: TenderKind,
        number: Option<&String>,
    ) -> Option<Wallet> {
        match kind.wallet()? {
            Wallet::Credit if number.is_none() && self.wallet_known(till_state, Wallet::Credit, None).is_none() => None,
            wallet => Some(wallet),
        }
    }

    /// Undoes the last debit from an account.
    pub(crate) async fn give_back(&mut self, till_state: &mut TillState) -> Result<TillReply, TillError> {
        till_state.may_sell()?;
        till_state.record(&ReceiptInput::GiveBack).await?;
        self.release_held(till_state);
        Ok(till_state.due_reply())
    }
}

/// A new operation, not yet sent.
pub(super) fn ask(wallet: Wallet, asset: u32, number: String, amount: Money, up_to: bool) -> AccountAsked {
    AccountAsked { operation: operation_of(Uuid::now_v7()), wallet, asset, number, amount, up_to }
}

/// `None` if there was no answer, or it cannot be decoded.
async fn ask_for(till_state: &TillState, asked: &AccountAsked, pin: Option<&str>) -> Option<Authorisation> {
    if till_state.settings.training {
        return Some(Authorisation::Approved(played(asked)));
    }
    let question = Authorise {
        operation: asked.operation,
        receipt: till_state.receipt()?.opening().uid,
        number: asked.number.clone(),
        pin: pin.map(str::to_owned),
        wallet: asked.wallet,
        asset: asked.asset,
        amount: asked.amount,
        up_to: asked.up_to,
        operator: till_state.signed_on().ok()?.number.clone(),
        business_day: till_state.shift().ok()?.business_day,
        timeout_s: 0,
        once: asked.wallet == Wallet::Gift && till_state.section::<Loyalty>().gift.remainder_to_breakage,
    };
    upstream::ask::<AuthoriseRpc>(till_state.upstream.as_ref(), &question, COUNTER_DEADLINE).await
}

/// The number of the account that pays.
fn payer(till_state: &TillState, wallet: Wallet, number: Option<String>) -> Result<String, TillError> {
    let customer = || till_state.receipt().and_then(|receipt| receipt.customer().map(str::to_owned));
    let number = number.map(|number| number.trim().to_owned()).filter(|number| !number.is_empty());
    match wallet {
        Wallet::Gift => number.ok_or_else(|| refused(SaleError::NoGiftCard)),
        _ => number.or_else(customer).ok_or_else(|| refused(SaleError::NoCustomer)),
    }
}

fn fits(approval: &AccountApproval, asked: &AccountAsked) -> bool {
    let amount = approval.amount == asked.amount || (asked.up_to && approval.amount < asked.amount);
    approval.operation == asked.operation && amount && approval.amount.is_positive()
}

fn yes(asked: AccountAsked, approval: AccountApproval) -> ApprovedDebit {
    let movement = AccountMovement {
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
    ApprovedDebit { movement, here: approval.here }
}

/// In training, every request is approved in full.
fn played(asked: &AccountAsked) -> AccountApproval {
    AccountApproval {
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
    let facts = Box::new(ErrorDetails { amount: no.available, ..ErrorDetails::default() });
    TillError::Refused { code: word_of(&no.code).to_owned(), text, facts }
}
