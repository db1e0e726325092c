//! Payment terminals: what a till asks of one, and the list of supported protocols.
//!
//! Money moves inside [`PaymentTerminal::perform`], and its answer can get lost. So the caller takes a
//! [`PaymentTerminal::mark`] and stores it before it asks; after [`TerminalError::NoAnswer`] it hands the mark to
//! [`PaymentTerminal::outcome`], which says whether the terminal did it. Any other error means that no money moved.
//!
//! To add a protocol: write one file here and add one line to [`all`].

use std::sync::Arc;

use domain::money::Money;
use domain::reason::{Reason, ReasonKind};
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use crate::port::Connector;

pub mod zvt;

/// The number of the rouble in ISO 4217.
pub const ROUBLE: u16 = 643;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TerminalOperation {
    Sale,
    /// A refund for returned goods.
    Refund,
    /// A payment is undone before the day is closed.
    Reverse,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TerminalRequest {
    pub operation: TerminalOperation,
    pub amount: Money,
    /// For a refund or reversal: the `reference` of the original payment.
    pub of: Option<String>,
}

/// An operation that the bank approved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankApproval {
    /// Identifies the payment for a later refund or reversal: the RRN, or the terminal's receipt number.
    pub reference: String,
    pub authorisation: String,
    /// The masked card number; empty if there is none.
    pub card: String,
    /// The lines of the slip to print.
    pub slip: Vec<String>,
}

/// What became of a request whose answer was lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TerminalOutcome {
    Approved(BankApproval),
    /// Definitely not performed, so it is safe to retry.
    Nothing,
}

/// An opaque marker of the terminal's state before a request, which the caller stores.
pub type TerminalBaseline = String;

/// Totals of the terminal's open day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TerminalTotals {
    pub sales: Money,
    pub refunds: Money,
    pub count: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TerminalError {
    /// The request was sent and its outcome is unknown: call [`PaymentTerminal::outcome`] before anything else.
    #[error("the payment terminal did not answer: it must be asked what it did")]
    NoAnswer,
    #[error("the payment terminal is not reachable ({reason}): check its power and cable")]
    Offline { reason: String },
    /// Declined by the bank or the customer.
    #[error("the payment was declined: {text}")]
    Declined { code: u8, text: String },
    #[error("the payment was cancelled")]
    Cancelled,
    #[error("the payment terminal cannot do this: {what}")]
    Protocol { what: String },
}

/// The cashier sees this reason.
impl From<TerminalError> for Reason {
    fn from(error: TerminalError) -> Reason {
        let kind = match error {
            TerminalError::NoAnswer => ReasonKind::NoAnswer,
            TerminalError::Offline { .. } => ReasonKind::Offline,
            TerminalError::Declined { .. } => ReasonKind::Declined,
            TerminalError::Cancelled => ReasonKind::Cancelled,
            TerminalError::Protocol { .. } => ReasonKind::Other,
        };
        let reason = Reason::new(kind, error.to_string());
        if let TerminalError::Declined { text, .. } = error { reason.with_detail(text) } else { reason }
    }
}

/// A payment terminal. One call at a time; a call may reopen a lost port by itself.
pub trait PaymentTerminal: Send {
    fn mark(&mut self) -> BoxFuture<'_, Result<TerminalBaseline, TerminalError>>;

    /// Run a payment, refund or reversal. `cancel` asks the terminal to abort, but only its answer decides the outcome.
    fn perform<'a>(
        &'a mut self,
        request: &'a TerminalRequest,
        cancel: &'a CancelSignal,
    ) -> BoxFuture<'a, Result<BankApproval, TerminalError>>;

    /// What became of `request`, asked after `mark` was taken.
    fn outcome<'a>(
        &'a mut self,
        mark: &'a str,
        request: &'a TerminalRequest,
    ) -> BoxFuture<'a, Result<TerminalOutcome, TerminalError>>;

    fn totals(&mut self) -> BoxFuture<'_, Result<TerminalTotals, TerminalError>>;

    /// Settle the terminal's day with the bank, and return its totals.
    fn settle(&mut self) -> BoxFuture<'_, Result<TerminalTotals, TerminalError>>;
}

/// Lets another task signal that the cashier wants to cancel. It wakes current waiters only and is not remembered.
#[derive(Clone, Debug, Default)]
pub struct CancelSignal {
    notify: Arc<Notify>,
}

impl CancelSignal {
    pub fn ask(&self) {
        self.notify.notify_waiters();
    }

    pub async fn requested(&self) {
        self.notify.notified().await;
    }
}

/// A protocol that the till can be set to.
pub struct TerminalProtocol {
    /// Its name in the settings.
    pub name: &'static str,
    /// The second argument is the terminal's currency, as an ISO 4217 number.
    pub driver: fn(Connector, u16) -> Box<dyn PaymentTerminal>,
}

/// Every supported terminal protocol.
pub fn all() -> &'static [TerminalProtocol] {
    &[TerminalProtocol {
        name: "zvt",
        driver: |connector, currency| Box::new(zvt::Zvt::new(connector).in_currency(currency)),
    }]
}
