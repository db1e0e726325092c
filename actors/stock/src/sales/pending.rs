//! Finds the receipts that a step posts. Those that this process has just applied are still in its memory, decoded.

use std::borrow::Cow;

use chrono::NaiveDate;
use db::Executor;
use domain::ids::TillAddress;
use hashbrown::HashMap;
use link::incoming::IncomingDocument;
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use sea_orm::DbErr;
use trade::feed;
use trade::receipts::StoredReceipt;

use super::NextReceipts;
use crate::rows::unreadable;

pub(super) struct PendingReceipt<'a> {
    pub(super) sequence: i64,
    pub(super) business_day: NaiveDate,
    pub(super) at_ms: i64,
    content: PendingContent<'a>,
}

enum PendingContent<'a> {
    Stored(StoredReceipt),
    Remembered(&'a Receipt),
}

impl<'a> PendingReceipt<'a> {
    fn stored(stored: StoredReceipt) -> PendingReceipt<'a> {
        let StoredReceipt { sequence, business_day, at_ms, .. } = stored;
        PendingReceipt { sequence, business_day, at_ms, content: PendingContent::Stored(stored) }
    }

    /// Returns `None` for a receipt that has only used up a number. A corrected day replaces the stated one.
    pub(super) fn into_closed(self) -> Result<Option<Cow<'a, Receipt>>, DbErr> {
        match self.content {
            PendingContent::Remembered(receipt) => Ok(Some(Cow::Borrowed(receipt))),
            PendingContent::Stored(stored) if stored.kind.is_closed() => {
                Ok(Some(Cow::Owned(stored.decode().map_err(unreadable)?)))
            }
            PendingContent::Stored(_) => Ok(None),
        }
    }
}

/// Holds documents by their till and the number of their receipt. Their transactions may have been rolled back.
#[derive(Default)]
pub(crate) struct RememberedReceipts(HashMap<TillAddress, HashMap<i64, IncomingDocument>>);

impl RememberedReceipts {
    /// A later document with the same number replaces the earlier one.
    pub(super) fn add(&mut self, sequence: i64, document: &IncomingDocument) {
        let till = TillAddress { store: document.origin.store.clone(), till: document.origin.till };
        self.0.entry(till).or_default().insert(sequence, document.clone());
    }

    /// Returns `None` unless it has all receipts of the page, and the till's head shows that they were applied.
    fn whole_page(&self, page: &NextReceipts<'_>) -> Option<Vec<PendingReceipt<'_>>> {
        let head = &page.till.head;
        let of_till = self.0.get(&head.address).filter(|_| head.is_linked && head.parked == 0)?;
        let unseen = page.till.seen.gaps(head.last_sequence).into_iter().flat_map(|(first, last)| first..=last);
        let mut receipts = Vec::new();
        for sequence in unseen.take(page.limit) {
            let document = of_till.get(&sequence).filter(|it| it.origin.sequence <= head.version.unsigned_abs())?;
            let Ok(Document::ReceiptClosed(receipt)) = document.decoded() else { return None };
            receipts.push(PendingReceipt {
                sequence,
                business_day: receipt.business_day,
                at_ms: receipt.at.timestamp_millis(),
                content: PendingContent::Remembered(receipt),
            });
        }
        Some(receipts)
    }

    /// Fills each page from memory, or else from the database.
    pub(super) async fn fill<'a>(&'a self, db: &dyn Executor, pages: &mut [NextReceipts<'a>]) -> Result<(), DbErr> {
        let mut unknown = Vec::new();
        for page in pages {
            match self.whole_page(page) {
                Some(receipts) => page.receipts = receipts,
                None => unknown.push(page),
            }
        }
        let wanted = Vec::from_iter(unknown.iter().map(|page| page.till.page(page.limit)));
        let found = feed::receipts_of(db, &wanted).await?;
        for (page, receipts) in unknown.into_iter().zip(found) {
            page.receipts = receipts.into_iter().map(PendingReceipt::stored).collect();
        }
        Ok(())
    }
}
