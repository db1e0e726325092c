//! The rows of one till that a cursor lacks, turned back into documents.

use std::collections::VecDeque;

use anyhow::Context;
use chrono::NaiveDate;
use messages::v1::document::{Document, ReceiptCancelled, ShiftOpened};
use sea_orm::DatabaseConnection;
use trade::cash::{self, StoredCashMovement};
use trade::feed::{self, FeedPage};
use trade::receipts::{self, ReceiptKey, StoredReceipt, StoredReceiptKind};
use trade::shifts::{self, StoredClosing};

use super::TillSnapshot;
use crate::batch::Sale;
use crate::cursor::{DocumentKey, ExportCursor};

const PAGE_ROWS: usize = 250;

pub(super) struct DocumentRow {
    pub(super) key: DocumentKey,
    pub(super) shift: i64,
    pub(super) day: NaiveDate,
    /// An opening has the lowest value and a closing the highest, whatever the till's clock said.
    at_ms: i64,
    /// `None` for a parked receipt, which only uses up a number.
    pub(super) document: Option<Document>,
}

impl DocumentRow {
    fn order(&self) -> (i64, i64) {
        (self.shift, self.at_ms)
    }
}

/// A page of one kind of document, in order.
pub(super) struct DocumentQueue {
    pub(super) rows: VecDeque<DocumentRow>,
    pub(super) has_more: bool,
}

impl DocumentQueue {
    fn new(rows: VecDeque<DocumentRow>, limit: usize) -> DocumentQueue {
        DocumentQueue { has_more: rows.len() == limit, rows }
    }
}

/// Of two rows with the same shift and time, the one in the earlier queue comes first.
pub(super) fn pop_earliest(queues: &mut [DocumentQueue]) -> Option<DocumentRow> {
    let waiting = queues.iter_mut().filter(|queue| !queue.rows.is_empty());
    waiting.min_by_key(|queue| queue.rows[0].order())?.rows.pop_front()
}

pub(super) async fn load(
    reader: &DatabaseConnection,
    till: &TillSnapshot,
    cursor: &ExportCursor,
) -> anyhow::Result<[DocumentQueue; 4]> {
    let address = till.address()?;
    let cash_limit = cursor.cash.len() + PAGE_ROWS;
    let movements = cash::movements(reader, &address, cursor.cash_from_shift..=till.shift, cash_limit).await?;
    let mut cash = DocumentQueue::new(movements.into_iter().map(movement).collect(), cash_limit);
    cash.rows.retain(|row| !matches!(row.key, DocumentKey::Cash(id) if cursor.cash.contains(&(row.shift, id))));

    let page = |taken, last| FeedPage { till: &address, taken, last, limit: PAGE_ROWS };
    let openings = shifts::openings(reader, page(&cursor.openings, till.shift)).await?;
    let receipts = feed::receipts(reader, page(&cursor.receipts, till.last_sequence)).await?;
    let closings = shifts::closings(reader, page(&cursor.closings, till.shift - i64::from(till.shift_open))).await?;
    Ok([
        DocumentQueue::new(openings.into_iter().map(opening).collect(), PAGE_ROWS),
        DocumentQueue::new(receipts.iter().map(receipt).collect::<Result<_, _>>()?, PAGE_ROWS),
        cash,
        DocumentQueue::new(closings.iter().map(closing).collect::<Result<_, _>>()?, PAGE_ROWS),
    ])
}

/// The sale that a return refers to.
pub(super) async fn sale(reader: &DatabaseConnection, document: &Document) -> anyhow::Result<Option<Sale>> {
    let Document::ReceiptClosed(receipt) = document else { return Ok(None) };
    let Some(uid) = receipt.of else { return Ok(None) };
    let Some(row) = receipts::find(reader, &ReceiptKey::Uid(uid)).await? else { return Ok(None) };
    Ok(Some(Sale::of(&row.decode()?)))
}

fn receipt(row: &StoredReceipt) -> anyhow::Result<DocumentRow> {
    let receipt = row.decode().with_context(|| format!("receipt {}", row.sequence))?;
    let document = match row.kind {
        StoredReceiptKind::Parked => None,
        StoredReceiptKind::Cancelled => Some(Document::ReceiptCancelled(Box::new(ReceiptCancelled { receipt }))),
        StoredReceiptKind::Sale | StoredReceiptKind::Return => Some(Document::ReceiptClosed(Box::new(receipt))),
    };
    Ok(DocumentRow {
        key: DocumentKey::Receipt(row.sequence),
        shift: row.shift,
        day: row.business_day,
        at_ms: row.at_ms,
        document,
    })
}

fn opening(opened: ShiftOpened) -> DocumentRow {
    DocumentRow {
        key: DocumentKey::Opening,
        shift: opened.shift.into(),
        day: opened.business_day,
        at_ms: i64::MIN,
        document: Some(Document::ShiftOpened(opened)),
    }
}

fn closing(row: &StoredClosing) -> anyhow::Result<DocumentRow> {
    let document = row.decode()?.map(Document::ShiftClosed);
    Ok(DocumentRow { key: DocumentKey::Closing, shift: row.shift, day: row.business_day, at_ms: i64::MAX, document })
}

fn movement(row: StoredCashMovement) -> DocumentRow {
    DocumentRow {
        key: DocumentKey::Cash(row.document),
        shift: row.moved.shift.into(),
        day: row.business_day,
        at_ms: row.moved.at.timestamp_millis(),
        document: Some(Document::CashMoved(row.moved)),
    }
}
