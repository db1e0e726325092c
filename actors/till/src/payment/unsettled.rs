//! Parks a sale whose terminal answer was lost, so that the till can sell on, or one whose shift has expired.
//!
//! Invariant TL-12: the customer may have paid, so only this till can recall the sale, and it comes back exactly as it
//! was, with its request and its account holds. Until then that terminal takes no other request: it can only tell what
//! became of its last one.

use domain::receipt::{PendingPaymentKind, ReceiptEvent, ReceiptKind, ReceiptOpening};
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::v1::document::{Document, ParkedRecalled, ReceiptParked};
use messages::v1::receipt::Receipt;
use messages::v1::till::{TillError, TillReply};
use messages::v1::view::TerminalWork;

use crate::counter::terminal::pending_request;
use crate::sale::deferred::UnsettledWork;
use crate::sale::draft::ReceiptDraft;
use crate::sale::parking::{parked_summary, require_parkable};
use crate::storage::records;
use crate::storage::store::{self, ReceiptEnd, ReceiptOutcome, TillChanges};
use crate::till::Till;
use crate::till_state::{TillState, read_error, refused};
use crate::till_status::JournalRecord;

pub(crate) fn require_free_terminal(till_state: &TillState, kind: TenderKind) -> Result<(), TillError> {
    match till_state.status().parked_payment() {
        Some(payment) if payment.tender == kind => Err(refused(SaleError::PaymentParked)),
        _ => Ok(()),
    }
}

/// Returns whether the open receipt can wait for the next shift. Any other must be cancelled first.
pub(crate) fn can_carry_over(till_state: &TillState) -> bool {
    let status = till_state.status();
    let is_plain_sale = till_state.receipt().is_some_and(|receipt| receipt.opening().kind == ReceiptKind::Sale)
        && status.correction.is_none()
        && status.deferred_ages.is_empty();
    let is_idle = !till_state.has_unfinished_work() && pending_request(till_state).is_none();
    is_plain_sale && is_idle && status.unsettled.is_none() && require_parkable(till_state).is_ok()
}

/// Ends the open receipt so that only this till can reopen it. Returns it as it is stored.
pub(crate) async fn set_aside(
    till_state: &mut TillState,
    name: String,
    payment: Option<TerminalWork>,
) -> Result<Receipt, TillError> {
    let Some((receipt, first_entry)) = till_state.receipt().zip(till_state.receipt_from()) else {
        return Err(refused(SaleError::NoReceipt));
    };
    let at = till_state.now();
    let ended = till_state.dated_receipt(receipt, at, None)?;
    let unsettled = UnsettledWork {
        parked: parked_summary(&name, &ended),
        payment,
        first_entry,
        last_entry: till_state.head().sequence,
        buyer: till_state.status().buyer.clone(),
    };

    // The receipt recalls itself, so the store counts its number and offers it to no other till.
    let store = ended.store.clone();
    let till = ended.till;
    let uid = ended.uid;
    let self_recall = ParkedRecalled { store, till, at, parked: uid, by: uid, by_sequence: ended.sequence };
    let mut parked = ReceiptParked { receipt: ended.clone(), name: name.clone() };
    // The recalled sale reports the voids.
    parked.receipt.lines.retain(|line| !line.voided);
    parked.receipt.reductions.clear();

    let changes = TillChanges {
        ended: Some(ReceiptOutcome { receipt: ended.clone(), how: ReceiptEnd::Parked(name.clone()) }),
        records: vec![
            JournalRecord::PaymentParked(Box::new(unsettled)),
            JournalRecord::Receipt(ReceiptEvent::Parked { at, name }),
        ],
        documents: vec![Document::ParkedRecalled(self_recall), Document::ReceiptParked(Box::new(parked))],
        recalled: Some(uid),
        ..TillChanges::default()
    };
    till_state.commit(changes).await?;
    Ok(ended)
}

impl Till {
    pub(crate) async fn park_unsettled(&mut self, name: String) -> Result<TillReply, TillError> {
        let Till { till_state, devices, dialogue, .. } = self;
        let receipt = till_state.receipt().ok_or_else(|| refused(SaleError::NoReceipt))?;
        let request = receipt.pending_payment().filter(|request| request.for_what == PendingPaymentKind::Payment);
        let Some(request) = request else { return Err(refused(SaleError::TerminalAsked)) };
        if till_state.status().unsettled.is_some() {
            return Err(refused(SaleError::PaymentParked));
        }

        let since = till_state.now();
        let payment = TerminalWork { tender: request.kind, amount: request.with_tip(), since, gives_back: false };
        let ended = set_aside(till_state, name, Some(payment)).await?;
        devices.trouble = None;
        devices.terminal_since = None;
        dialogue.added(till_state, None);
        Ok(TillReply { receipt: Some(Box::new(ended)), ..TillReply::default() })
    }

    /// Puts the sale that the last shift has left back on the screen. If that fails, it stays among the parked ones.
    pub(crate) async fn reopen_carried_sale(&mut self) {
        let status = self.till_state.status();
        let carried = status.unsettled.clone().filter(|unsettled| unsettled.payment.is_none() && !status.returns_only);
        if let Some(carried) = carried
            && let Err(error) = self.recall_unsettled(&carried).await
        {
            tracing::warn!(%error, "the sale of the last shift stays parked");
        }
    }

    /// Reopens the sale under a new number, and asks the terminal again about its payment.
    pub(crate) async fn recall_unsettled(&mut self, unsettled: &UnsettledWork) -> Result<TillReply, TillError> {
        let Till { till_state, dialogue, .. } = self;
        let count = unsettled.last_entry - unsettled.first_entry + 1;
        let entries =
            store::entries(&till_state.database.reader, unsettled.first_entry, count).await.map_err(read_error)?;
        let mut events = Vec::new();
        for entry in entries {
            events.extend(records::record(&entry).map_err(read_error)?.event().cloned());
        }
        let [ReceiptEvent::Opened(opening), events @ ..] = &events[..] else {
            return Err(refused(SaleError::NothingParked));
        };

        let opening = ReceiptOpening { recalled: Some(opening.uid), ..till_state.reopening(opening)? };
        let draft = ReceiptDraft::replay(opening, events);
        let has_buyer = !unsettled.buyer.is_empty() || !till_state.status().buyer.is_empty();
        let buyer = has_buyer.then(|| JournalRecord::BuyerNamed(unsettled.buyer.clone()));
        till_state.commit(TillChanges::of(buyer.into_iter().chain(draft.records).collect())).await?;
        let reply = dialogue.added(till_state, draft.receipt.lines().last().map(|line| line.number));
        if unsettled.payment.is_some() { self.recover_terminal_request().await } else { Ok(reply) }
    }
}
