//! Parks a sale whose terminal answer was lost, so that the till can sell on.
//!
//! Invariant TL-12: the customer may have paid, so only this till can recall the sale, and it comes back exactly as it
//! was, with its request and its account holds. Until then that terminal takes no other request: it can only tell what
//! became of its last one.

use domain::receipt::{AskedFor, Event, Opening};
use domain::refusal::Refusal;
use domain::tender::TenderKind;
use messages::v1::document::{Document, ParkedRecalled, ReceiptParked};
use messages::v1::requests::ParkedReceipt;
use messages::v1::till::{TillError, TillReply};
use messages::v1::view::TerminalWork;
use serde::{Deserialize, Serialize};

use crate::books::{Books, not_read, refused};
use crate::desk::Record;
use crate::draft::Draft;
use crate::parking::listed;
use crate::store::{self, Changes, Ended, How};
use crate::till::Till;
use crate::{records, wire};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unsettled {
    pub(crate) parked: ParkedReceipt,
    pub(crate) payment: TerminalWork,
    /// The journal entries that hold the receipt, both inclusive.
    pub(crate) first_entry: u64,
    last_entry: u64,
}

pub(crate) fn terminal_is_free(books: &Books, kind: TenderKind) -> Result<(), TillError> {
    match &books.desk().unsettled {
        Some(unsettled) if unsettled.payment.tender == kind => Err(refused(Refusal::PaymentParked)),
        _ => Ok(()),
    }
}

impl Till {
    pub(crate) async fn park_unsettled(&mut self, name: String) -> Result<TillReply, TillError> {
        let Till { books, devices, dialogue, .. } = self;
        let Some((receipt, first_entry)) = books.receipt().zip(books.receipt_from()) else {
            return Err(refused(Refusal::NoReceipt));
        };
        let asked = receipt.asked().filter(|asked| asked.for_what == AskedFor::Payment);
        let Some(asked) = asked else { return Err(refused(Refusal::TerminalAsked)) };
        if books.desk().unsettled.is_some() {
            return Err(refused(Refusal::PaymentParked));
        }
        let at = books.now();
        let ended = wire::receipt(&books.settings, books.shift()?.business_day, receipt, at, None);
        let payment = TerminalWork { tender: asked.kind, amount: asked.amount, since: at, gives_back: false };
        let unsettled =
            Unsettled { parked: listed(&name, &ended), payment, first_entry, last_entry: books.head().sequence };
        // Recalled by itself: the store counts its number and offers it to no other till.
        let (store, till, uid) = (ended.store.clone(), ended.till, ended.uid);
        let kept_here = ParkedRecalled { store, till, at, parked: uid, by: uid, by_sequence: ended.sequence };
        let mut parked = ReceiptParked { receipt: ended.clone(), name: name.clone() };
        // The recalled sale reports the voids.
        parked.receipt.lines.retain(|line| !line.voided);
        parked.receipt.reductions.clear();
        let changes = Changes {
            ended: Some(Ended { receipt: ended.clone(), how: How::Parked(name.clone()) }),
            records: vec![Record::PaymentParked(Box::new(unsettled)), Record::Receipt(Event::Parked { at, name })],
            documents: vec![Document::ParkedRecalled(kept_here), Document::ReceiptParked(Box::new(parked))],
            taken: Some(uid),
            ..Changes::default()
        };
        books.commit(changes).await?;
        (devices.trouble, devices.terminal_since) = (None, None);
        dialogue.added(books, None);
        Ok(TillReply { receipt: Some(Box::new(ended)), ..TillReply::default() })
    }

    /// Reopens the sale under a new number, and asks the terminal again what it did.
    pub(crate) async fn recall_unsettled(&mut self, unsettled: &Unsettled) -> Result<TillReply, TillError> {
        let Till { books, dialogue, .. } = self;
        let count = unsettled.last_entry - unsettled.first_entry + 1;
        let mut events = Vec::new();
        for entry in store::entries(&books.database.reader, unsettled.first_entry, count).await.map_err(not_read)? {
            events.extend(records::record(&entry).map_err(not_read)?.event().cloned());
        }
        let [Event::Opened(opening), events @ ..] = &events[..] else { return Err(refused(Refusal::NothingParked)) };
        let draft = Draft::replay(Opening { recalled: Some(opening.uid), ..books.reopening(opening)? }, events);
        books.commit(Changes::of(draft.records)).await?;
        dialogue.added(books, draft.receipt.lines().last().map(|line| line.number));
        self.finish_asking().await
    }
}
