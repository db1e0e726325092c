//! A receipt that must follow the open one: the return of an exchange, or the new sale of a correction.
//!
//! Invariant TL-11: it waits in the till's status without a number. Cancelling the open receipt drops it. The commit
//! that closes the open receipt makes it due, and from then on the till does nothing else until it is opened, even
//! after a crash.

use domain::money::Money;
use domain::receipt::{OpenReceipt, ReceiptInput, ReceiptKind, Tender};
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::codec::{BODY_BYTES_MAX, to_body};
use messages::v1::till::{TillCommand, TillError, TillReply};

use crate::dialogue::PromptAnswers;
use crate::payment::paying::due_by;
use crate::sale::deferred::LinkedReceipt;
use crate::sale::draft::ReceiptDraft;
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, refused};
use crate::till_status::JournalRecord;

impl LinkedReceipt {
    pub(crate) fn of(draft: &ReceiptDraft, tender: TenderKind) -> LinkedReceipt {
        let events = draft.records.iter().filter_map(JournalRecord::event).skip(1).cloned().collect();
        let opening = draft.receipt.opening().clone();
        LinkedReceipt { opening, events, tender, way: None, offset: None, was_sale_exempt: false }
    }

    /// Makes the record that makes it follow the open receipt.
    pub(crate) fn record(self) -> Result<JournalRecord, TillError> {
        // The till's status is read back as one body.
        if to_body(&self).len() > BODY_BYTES_MAX / 2 {
            return Err(refused(SaleError::TooManyLines));
        }
        Ok(JournalRecord::Linked(Box::new(self)))
    }

    pub(crate) fn draft(&self) -> ReceiptDraft {
        ReceiptDraft::replay(self.opening.clone(), &self.events)
    }
}

impl TillState {
    /// Makes the record by which this return waits for the open sale, in place of any that did.
    pub(crate) fn waiting_return(&self, draft: &ReceiptDraft, rest: TenderKind) -> Result<JournalRecord, TillError> {
        let was_sale_exempt = match &self.status().linked {
            Some(linked) => linked.was_sale_exempt,
            None => self.receipt().is_some_and(|sale| sale.exemption().is_some()),
        };
        LinkedReceipt { was_sale_exempt, ..LinkedReceipt::of(draft, rest) }.record()
    }

    pub(crate) fn linked_due(&self) -> Option<&LinkedReceipt> {
        self.status().linked.as_deref().filter(|linked| linked.offset.is_some())
    }

    /// Opens the linked receipt if it is due, and returns the command that finishes it.
    pub(crate) async fn open_linked(&mut self) -> Result<Option<TillCommand>, TillError> {
        let Some(linked) = self.linked_due() else { return Ok(None) };
        let mut draft = ReceiptDraft::replay(self.reopening(&linked.opening)?, &linked.events);
        // A return that refunds nothing still belongs to its exchange.
        let is_worthless = linked.opening.kind == ReceiptKind::Return && draft.receipt.total().is_zero();
        let takes_offset = |offset: &Money| offset.is_positive() || (is_worthless && !draft.receipt.is_unfinished());
        if let Some(offset) = linked.offset.filter(takes_offset) {
            let tender = Tender::new(TenderKind::Exchange, offset);
            draft.decide(&ReceiptInput::Tender { tender, rounding: None }).map_err(refused)?;
        }
        let command = finishing_command(self, &draft.receipt, linked);
        self.commit(TillChanges::of(draft.records)).await?;
        Ok(Some(command))
    }
}

fn finishing_command(till_state: &TillState, receipt: &OpenReceipt, linked: &LinkedReceipt) -> TillCommand {
    let tender = linked.tender;
    match receipt.opening().of {
        _ if receipt.is_unfinished() => TillCommand::Resume,
        Some(of) => TillCommand::Return { of: Some(of), lines: Vec::new(), tender },
        None => TillCommand::Pay { tender, amount: due_by(till_state, receipt, tender), number: linked.way.clone() },
    }
}

impl Till {
    /// Goes on with the linked receipt if the command that gave `result` made it due. The reply to a pair has the sale
    /// as its `receipt` and the return as `returned`, whichever closed last.
    pub(crate) async fn follow_up(&mut self, result: Result<TillReply, TillError>) -> Result<TillReply, TillError> {
        let opened = self.till_state.open_linked().await;
        let command = opened.map_err(|error| self.devices.wait(&self.till_state, error.to_string().into()))?;
        let Some(command) = command else { return result.map(|reply| self.dialogue.with_sale(reply)) };

        self.devices.trouble = None;
        if let Some(number) = self.till_state.receipt().and_then(OpenReceipt::customer) {
            self.accounts.fetch_balances(&self.till_state, number.to_owned()).await;
        }
        let mut second = Box::pin(self.run(command, PromptAnswers::default())).await?;
        let first = result?;
        let closed_a_return = second.receipt.as_ref().is_some_and(|closed| closed.kind == ReceiptKind::Return);
        if closed_a_return && let Some(sale) = &first.receipt {
            // No tender has joined the two, because the sale cost nothing or points took the whole refund.
            self.dialogue.closed = Some(sale.clone());
            self.dialogue.returned.clone_from(&second.receipt);
            second = self.dialogue.with_sale(second);
        }
        let notes = [first.notes, second.notes].concat();
        Ok(TillReply { returned: second.returned.or(first.receipt), notes, ..second })
    }
}
