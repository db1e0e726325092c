//! Reads a till's database without running the till: for reports, tests and audits.

use db::database::Database;
use domain::ids::ReceiptId;
use domain::journal::{self, JournalDamage, JournalEntry, JournalHead};
use domain::receipt::ReceiptEvent;
use messages::codec::from_body;
use messages::v1::document::ShiftTotals;
use messages::v1::receipt::Receipt;
use sea_orm::{ConnectionTrait, DbErr, QueryResult};

pub use crate::store::error_message;
use crate::store::{self, body, statement, unreadable};
use crate::till_status::JournalRecord;
use crate::wire;

/// Entries or receipts read at once.
const PAGE: u64 = 500;

#[derive(Debug, thiserror::Error)]
pub enum JournalError {
    #[error(transparent)]
    Broken(#[from] JournalDamage),
    #[error("the journal cannot be read: {0}")]
    Unreadable(#[from] DbErr),
}

/// A receipt that ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EndedReceipt {
    pub receipt: Receipt,
    /// "sale", "return", "cancelled" or "parked".
    pub kind: String,
}

impl EndedReceipt {
    pub fn is_closed(&self) -> bool {
        matches!(self.kind.as_str(), "sale" | "return")
    }
}

/// Verifies the journal's hash chain and that its end is not cut off. Returns the head.
pub async fn verify_journal(database: &Database) -> Result<JournalHead, JournalError> {
    verify_after(database, store::journal_begins_after(&database.reader).await?).await
}

/// The same for the entries since the last shift was closed.
pub(crate) async fn verify_shift(database: &Database) -> Result<JournalHead, JournalError> {
    let sql = "SELECT seq FROM journal WHERE kind = 'closing_shift' ORDER BY seq DESC LIMIT 1";
    let Some(closed) = database.reader.query_one_raw(statement(sql, [])).await? else {
        return verify_journal(database).await;
    };
    let closed = store::entries(&database.reader, closed.try_get_by_index::<i64>(0)?.unsigned_abs(), 1).await?;
    verify_after(
        database,
        closed.first().map_or(JournalHead::START, |entry| JournalHead { sequence: entry.sequence, hash: entry.hash }),
    )
    .await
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

/// Up to `limit` entries of the journal from number `from` on.
pub async fn journal(database: &Database, from: u64, limit: u64) -> Result<Vec<JournalEntry>, DbErr> {
    store::entries(&database.reader, from, limit).await
}

/// The last `limit` entries before number `before`, oldest first.
pub async fn journal_before(database: &Database, before: u64, limit: u64) -> Result<Vec<JournalEntry>, DbErr> {
    let last: Vec<Option<i64>> = db::scratch::rows(&database.reader, "SELECT MAX(seq) FROM journal", []).await?;
    let before = before.min(last.into_iter().flatten().next().unwrap_or(0).unsigned_abs() + 1);
    let from = before.saturating_sub(limit);
    Ok(journal(database, from, limit).await?.into_iter().filter(|entry| entry.sequence < before).collect())
}

/// The entries from the opening of a receipt to its end, `limit` at most. Empty if the journal no longer has them.
pub async fn steps(database: &Database, sequence: u64, limit: u64) -> Result<Vec<JournalEntry>, DbErr> {
    // Receipts open in the order of their numbers, so the journal can be bisected.
    let opening = "SELECT seq FROM journal WHERE seq >= $1 AND kind = $2 ORDER BY seq LIMIT 1";
    let mut low = 0;
    let mut high = journal_before(database, u64::MAX, 1).await?.pop().map_or(0, |last| last.sequence);
    while low <= high {
        let middle = low.midpoint(high);
        let values = [middle.cast_signed().into(), "receipt_opened".into()];
        let found = db::scratch::rows::<i64>(&database.reader, opening, values).await?.pop().map(i64::unsigned_abs);
        let first = journal(database, found.unwrap_or(high + 1), u64::from(found.is_some())).await?.pop();
        match first.as_ref().map(record).transpose()?.zip(found) {
            Some((JournalRecord::Receipt(ReceiptEvent::Opened(it)), at)) if it.sequence < sequence => low = at + 1,
            Some((JournalRecord::Receipt(ReceiptEvent::Opened(it)), at)) if it.sequence == sequence => {
                let mut entries = journal(database, at, limit).await?;
                let is_end = |entry: &JournalEntry| {
                    matches!(
                        record(entry),
                        Ok(JournalRecord::Receipt(
                            ReceiptEvent::Closed { .. } | ReceiptEvent::Cancelled { .. } | ReceiptEvent::Parked { .. }
                        ))
                    )
                };
                entries.truncate(entries.iter().position(is_end).map_or(entries.len(), |end| end + 1));
                return Ok(entries);
            }
            _ if middle == 0 => break,
            _ => high = middle - 1,
        }
    }
    Ok(Vec::new())
}

/// Decodes an entry.
pub fn record(entry: &JournalEntry) -> Result<JournalRecord, DbErr> {
    from_body(&entry.body).map_err(unreadable)
}

/// Up to `limit` ended receipts with a number above `after`, by number.
pub async fn receipts(database: &Database, after: u64, limit: u64) -> Result<Vec<EndedReceipt>, DbErr> {
    let sql = "SELECT kind, body FROM receipt WHERE sequence > $1 ORDER BY sequence LIMIT $2";
    let values = [after, limit].map(|number| i64::try_from(number).unwrap_or(i64::MAX).into());
    database.reader.query_all_raw(statement(sql, values)).await?.iter().map(ended_of).collect()
}

fn ended_of(row: &QueryResult) -> Result<EndedReceipt, DbErr> {
    Ok(EndedReceipt { receipt: body(row)?, kind: row.try_get("", "kind")? })
}

/// The receipt with this id, however it ended here.
pub async fn ended(database: &Database, uid: ReceiptId) -> Result<Option<EndedReceipt>, DbErr> {
    let sql = "SELECT kind, body FROM receipt WHERE uid = $1";
    database.reader.query_one_raw(statement(sql, [uid.to_string().into()])).await?.as_ref().map(ended_of).transpose()
}

/// The receipt with this id, if this till closed it.
pub async fn receipt(database: &Database, uid: ReceiptId) -> Result<Option<Receipt>, DbErr> {
    store::receipt(&database.reader, uid).await
}

/// The receipt that ended last.
pub async fn last_receipt(database: &Database) -> Result<Option<EndedReceipt>, DbErr> {
    let sql = "SELECT kind, body FROM receipt ORDER BY sequence DESC LIMIT 1";
    database.reader.query_one_raw(statement(sql, [])).await?.as_ref().map(ended_of).transpose()
}

/// Totals of the open shift. None if it is closed.
pub async fn shift(database: &Database) -> Result<Option<ShiftTotals>, DbErr> {
    let (standing, _) = store::load(&database.reader).await?;
    Ok(standing.status.shift.as_ref().map(|shift| wire::totals(shift, standing.head)))
}
