//! Reads a till's database without running the till: for reports, tests and audits.

use db::database::Database;
use domain::ids::ReceiptId;
use domain::journal::{self, JournalDamage, JournalEntry, JournalHead};
use domain::receipt::ReceiptEvent;
use messages::codec::from_body;
use messages::v1::document::ShiftTotals;
use messages::v1::receipt::Receipt;
use sea_orm::DbErr;

use crate::storage::store::{self, unreadable};
pub use crate::storage::store::{EndedReceipt, error_message};
use crate::storage::wire;
use crate::till_status::JournalRecord;

/// Entries or receipts read at once.
const PAGE: u64 = 500;

#[derive(Debug, thiserror::Error)]
pub enum JournalError {
    #[error(transparent)]
    Broken(#[from] JournalDamage),
    #[error("the journal cannot be read: {0}")]
    Unreadable(#[from] DbErr),
}

/// Verifies the journal's hash chain and that its end is not cut off. Returns the head.
pub async fn verify_journal(database: &Database) -> Result<JournalHead, JournalError> {
    verify_after(database, store::journal_begins_after(&database.reader).await?).await
}

/// Verifies only the entries since the last shift was closed.
pub(crate) async fn verify_shift(database: &Database) -> Result<JournalHead, JournalError> {
    let Some(closed) = store::last_shift_closing(&database.reader).await? else {
        return verify_journal(database).await;
    };
    let closed = store::entries(&database.reader, closed, 1).await?;
    let head = match closed.first() {
        Some(entry) => JournalHead { sequence: entry.sequence, hash: entry.hash },
        None => JournalHead::START,
    };
    verify_after(database, head).await
}

async fn verify_after(database: &Database, mut head: JournalHead) -> Result<JournalHead, JournalError> {
    let written = store::written_head(&database.reader).await?;
    loop {
        let entries = store::entries(&database.reader, head.sequence + 1, PAGE).await?;
        if entries.is_empty() {
            break;
        }
        for entry in &entries {
            head = journal::verify(head, entry)?;
            if head.sequence == written.sequence {
                journal::verify_end(written, head)?;
            }
        }
    }
    if head.sequence < written.sequence {
        journal::verify_end(written, head)?;
    }
    Ok(head)
}

/// Reads up to `limit` entries of the journal from number `from` on.
pub async fn journal(database: &Database, from: u64, limit: u64) -> Result<Vec<JournalEntry>, DbErr> {
    store::entries(&database.reader, from, limit).await
}

/// Reads the last `limit` entries before number `before`, oldest first.
pub async fn journal_before(database: &Database, before: u64, limit: u64) -> Result<Vec<JournalEntry>, DbErr> {
    let before = before.min(store::last_entry_number(&database.reader).await? + 1);
    let from = before.saturating_sub(limit);
    Ok(journal(database, from, limit).await?.into_iter().filter(|entry| entry.sequence < before).collect())
}

/// Reads the entries from the opening of a receipt to its end, `limit` at most. Empty if the journal no longer has
/// them.
pub async fn steps(database: &Database, sequence: u64, limit: u64) -> Result<Vec<JournalEntry>, DbErr> {
    // Receipts open in the order of their numbers, so the journal can be bisected.
    let mut low = 0;
    let mut high = journal_before(database, u64::MAX, 1).await?.pop().map_or(0, |last| last.sequence);
    while low <= high {
        let middle = low.midpoint(high);
        let found = store::next_receipt_opening(&database.reader, middle).await?;
        let first = journal(database, found.unwrap_or(high + 1), u64::from(found.is_some())).await?.pop();
        match first.as_ref().map(record).transpose()?.zip(found) {
            Some((JournalRecord::Receipt(ReceiptEvent::Opened(opening)), at)) if opening.sequence < sequence => {
                low = at + 1
            }
            Some((JournalRecord::Receipt(ReceiptEvent::Opened(opening)), at)) if opening.sequence == sequence => {
                let mut entries = journal(database, at, limit).await?;
                if let Some(end) = entries.iter().position(ends_receipt) {
                    entries.truncate(end + 1);
                }
                return Ok(entries);
            }
            _ if middle == 0 => break,
            _ => high = middle - 1,
        }
    }
    Ok(Vec::new())
}

fn ends_receipt(entry: &JournalEntry) -> bool {
    let Ok(JournalRecord::Receipt(event)) = record(entry) else { return false };
    matches!(event, ReceiptEvent::Closed { .. } | ReceiptEvent::Cancelled { .. } | ReceiptEvent::Parked { .. })
}

/// Decodes an entry.
pub fn record(entry: &JournalEntry) -> Result<JournalRecord, DbErr> {
    from_body(&entry.body).map_err(unreadable)
}

/// Reads up to `limit` ended receipts with a number above `after`, by number.
pub async fn receipts(database: &Database, after: u64, limit: u64) -> Result<Vec<EndedReceipt>, DbErr> {
    store::ended_after(&database.reader, after, limit).await
}

/// Reads the receipt with this id, however it ended here.
pub async fn ended(database: &Database, uid: ReceiptId) -> Result<Option<EndedReceipt>, DbErr> {
    store::ended(&database.reader, uid).await
}

/// Reads the receipt with this id, if this till closed it.
pub async fn receipt(database: &Database, uid: ReceiptId) -> Result<Option<Receipt>, DbErr> {
    store::receipt(&database.reader, uid).await
}

/// Reads the receipt that ended last.
pub async fn last_receipt(database: &Database) -> Result<Option<EndedReceipt>, DbErr> {
    store::last_ended(&database.reader).await
}

/// Reads the totals of the open shift, or `None` if it is closed.
pub async fn shift(database: &Database) -> Result<Option<ShiftTotals>, DbErr> {
    let state = store::load(&database.reader).await?.state;
    Ok(state.status.shift.as_ref().map(|shift| wire::totals(shift, state.head)))
}
