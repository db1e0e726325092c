//! The till's tables: the journal, the desk as it last changed, and the receipts that ended.

use chrono::{DateTime, FixedOffset};
use db::database::Database;
use db::sqlite_error::SqliteFailure;
use db::writes::Writes;
use domain::ids::ReceiptId;
use domain::journal::{Hash, JournalEntry, JournalHead};
use domain::quantity::Quantity;
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptKind};
use link::outbox;
use messages::codec::stored::{compress, decompress_chained, from_stored};
use messages::codec::{from_body, to_body};
use messages::v1::document::{AuditNoted, Document};
use messages::v1::receipt as v1;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbBackend, DbErr, QueryResult, Statement, Value};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::recovery::RecoveredDocuments;
use crate::settings::TillSettings;
use crate::till_status::{JournalRecord, TillStatus};

mod kept;

pub(crate) use kept::*;

/// Most entries per INSERT; a receipt that is paid in cash has three.
const INSERT_ROWS_MAX: usize = 8;

/// The till's persistent state. Its row is written only when more than the journal's head changes.
#[derive(Clone, Debug)]
pub(crate) struct PersistedState {
    pub(crate) head: JournalHead,
    /// The entry at which the open receipt begins.
    pub(crate) receipt_from: Option<u64>,
    pub(crate) status: TillStatus,
    /// The latest time of any entry, in milliseconds since 1970. The clock must not be behind it.
    pub(crate) latest_ms: Option<i64>,
}

#[derive(Serialize, Deserialize)]
struct StandingRow {
    sequence: u64,
    hash: [u8; 32],
    receipt_from: Option<u64>,
    /// The name of this field is stored.
    desk: TillStatus,
    #[serde(default)]
    latest_ms: Option<i64>,
}

/// A receipt that has ended, and how.
#[derive(Clone, Debug)]
pub(crate) struct ReceiptOutcome {
    pub(crate) receipt: v1::Receipt,
    pub(crate) how: ReceiptEnd,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ReceiptEnd {
    Closed,
    Cancelled,
    /// Parked under this name.
    Parked(String),
}

/// All that one command stores.
#[derive(Clone, Debug, Default)]
pub(crate) struct TillChanges {
    pub(crate) records: Vec<JournalRecord>,
    pub(crate) ended: Option<ReceiptOutcome>,
    pub(crate) documents: Vec<Document>,
    /// A parked receipt that was recalled.
    pub(crate) taken: Option<ReceiptId>,
    /// The number of a receipt that was reprinted.
    pub(crate) copied: Option<u64>,
}

impl TillChanges {
    pub(crate) fn of(records: Vec<JournalRecord>) -> TillChanges {
        TillChanges { records, ..TillChanges::default() }
    }

    /// With a note for the loss-prevention reports.
    pub(crate) fn noting(mut self, note: Option<AuditNoted>) -> TillChanges {
        self.documents.extend(note.map(|note| Document::AuditNoted(Box::new(note))));
        self
    }

