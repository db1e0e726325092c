//! Requests to a payment terminal. So that money moves only once, the terminal's state is stored before each request,
//! and after a lost answer or a crash the till asks it for the outcome.

use devices::terminal::{
    BankApproval, PaymentTerminal, TerminalError, TerminalOperation, TerminalOutcome, TerminalRequest,
};
use domain::money::Money;
use domain::reason::{Reason, ReasonKind};
use domain::receipt::{OpenReceipt, PaymentProof, PendingPayment, PendingPaymentKind, ReceiptInput, Tender};
use domain::sale_error::SaleError;
use domain::tender::{TenderKind, Terminal};
use messages::v1::till::{TillError, TillReply};

use super::Devices;
use crate::accounts::settled_without;
use crate::settings::SagaStep;
use crate::store::TillChanges;
use crate::till_state::{TillState, refused};
use crate::unsettled::require_free_terminal;

/// How many times a silent terminal is asked for the outcome before a person must step in.
const TRIES_MAX: u32 = 3;

/// The outcome of a request.
pub(crate) enum TerminalResponse {
    Approved(PaymentProof),
    /// It is certain that no money moved.
    Declined(Reason),
    Unknown(Reason),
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
    pub(crate) async fn begin_request(
        &mut self,
        till_state: &mut TillState,
        kind: TenderKind,
        amount: Money,
        for_what: PendingPaymentKind,
    ) -> Result<(), TillError> {
        require_free_terminal(till_state, kind)?;
        let Some(terminal) = self.terminal(kind) else { return Err(refused(SaleError::NoTerminal)) };
        let mark = terminal.mark().await.map_err(|error| refused(SaleError::Terminal(error.into())))?;
        till_state.record(&ReceiptInput::AskTerminal(PendingPayment { kind, amount, for_what, mark })).await?;
        self.terminal_since = Some(till_state.now());
        Ok(())
    }

    pub(crate) async fn perform_request(&mut self, till_state: &TillState) -> TerminalResponse {
        let Some(pending) = pending_request(till_state) else {
            return TerminalResponse::Declined(SaleError::NothingWaits.to_string().into());
        };
        let cancel = self.cancel.clone();
        let Some(terminal) = self.terminal(pending.kind) else {
            return TerminalResponse::Declined(SaleError::NoTerminal.to_string().into());
        };
        match terminal.perform(&request(&pending), &cancel).await {
            Ok(approval) => TerminalResponse::Approved(proof(approval)),
            Err(TerminalError::NoAnswer) => self.inquire_terminal(&pending).await,
            Err(error) => TerminalResponse::Declined(error.into()),
        }
    }

    pub(crate) async fn inquire_terminal(&mut self, pending: &PendingPayment) -> TerminalResponse {
        let mut last_error = TerminalError::NoAnswer;
        for _ in 0..TRIES_MAX {
            let Some(terminal) = self.terminal(pending.kind) else {
                return TerminalResponse::Unknown(SaleError::NoTerminal.to_string().into());
            };
            match terminal.outcome(&pending.mark, &request(pending)).await {
                Ok(TerminalOutcome::Approved(approval)) => return TerminalResponse::Approved(proof(approval)),
                Ok(TerminalOutcome::Nothing) => {
                    return TerminalResponse::Declined(Reason::new(
                        ReasonKind::NoAnswer,
                        "it did not answer, and no money moved",
                    ));
                }
                Err(error) => last_error = error,
            }
        }
        TerminalResponse::Unknown(last_error.into())
    }

    /// Stores the terminal's approval as a tender or a reversal. Returns what the request was for.
    pub(crate) async fn store_approval(
        &mut self,
        till_state: &mut TillState,
        proof: PaymentProof,
    ) -> Result<PendingPaymentKind, TillError> {
        till_state.step(SagaStep::TerminalAnswered);
        let Some(pending) = pending_request(till_state) else { return Err(refused(SaleError::NothingWaits)) };
        let settled = match pending.for_what {
            PendingPaymentKind::Reversal { line: Some(line), .. } => Box::pin(settled_without(till_state, line)).await,
            _ => Ok(None),
        };
        let settled = settled.map_err(|error| self.wait_for_terminal(till_state, error.to_string().into()))?;

        let records = till_state.decide(&approval_input(&pending, proof))?;
        if let Err(error) = till_state.commit(TillChanges::of(settled.into_iter().chain(records).collect())).await {
            // The bank has moved the money; the till asks for the outcome again when it resumes.
            return Err(self.wait_for_terminal(till_state, error.to_string().into()));
        }
        self.trouble = None;
        self.terminal_since = None;
        Ok(pending.for_what)
    }

    /// Stores that no money moved, and returns the reason as a refusal.
    pub(crate) async fn store_decline(
        &mut self,
        till_state: &mut TillState,
        reason: Reason,
    ) -> Result<TillReply, TillError> {
        till_state.record(&ReceiptInput::TerminalRefused { reason: reason.to_string() }).await?;
        self.terminal_since = None;
        if !till_state.has_unfinished_work() {
            // Otherwise the receipt still waits for its fiscal device.
            self.trouble = None;
        }
        Err(refused(SaleError::Terminal(reason)))
    }

    pub(crate) fn wait_for_terminal(&mut self, till_state: &TillState, reason: Reason) -> TillError {
        tracing::warn!(till = %till_state.settings.till, %reason, "waiting for the payment terminal");
        self.set_fault(till_state, &reason);
        TillError::WaitingForTerminal { reason }
    }
}

/// Returns the pending terminal request.
pub(crate) fn pending_request(till_state: &TillState) -> Option<PendingPayment> {
    till_state.receipt().and_then(OpenReceipt::pending_payment).cloned()
}

/// Returns what the approval of a request means for the receipt.
fn approval_input(pending: &PendingPayment, proof: PaymentProof) -> ReceiptInput {
    match &pending.for_what {
        PendingPaymentKind::Reversal { line: Some(line), .. } => {
            ReceiptInput::TakeOut { line: *line, reversed: Some(proof) }
        }
        PendingPaymentKind::Reversal { line: None, .. } => ReceiptInput::Reversed { proof },
        PendingPaymentKind::Payment | PendingPaymentKind::Refund { .. } => {
            let tender = Tender { proof: Some(proof), ..Tender::new(pending.kind, pending.amount) };
            ReceiptInput::Tender { tender, rounding: None }
        }
    }
}

fn request(pending: &PendingPayment) -> TerminalRequest {
    let (operation, of) = match &pending.for_what {
        PendingPaymentKind::Payment => (TerminalOperation::Sale, None),
        PendingPaymentKind::Refund { of } => (TerminalOperation::Refund, of.clone()),
        PendingPaymentKind::Reversal { of, whole: true, .. } => (TerminalOperation::Reverse, Some(of.clone())),
        PendingPaymentKind::Reversal { of, .. } => (TerminalOperation::Refund, Some(of.clone())),
    };
    TerminalRequest { operation, amount: pending.amount, of }
}

fn proof(approval: BankApproval) -> PaymentProof {
    let BankApproval { reference, authorisation, card, slip: _ } = approval;
    PaymentProof { reference, authorisation, card }
}
