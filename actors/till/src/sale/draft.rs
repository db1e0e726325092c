//! A receipt that is built up in memory before any of it is stored, so that a refusal leaves nothing behind.

use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptInput, ReceiptOpening};
use domain::sale_error::SaleError;
use messages::v1::receipt::Receipt as Sale;

use crate::till_status::JournalRecord;

pub(crate) struct ReceiptDraft {
    pub(crate) receipt: OpenReceipt,
    pub(crate) records: Vec<JournalRecord>,
}

impl ReceiptDraft {
    pub(crate) fn open(opening: ReceiptOpening) -> ReceiptDraft {
        ReceiptDraft {
            receipt: OpenReceipt::new(opening.clone()),
            records: vec![JournalRecord::Receipt(ReceiptEvent::Opened(opening))],
        }
    }

    /// Makes a receipt with events that were decided earlier, perhaps under another number.
    pub(crate) fn replay(opening: ReceiptOpening, events: &[ReceiptEvent]) -> ReceiptDraft {
        let mut draft = ReceiptDraft::open(opening);
        for event in events {
            draft.note(event.clone());
        }
        draft
    }

    pub(crate) fn decide(&mut self, input: &ReceiptInput) -> Result<(), SaleError> {
        for event in self.receipt.decide(input)? {
            self.note(event);
        }
        Ok(())
    }

    /// Records the exemption of `sale`, if it had one, on a receipt that repeats or returns its lines.
    pub(crate) fn exempt_as(&mut self, sale: &Sale) -> Result<(), SaleError> {
        match sale.tax.as_ref().and_then(|summary| summary.exemption.clone()) {
            Some(exemption) => self.decide(&ReceiptInput::Exempt(Some(exemption))),
            None => Ok(()),
        }
    }

    pub(crate) fn note(&mut self, event: ReceiptEvent) {
        self.receipt.apply(&event);
        self.records.push(JournalRecord::Receipt(event));
    }
}
