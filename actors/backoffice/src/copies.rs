//! Makes a till's documents again from the ledger, shift by shift, for a node that has lost them.

use chrono::TimeDelta;
use db::{Executor, QueryExt, SelectExt};
use domain::ids::{TillAddress, TillId};
use domain::numbers::NumberSet;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::gaps::{DocumentCopy, StoredDocuments, StoredExtent, StoredPosition};
use messages::v1::document::{Document, ReceiptCancelled, ReceiptParked};
use messages::v1::receipt::Receipt;
use migrations::trade::{parked_receipt, till_state};
use sea_orm::{DbErr, EntityTrait, Value};
use trade::feed::{self, FeedPage};
use trade::receipts::{StoredReceipt, StoredReceiptKind};
use trade::{audit, cash, shifts};

const PAGE_ROWS: usize = 200;
/// An empty database gets a till's shifts of so long before its last one, as far as they have [`RECENT_RECEIPTS`].
const RECENT: TimeDelta = TimeDelta::days(400);
const RECENT_RECEIPTS: i64 = 50_000;

#[derive(Clone, Copy, Debug)]
pub struct LedgerCopies;

impl StoredDocuments for LedgerCopies {
    fn extent<'a>(&'a self, db: &'a dyn Executor, till: &'a TillAddress) -> BoxFuture<'a, Result<StoredExtent, DbErr>> {
        TillLedger { db, till }.extent().boxed()
    }

    fn after<'a>(
        &'a self,
        db: &'a dyn Executor,
        till: &'a TillAddress,
        position: StoredPosition,
    ) -> BoxFuture<'a, Result<Vec<DocumentCopy>, DbErr>> {
        TillLedger { db, till }.after(position).boxed()
    }
}

#[derive(Clone, Copy)]
struct TillLedger<'a> {
    db: &'a dyn Executor,
    till: &'a TillAddress,
}

