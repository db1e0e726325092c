//! Requests to a payment terminal. So that money moves only once, the terminal's state is stored before each request,
//! and after a lost answer or a crash the till asks it for the outcome.

use devices::terminal::{Approval, Outcome, PaymentTerminal, TerminalError, TerminalOperation, TerminalRequest};
use domain::money::Money;
use domain::reason::{Reason, ReasonKind};
use domain::receipt::{Asked, AskedFor, Input, Proof, Receipt, Tender};
use domain::refusal::Refusal;
use domain::tender::{TenderKind, Terminal};
use messages::v1::till::{TillError, TillReply};

use super::Devices;
use crate::accounts::settled_without;
use crate::books::{Books, refused};
use crate::settings::SagaStep;
use crate::store::Changes;
use crate::unsettled::terminal_is_free;

/// How many times a silent terminal is asked for the outcome before a person must step in.
const TRIES_MAX: u32 = 3;

/// The outcome of a request.
pub(crate) enum Said {
    Yes(Proof),
    /// It is certain that no money moved.
    No(Reason),
    NotKnown(Reason),
}

impl Devices {
    fn terminal(&mut self, kind: TenderKind) -> Option<&mut Box<dyn PaymentTerminal>> {
        match kind.traits().terminal? {
            Terminal::Card => self.card_terminal.as_mut(),
            Terminal::Qr => self.qr_terminal.as_mut(),
        }
    }

    pub(crate) fn has_terminal(&mut self, kind: TenderKind) -> bool {
        self.terminal(kind).is_some()
    }

    /// Stores the terminal's state and the request that is about to be sent.
    pub(crate) async fn begin_asking(
        &mut self,
        books: &mut Books,
        kind: TenderKind,
        amount: Money,
        for_what: AskedFor,
    ) -> Result<(), TillError> {
        terminal_is_free(books, kind)?;
        let Some(terminal) = self.terminal(kind) else { return Err(refused(Refusal::NoTerminal)) };
        let mark = terminal.mark().await.map_err(|error| refused(Refusal::Terminal(error.into())))?;
        books.record(&Input::AskTerminal(Asked { kind, amount, for_what, mark })).await?;
        self.terminal_since = Some(books.now());
        Ok(())
    }

    pub(crate) async fn perform_asked(&mut self, books: &Books) -> Said {
        let Some(asked) = asked(books) else { return Said::No(Refusal::NothingWaits.to_string().into()) };
        let cancel = self.cancel.clone();
        let Some(terminal) = self.terminal(asked.kind) else { return Said::No(Refusal::NoTerminal.to_string().into()) };
        match terminal.perform(&request(&asked), &cancel).await {
            Ok(approval) => Said::Yes(proof(approval)),
            Err(TerminalError::NoAnswer) => self.inquire_terminal(&asked).await,
            Err(error) => Said::No(error.into()),
        }
    }

    pub(crate) async fn inquire_terminal(&mut self, asked: &Asked) -> Said {
        let mut last = TerminalError::NoAnswer;
        for _ in 0..TRIES_MAX {
            let Some(terminal) = self.terminal(asked.kind) else {
                return Said::NotKnown(Refusal::NoTerminal.to_string().into());
            };
            match terminal.outcome(&asked.mark, &request(asked)).await {
                Ok(Outcome::Approved(approval)) => return Said::Yes(proof(approval)),
                Ok(Outcome::Nothing) => {
                    return Said::No(Reason::new(ReasonKind::NoAnswer, "it did not answer, and no money moved"));
                }
                Err(error) => last = error,
            }
        }
        Said::NotKnown(last.into())
    }

    /// Stores the terminal's approval as a tender or a reversal. Returns what the request was for.
    pub(crate) async fn store_yes(&mut self, books: &mut Books, proof: Proof) -> Result<AskedFor, TillError> {
        books.step(SagaStep::TerminalAnswered);
        let Some(asked) = asked(books) else { return Err(refused(Refusal::NothingWaits)) };
        let settled = match asked.for_what {
            AskedFor::Reversal { line: Some(line), .. } => Box::pin(settled_without(books, line)).await,
            _ => Ok(None),
        };
        let settled = settled.map_err(|error| self.wait_for_terminal(books, error.to_string().into()))?;
        let records = books.decide(&match &asked.for_what {
            AskedFor::Reversal { line: Some(line), .. } => Input::TakeOut { line: *line, reversed: Some(proof) },
            AskedFor::Reversal { line: None, .. } => Input::Reversed { proof },
            AskedFor::Payment | AskedFor::Refund { .. } => {
                let tender = Tender { proof: Some(proof), ..Tender::new(asked.kind, asked.amount) };
                Input::Tender { tender, rounding: None }
            }
        })?;
        if let Err(error) = books.commit(Changes::of(settled.into_iter().chain(records).collect())).await {
            // The bank has moved the money; the till asks for the outcome again when it resumes.
            return Err(self.wait_for_terminal(books, error.to_string().into()));
        }
        (self.trouble, self.terminal_since) = (None, None);
        Ok(asked.for_what)
    }

    /// Stores that no money moved, and returns the reason as a refusal.
    pub(crate) async fn store_no(&mut self, books: &mut Books, reason: Reason) -> Result<TillReply, TillError> {
        books.record(&Input::TerminalRefused { reason: reason.to_string() }).await?;
        self.terminal_since = None;
        if !books.owes() {
            // Otherwise the receipt still waits for its fiscal device.
            self.trouble = None;
        }
        Err(refused(Refusal::Terminal(reason)))
    }

    pub(crate) fn wait_for_terminal(&mut self, books: &Books, reason: Reason) -> TillError {
        tracing::warn!(till = %books.settings.till, %reason, "waiting for the payment terminal");
        self.trouble_is(books, &reason);
        TillError::WaitingForTerminal { reason }
    }
}

/// The pending terminal request.
pub(crate) fn asked(books: &Books) -> Option<Asked> {
    books.receipt().and_then(Receipt::asked).cloned()
}

fn request(asked: &Asked) -> TerminalRequest {
    let (operation, of) = match &asked.for_what {
        AskedFor::Payment => (TerminalOperation::Sale, None),
        AskedFor::Refund { of } => (TerminalOperation::Refund, of.clone()),
        AskedFor::Reversal { of, whole: true, .. } => (TerminalOperation::Reverse, Some(of.clone())),
        AskedFor::Reversal { of, .. } => (TerminalOperation::Refund, Some(of.clone())),
    };
    TerminalRequest { operation, amount: asked.amount, of }
}

fn proof(approval: Approval) -> Proof {
    let Approval { reference, authorisation, card, slip: _ } = approval;
    Proof { reference, authorisation, card }
}