    /// Appends `then`.
    pub(crate) fn and(mut self, then: TillChanges) -> TillChanges {
        self.records.extend(then.records);
        self.documents.extend(then.documents);
        self.ended = then.ended.or(self.ended);
        self.taken = then.taken.or(self.taken);
        self.copied = then.copied.or(self.copied);
        self
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum CommitError {
    /// Nothing was stored.
    #[error("{0}")]
    Aborted(DbErr),
    /// The database did not say whether it stored it.
    #[error("{0}")]
    Unknown(DbErr),
}

/// The time of the journal's last entry, in milliseconds since 1970.
async fn last_at_ms(connection: &impl ConnectionTrait) -> Result<Option<i64>, DbErr> {
    let sql = "SELECT at_ms FROM journal ORDER BY seq DESC LIMIT 1";
    connection.query_one_raw(statement(sql, [])).await?.map(|row| row.try_get("", "at_ms")).transpose()
}

pub(crate) async fn load(connection: &impl ConnectionTrait) -> Result<(PersistedState, Option<OpenReceipt>), DbErr> {
    let head = last_head(connection).await?;
    let last_ms = last_at_ms(connection).await?;
    // The journal may have entries before there is a state row, for example after closing a stray shift.
    let Some(row) = state::<StandingRow>(connection, 1).await? else {
        return Ok((PersistedState { head, receipt_from: None, status: TillStatus::new(), latest_ms: last_ms }, None));
    };
    let latest_ms = row.latest_ms.max(last_ms);
    let standing = PersistedState { head, receipt_from: row.receipt_from, status: row.desk, latest_ms };
    let receipt = match standing.receipt_from {
        Some(from) => Some(rebuild(connection, from).await?),
        None => None,
    };
    Ok((standing, receipt))
}

async fn rebuild(connection: &impl ConnectionTrait, from: u64) -> Result<OpenReceipt, DbErr> {
    let mut receipt = None;
    for entry in entries(connection, from, u64::MAX).await? {
        if let JournalRecord::Receipt(event) = from_body(&entry.body).map_err(unreadable)? {
            match (&event, &mut receipt) {
                (ReceiptEvent::Opened(opening), _) => receipt = Some(OpenReceipt::new(opening.clone())),
                (event, Some(receipt)) => receipt.apply(event),
                (_, None) => {}
            }
        }
    }
    receipt.ok_or_else(|| DbErr::Custom(format!("the journal does not open a receipt at entry {from}")))
}

/// Journal, standing, receipt and documents in one transaction. `standing` is given if more than its head changed.
pub(crate) async fn commit(
    database: &Database,
    settings: &TillSettings,
    at: DateTime<FixedOffset>,
    entries: &[JournalEntry],
    standing: Option<&PersistedState>,
    changes: &TillChanges,
) -> Result<(), CommitError> {
    let more = standing.is_some()
        || changes.ended.is_some()
        || changes.taken.is_some()
        || changes.copied.is_some()
        || !changes.documents.is_empty();
    if !more && (1..=INSERT_ROWS_MAX).contains(&entries.len()) {
        // A single statement is its own transaction: one round trip to the database thread instead of three.
        let insert = insert_entries(entries).map_err(CommitError::Aborted)?;
        let stored = database.writer.execute_raw(insert).await;
        return stored.map(|_| ()).map_err(|error| match SqliteFailure::of(&error) {
            Some(failure) if failure != SqliteFailure::InputOutput => CommitError::Aborted(error),
            _ => CommitError::Unknown(error),
        });
    }
    let transaction = database.begin().await.map_err(CommitError::Aborted)?;
    let written = write(&transaction, settings, at, entries, standing, changes).await;
    if let Err(error) = written {
        transaction.rollback().await.ok();
        return Err(CommitError::Aborted(error));
    }
    transaction.commit().await.map_err(|error| match SqliteFailure::of(&error) {
        // A transaction whose last page did not reach the log is not committed.
        Some(SqliteFailure::DiskFull) => CommitError::Aborted(error),
        _ => CommitError::Unknown(error),
    })
}

async fn write(
    transaction: &DatabaseTransaction,
    settings: &TillSettings,
    at: DateTime<FixedOffset>,
    entries: &[JournalEntry],
    standing: Option<&PersistedState>,
    changes: &TillChanges,
) -> Result<(), DbErr> {
    let mut writes = Writes::new(transaction);
    for document in &changes.documents {
        outbox::append(&mut writes, &settings.store, settings.till, at.timestamp_millis(), document).await?;
    }
    for rows in entries.chunks(INSERT_ROWS_MAX) {
        writes.add(insert_entries(rows)?).await?;
    }
    if let Some(ended) = &changes.ended {
        write_ended(&mut writes, ended).await?;
    }
    if let Some(taken) = changes.taken {
        take_up(&mut writes, taken, at.timestamp_millis()).await?;
    }
    if changes.records.iter().any(|record| matches!(record, JournalRecord::TakenBack { .. })) {
        writes.add(statement("DELETE FROM till_state WHERE id = 2", [])).await?;
    }
    if let Some(sequence) = changes.copied {
        let sql = "UPDATE receipt SET copies = copies + 1 WHERE sequence = $1";
        writes.add(statement(sql, [signed(sequence)?.into()])).await?;
    }
    if let Some(standing) = standing {
        write_state(&mut writes, standing).await?;
    }
    writes.flush().await
}

pub(crate) async fn write_state(writes: &mut Writes<'_>, standing: &PersistedState) -> Result<(), DbErr> {
    let row = StandingRow {
        sequence: standing.head.sequence,
        hash: standing.head.hash.0,
        receipt_from: standing.receipt_from,
        desk: standing.status.clone(),
        latest_ms: standing.latest_ms,
    };
    write_state_row(writes, 1, to_body(&row)).await
}

/// Notes that documents were restored and the fiscal device has not been checked yet.
pub(crate) async fn save_recovered(writes: &mut Writes<'_>, taken: &RecoveredDocuments) -> Result<(), DbErr> {
    write_state_row(writes, 2, to_body(taken)).await
}

pub(crate) async fn recovered_documents(
    connection: &impl ConnectionTrait,
) -> Result<Option<RecoveredDocuments>, DbErr> {
    state(connection, 2).await
}

async fn state<T: DeserializeOwned>(connection: &impl ConnectionTrait, id: i64) -> Result<Option<T>, DbErr> {
    let sql = "SELECT body FROM till_state WHERE id = $1";
    connection.query_one_raw(statement(sql, [id.into()])).await?.map(|row| body(&row)).transpose()
}

async fn write_state_row(writes: &mut Writes<'_>, id: i64, body: Vec<u8>) -> Result<(), DbErr> {
    let sql = "INSERT INTO till_state (id, body) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET body = excluded.body";
    writes.add(statement(sql, [id.into(), body.into()])).await
}

/// Marks a parked receipt as recalled. One from another till gets a new row, so that it cannot be recalled here twice.
pub(crate) async fn take_up(writes: &mut Writes<'_>, taken: ReceiptId, at_ms: i64) -> Result<(), DbErr> {
    let sql = "INSERT INTO put_aside (uid, taken, at_ms, name, body) VALUES ($1, 1, $2, '', $3) \
               ON CONFLICT (uid) DO UPDATE SET taken = 1";
    writes.add(statement(sql, [taken.to_string().into(), at_ms.into(), Vec::<u8>::new().into()])).await
}

/// Describes a database failure to the cashier, with what to do about it.
pub fn error_message(error: &DbErr) -> String {
    match SqliteFailure::of(error) {
        Some(SqliteFailure::DiskFull) => {
            "the disk of this till is full: call support to free space; what was stored is safe".to_owned()
        }
        Some(SqliteFailure::Damaged) => {
            "the memory of this till is damaged: sell at another till and call support; do not delete anything"
                .to_owned()
        }
        Some(SqliteFailure::ReadOnly) => {
            "the disk of this till cannot be written: call support; what was stored is safe".to_owned()
        }
        Some(SqliteFailure::InputOutput) => {
            "the disk of this till fails: sell at another till and call support".to_owned()
        }
        _ => error.to_string(),
    }
}

fn insert_entries(rows: &[JournalEntry]) -> Result<Statement, DbErr> {
    let places = vec!["(?, ?, ?, ?, ?, ?)"; rows.len()].join(", ");
    let sql = format!("INSERT INTO journal (seq, at_ms, kind, body, prev, hash) VALUES {places}");
    let mut values: Vec<Value> = Vec::with_capacity(rows.len() * 6);
    for entry in rows {
        values.extend([
            signed(entry.sequence)?.into(),
            entry.at_ms.into(),
            entry.kind.as_ref().into(),
            compress(&entry.body).into(),
            entry.previous.0.to_vec().into(),
            entry.hash.0.to_vec().into(),
        ]);
    }
    Ok(statement(&sql, values))
}

pub(crate) async fn write_ended(writes: &mut Writes<'_>, ended: &ReceiptOutcome) -> Result<(), DbErr> {
    let receipt = &ended.receipt;
    let kind = match (&ended.how, receipt.kind) {
        (ReceiptEnd::Cancelled, _) => "cancelled",
        (ReceiptEnd::Parked(_), _) => "parked",
        (ReceiptEnd::Closed, ReceiptKind::Sale) => "sale",
        (ReceiptEnd::Closed, ReceiptKind::Return) => "return",
    };
    let sql = "INSERT INTO receipt (sequence, uid, shift, kind, at_ms, total, body, fiscal_device, fiscal_number) \
               VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)";
    let fiscal = receipt.fiscal.as_ref();
    let values = [
        signed(receipt.sequence)?.into(),
        receipt.uid.to_string().into(),
        i64::from(receipt.shift).into(),
        kind.into(),
        receipt.at.timestamp_millis().into(),
        receipt.total.minor().into(),
        compress(&to_body(receipt)).into(),
        fiscal.map(|fiscal| fiscal.device.clone()).into(),
        fiscal.map(|fiscal| i64::from(fiscal.number)).into(),
    ];
    writes.add(statement(sql, values)).await?;
    match &ended.how {
        ReceiptEnd::Closed => write_marks(writes, receipt).await?,
        ReceiptEnd::Cancelled => return Ok(()),
        ReceiptEnd::Parked(name) => {
            let sql = "INSERT INTO put_aside (uid, taken, at_ms, name, body) VALUES ($1, 0, $2, $3, $4) \
                       ON CONFLICT (uid) DO NOTHING";
            let values = [
                receipt.uid.to_string().into(),
                receipt.at.timestamp_millis().into(),
                name.as_str().into(),
                to_body(receipt).into(),
            ];
            return writes.add(statement(sql, values)).await;
        }
    }
    let Some(of) = receipt.of else { return Ok(()) };
    let mut returned = std::collections::BTreeMap::new();
    for line in receipt.lines.iter().filter(|line| !line.voided) {
        if let Some(of_line) = line.of_line {
            let sum = returned.entry(of_line).or_insert(Quantity::ZERO);
            *sum = *sum + line.quantity;
        }
    }
    for (line, quantity) in returned {
        let sql = "INSERT INTO returned (of_uid, line, by_uid, quantity) VALUES ($1, $2, $3, $4)";
        let values = [
            of.to_string().into(),
            i64::from(line).into(),
            receipt.uid.to_string().into(),
            quantity.thousandths().into(),
        ];
        writes.add(statement(sql, values)).await?;
    }
    Ok(())
}

/// Records marked units as sold, or as available again after a return.
async fn write_marks(writes: &mut Writes<'_>, receipt: &v1::Receipt) -> Result<(), DbErr> {
    for mark in receipt.lines.iter().filter(|line| !line.voided).filter_map(|line| line.mark.as_ref()) {
        let written = match receipt.kind {
            ReceiptKind::Sale => {
                let sql = "INSERT INTO mark_sold (identity, receipt) VALUES ($1, $2) \
                           ON CONFLICT (identity) DO UPDATE SET receipt = excluded.receipt";
                statement(sql, [mark.as_str().into(), receipt.uid.to_string().into()])
            }
            ReceiptKind::Return => statement("DELETE FROM mark_sold WHERE identity = $1", [mark.as_str().into()]),
        };
        writes.add(written).await?;
    }
    Ok(())
}

/// Entries from number `from` on, `limit` at most.
pub(crate) async fn entries(
    connection: &impl ConnectionTrait,
    from: u64,
    limit: u64,
) -> Result<Vec<JournalEntry>, DbErr> {
    let sql = "SELECT seq, at_ms, kind, body, prev, hash FROM journal WHERE seq >= $1 ORDER BY seq LIMIT $2";
    let values = [signed(from)?.into(), signed(limit.min(1 << 40))?.into()];
    connection.query_all_raw(statement(sql, values)).await?.iter().map(entry).collect()
}

fn entry(row: &QueryResult) -> Result<JournalEntry, DbErr> {
    let stored: Vec<u8> = row.try_get("", "body")?;
    let body = decompress_chained(&stored);
    Ok(JournalEntry {
        sequence: unsigned(row.try_get("", "seq")?)?,
        at_ms: row.try_get("", "at_ms")?,
        kind: row.try_get::<String>("", "kind")?.into(),
        body,
        previous: hash(row.try_get("", "prev")?)?,
        hash: hash(row.try_get("", "hash")?)?,
    })
}

/// The head of the journal as stored.
async fn last_head(connection: &impl ConnectionTrait) -> Result<JournalHead, DbErr> {
    let sql = "SELECT seq, hash FROM journal ORDER BY seq DESC LIMIT 1";
    let row = connection.query_one_raw(statement(sql, [])).await?;
    row.map_or(Ok(JournalHead::START), |row| head_of(&row))
}

pub(crate) fn head_of(row: &QueryResult) -> Result<JournalHead, DbErr> {
    Ok(JournalHead { sequence: unsigned(row.try_get("", "seq")?)?, hash: hash(row.try_get("", "hash")?)? })
}

/// Remove the entries up to `last` from the journal. Its chain is checked from there on.
pub(crate) async fn begin_journal_after(writes: &mut Writes<'_>, last: JournalHead) -> Result<(), DbErr> {
    write_state_row(writes, 3, to_body(&(last.sequence, last.hash.0))).await?;
    writes.add(statement("DELETE FROM journal WHERE seq <= $1", [signed(last.sequence)?.into()])).await
}

/// The first entry that is needed to rebuild the open receipt or one parked with its payment. None: there is neither.
pub(crate) async fn receipt_from(connection: &impl ConnectionTrait) -> Result<Option<u64>, DbErr> {
    Ok(state::<StandingRow>(connection, 1)
        .await?
        .and_then(|row| row.desk.unsettled.map(|parked| parked.first_entry).or(row.receipt_from)))
}

/// The head before the oldest entry that is still kept.
pub(crate) async fn journal_begins_after(connection: &impl ConnectionTrait) -> Result<JournalHead, DbErr> {
    let row: Option<(u64, [u8; 32])> = state(connection, 3).await?;
    Ok(row.map_or(JournalHead::START, |(sequence, hash)| JournalHead { sequence, hash: Hash(hash) }))
}

/// The head saved in the state row. The journal reached at least this far, which reveals a truncated end.
pub(crate) async fn written_head(connection: &impl ConnectionTrait) -> Result<JournalHead, DbErr> {
    let row: Option<StandingRow> = state(connection, 1).await?;
    Ok(row.map_or(JournalHead::START, |row| JournalHead { sequence: row.sequence, hash: Hash(row.hash) }))
}

/// A till's databases are always SQLite.
pub(crate) fn statement(sql: &str, values: impl IntoIterator<Item = Value>) -> Statement {
    Statement::from_sql_and_values(DbBackend::Sqlite, sql, values)
}

/// Decodes the column `body`.
pub(crate) fn body<T: DeserializeOwned>(row: &QueryResult) -> Result<T, DbErr> {
    from_stored(&row.try_get::<Vec<u8>>("", "body")?).map_err(unreadable)
}

fn signed(number: u64) -> Result<i64, DbErr> {
    i64::try_from(number).map_err(unreadable)
}

fn unsigned(number: i64) -> Result<u64, DbErr> {
    u64::try_from(number).map_err(unreadable)
}

fn hash(bytes: Vec<u8>) -> Result<Hash, DbErr> {
    bytes.try_into().map(Hash).map_err(|_| unreadable("a hash has the wrong length"))
}

pub(crate) fn unreadable(error: impl std::fmt::Display) -> DbErr {
    DbErr::Custom(format!("a stored row cannot be read: {error}"))
}