impl TillLedger<'_> {
    async fn extent(self) -> Result<StoredExtent, DbErr> {
        let key = (self.till.store.to_string(), i64::from(self.till.till.0));
        let Some(state) = till_state::Entity::find_by_id(key).fetch_optional(self.db).await? else {
            return Ok(StoredExtent::default());
        };
        let end = StoredPosition { shift: narrow(state.shift)?, receipt: narrow(state.last_sequence)?, notes: 0 };

        let first_recent = "SELECT MIN(shift) FROM shift WHERE store = $1 AND till = $2 AND opened_ms >= \
                            (SELECT opened_ms - $4 FROM shift WHERE store = $1 AND till = $2 AND shift = $3)";
        let by_time = self.number(first_recent, &[state.shift, RECENT.num_milliseconds()]).await?;
        let shift_of = "SELECT shift FROM receipt WHERE store = $1 AND till = $2 AND sequence <= $3 \
                        ORDER BY sequence DESC LIMIT 1";
        let by_count = self.number(shift_of, &[state.last_sequence - RECENT_RECEIPTS]).await?;
        let shift = by_time.unwrap_or(state.shift).max(by_count.unwrap_or(0));
        let first_receipt = "SELECT MIN(sequence + 0) FROM receipt WHERE store = $1 AND till = $2 AND shift >= $3";
        // A till goes on after its last receipt, however old that is.
        let receipt = self.number(first_receipt, &[shift]).await?.unwrap_or(state.last_sequence);
        let recent = StoredPosition {
            shift: narrow((shift - 1).max(0))?,
            receipt: narrow((receipt - 1).max(0))?,
            notes: StoredPosition::ALL_NOTES,
        };
        Ok(StoredExtent { recent, end })
    }

    /// Runs a select of one number, in which `$1` is the store and `$2` the till.
    async fn number(self, select: &str, others: &[i64]) -> Result<Option<i64>, DbErr> {
        let TillAddress { store, till: TillId(till) } = self.till;
        let key = [Value::from(store.as_str()), i64::from(*till).into()];
        db::sql(select, key.into_iter().chain(others.iter().map(|other| (*other).into()))).fetch_value(self.db).await
    }

    /// A shift has its opening, its receipts, its notes and its closing, in this order.
    async fn after(self, mut position: StoredPosition) -> Result<Vec<DocumentCopy>, DbErr> {
        loop {
            let last_sent: i64 = narrow(position.receipt)?;
            let shift = i64::from(position.shift);
            let select = "SELECT shift FROM receipt WHERE store = $1 AND till = $2 AND sequence > $3 \
                          ORDER BY sequence LIMIT 1";
            let next_receipt_shift = self.number(select, &[last_sent]).await?;
            if next_receipt_shift.is_some_and(|first| first <= shift) {
                let taken = NumberSet::below(last_sent + 1);
                let receipts = feed::receipts(self.db, self.page(&taken, i64::MAX - 1)).await?;
                let of_shift = receipts.into_iter().take_while(|receipt| receipt.shift <= shift);
                let copies = self.copies_of(of_shift, &mut position).await?;
                if copies.is_empty() {
                    continue;
                }
                return Ok(copies);
            }

            if position.notes != StoredPosition::ALL_NOTES {
                let notes = self.notes(position).await?;
                if !notes.is_empty() {
                    return Ok(notes);
                }
            }

            let select = "SELECT MIN(shift) FROM shift WHERE store = $1 AND till = $2 AND shift > $3";
            let next_stored = self.number(select, &[shift]).await?;
            let Some(next) = next_stored.into_iter().chain(next_receipt_shift).min() else { return Ok(Vec::new()) };
            position = StoredPosition { shift: narrow(next)?, notes: 0, ..position };
            if let Some(opened) = shifts::openings(self.db, self.page(&NumberSet::below(next), next)).await?.pop() {
                return Ok(vec![DocumentCopy::new(
                    opened.at.timestamp_millis(),
                    Document::ShiftOpened(opened),
                    position,
                )]);
            }
        }
    }

    fn page<'a>(&'a self, taken: &'a NumberSet, last: i64) -> FeedPage<'a> {
        FeedPage { till: self.till, taken, last, limit: PAGE_ROWS }
    }

    /// A damaged receipt is left out, so that it cannot hold up the others.
    async fn copies_of(
        self,
        receipts: impl Iterator<Item = StoredReceipt>,
        position: &mut StoredPosition,
    ) -> Result<Vec<DocumentCopy>, DbErr> {
        let mut copies = Vec::new();
        for stored in receipts {
            let before = *position;
            position.receipt = narrow(stored.sequence)?;
            let Ok(receipt) = stored.decode() else {
                tracing::error!(till = %self.till, number = stored.sequence, "a damaged receipt is not sent again");
                continue;
            };
            let document = match stored.kind {
                StoredReceiptKind::Sale | StoredReceiptKind::Return => Document::ReceiptClosed(Box::new(receipt)),
                StoredReceiptKind::Cancelled => Document::ReceiptCancelled(Box::new(ReceiptCancelled { receipt })),
                StoredReceiptKind::Parked => {
                    let parked = parked_receipt::Entity::find_by_id(stored.uid).fetch_optional(self.db).await?;
                    let name = parked.map(|parked| parked.name).unwrap_or_default();
                    Document::ReceiptParked(Box::new(ReceiptParked { receipt, name }))
                }
            };
            copies.extend(DocumentCopy::of_receipt(document, before));
        }
        Ok(copies)
    }

    /// Returns the shift's next cash movements and audit notes, or after the last of them its closing.
    async fn notes(self, position: StoredPosition) -> Result<Vec<DocumentCopy>, DbErr> {
        let shift = i64::from(position.shift);
        let sent = position.notes as usize;
        let moves = cash::movements(self.db, self.till, shift..=shift, sent + PAGE_ROWS).await?;
        let moves = moves.into_iter().map(|it| (it.document, it.moved.at, Document::CashMoved(it.moved)));
        let notes = audit::notes(self.db, self.till, shift, sent + PAGE_ROWS).await?;
        let notes = notes.into_iter().map(|it| (it.document, it.noted.at, Document::AuditNoted(Box::new(it.noted))));

        let mut copies = Vec::new();
        for (notes, (id, at, document)) in (1..).zip(moves.chain(notes)).skip(sent).take(PAGE_ROWS) {
            let position = StoredPosition { notes, ..position };
            copies.push(DocumentCopy { id, created_ms: at.timestamp_millis(), document, position });
        }
        if !copies.is_empty() {
            return Ok(copies);
        }

        let closing = shifts::closings(self.db, self.page(&NumberSet::below(shift), shift)).await?.pop();
        let closed = closing.and_then(|closing| closing.decode().ok()?);
        let position = StoredPosition { notes: StoredPosition::ALL_NOTES, ..position };
        Ok(Vec::from_iter(
            closed
                .map(|closed| DocumentCopy::new(closed.at.timestamp_millis(), Document::ShiftClosed(closed), position)),
        ))
    }
}

fn narrow<From: TryInto<To>, To>(number: From) -> Result<To, DbErr> {
    number.try_into().map_err(|_| DbErr::Type("the number of a shift or a receipt is out of range".to_owned()))
}

/// Marks a receipt that has come from another disk, so that its till and the store's accounts learn of it.
pub async fn note_salvaged(db: &dyn Executor, receipt: &Receipt) -> Result<(), DbErr> {
    let insert = "INSERT INTO salvaged_receipt (number, store, till, sequence) \
                  SELECT COALESCE(MAX(number), 0) + 1, $1, $2, $3 FROM salvaged_receipt";
    let values =
        [receipt.store.as_str().into(), i64::from(receipt.till.0).into(), receipt.sequence.cast_signed().into()];
    db::sql(insert, values).execute(db).await.map(drop)
}
