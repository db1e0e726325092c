//! The till's tables: the journal, the status as it last changed, and the receipts that ended.
//!
//! The statements of every scan and every receipt are written out, because building them would cost time.

use std::collections::{BTreeMap, VecDeque};

use chrono::{DateTime, FixedOffset};
use db::database::Database;
use db::sqlite_error::SqliteFailure;
use db::writes::Writes;
use db::{Executor, QueryExt, SelectExt};
use devices::printer::PrintLine;
use domain::ids::ReceiptId;
use domain::journal::{Hash, JournalEntry, JournalHead};
use domain::quantity::Quantity;
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptKind};
use link::outbox;
use messages::codec::stored::{compress, from_stored};
use messages::codec::{from_body, to_body};
use messages::v1::document::{AuditNoted, Document};
use messages::v1::receipt as v1;
use migrations::till::{put_aside, receipt, till_state};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, Set};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::settings::TillSettings;
use crate::till_status::{JournalRecord, TillStatus};

mod journal;
mod receipts;

pub(crate) use journal::*;
pub(crate) use receipts::*;

/// Most entries per INSERT; a receipt that is paid in cash has three.
const INSERT_ROWS_MAX: usize = 8;

// These are the ids of the rows in `till_state`.
const STATE_ROW: i64 = 1;
const RECOVERED_ROW: i64 = 2;
const JOURNAL_START_ROW: i64 = 3;
const OWED_REPORTS_ROW: i64 = 4;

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
struct StateRow {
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

/// A receipt that ended, as it is read back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EndedReceipt {
    pub receipt: v1::Receipt,
    /// "sale", "return", "cancelled" or "parked".
    pub kind: String,
}

impl EndedReceipt {
    pub fn is_closed(&self) -> bool {
        matches!(self.kind.as_str(), "sale" | "return")
    }
}

/// These were restored from the store and are not yet compared with the fiscal device.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RecoveredDocuments {
    pub(crate) documents: u64,
    /// The last fiscal document that is known: its storage and its number.
    pub(crate) fiscal: Option<(String, u32)>,
}

/// All that one command stores.
#[derive(Clone, Debug, Default)]
pub(crate) struct TillChanges {
    pub(crate) records: Vec<JournalRecord>,
    pub(crate) ended: Option<ReceiptOutcome>,
    pub(crate) documents: Vec<Document>,
    /// A parked receipt that was recalled.
    pub(crate) recalled: Option<ReceiptId>,
    /// The number of a receipt that was reprinted.
    pub(crate) reprinted: Option<u64>,
}

impl TillChanges {
    pub(crate) fn of(records: Vec<JournalRecord>) -> TillChanges {
        TillChanges { records, ..TillChanges::default() }
    }

    /// Adds a note for the loss-prevention reports.
    pub(crate) fn noting(mut self, note: Option<AuditNoted>) -> TillChanges {
        self.documents.extend(note.map(|note| Document::AuditNoted(Box::new(note))));
        self
    }

    /// Appends `then`.
    pub(crate) fn and(mut self, then: TillChanges) -> TillChanges {
        self.records.extend(then.records);
        self.documents.extend(then.documents);
        self.ended = then.ended.or(self.ended);
        self.recalled = then.recalled.or(self.recalled);
        self.reprinted = then.reprinted.or(self.reprinted);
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

/// A till starts from this.
pub(crate) struct LoadedTill {
    pub(crate) state: PersistedState,
    pub(crate) open_receipt: Option<OpenReceipt>,
}

pub(crate) async fn load(connection: &dyn Executor) -> Result<LoadedTill, DbErr> {
    let head = last_head(connection).await?;
    let last_ms = last_at_ms(connection).await?;
    // The journal may have entries before there is a state row, for example after closing a stray shift.
    let Some(row) = read_state_row::<StateRow>(connection, STATE_ROW).await? else {
        let state = PersistedState { head, receipt_from: None, status: TillStatus::new(), latest_ms: last_ms };
        return Ok(LoadedTill { state, open_receipt: None });
    };
    let latest_ms = row.latest_ms.max(last_ms);
    let state = PersistedState { head, receipt_from: row.receipt_from, status: row.desk, latest_ms };
    let open_receipt = match state.receipt_from {
        Some(from) => Some(rebuild(connection, from).await?),
        None => None,
    };
    Ok(LoadedTill { state, open_receipt })
}

async fn rebuild(connection: &dyn Executor, from: u64) -> Result<OpenReceipt, DbErr> {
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

/// Stores journal, state, receipt and documents in one transaction. `state` is given if more than its head changed.
pub(crate) async fn commit(
    database: &Database,
    settings: &TillSettings,
    at: DateTime<FixedOffset>,
    entries: &[JournalEntry],
    state: Option<&PersistedState>,
    changes: &TillChanges,
) -> Result<(), CommitError> {
    let writes_other_tables = state.is_some()
        || changes.ended.is_some()
        || changes.recalled.is_some()
        || changes.reprinted.is_some()
        || !changes.documents.is_empty();
    if !writes_other_tables && (1..=INSERT_ROWS_MAX).contains(&entries.len()) {
        // A single statement is its own transaction: one round trip to the database thread instead of three.
        let insert = insert_entries(entries).map_err(CommitError::Aborted)?;
        let stored = insert.execute(&database.writer).await;
        return stored.map(|_| ()).map_err(|error| match SqliteFailure::of(&error) {
            Some(failure) if failure != SqliteFailure::InputOutput => CommitError::Aborted(error),
            _ => CommitError::Unknown(error),
        });
    }

    let transaction = database.begin().await.map_err(CommitError::Aborted)?;
    let written = write(&transaction, settings, at, entries, state, changes).await;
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
    state: Option<&PersistedState>,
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
    if let Some(recalled) = changes.recalled {
        mark_recalled(&mut writes, recalled, at.timestamp_millis()).await?;
    }
    if changes.records.iter().any(|record| matches!(record, JournalRecord::TakenBack { .. })) {
        writes.add(till_state::Entity::delete_many().filter(till_state::Column::Id.eq(RECOVERED_ROW))).await?;
    }
    if let Some(sequence) = changes.reprinted {
        let count_copy = receipt::Entity::update_many()
            .col_expr(receipt::Column::Copies, Expr::cust("copies + 1"))
            .filter(receipt::Column::Sequence.eq(signed(sequence)?));
        writes.add(count_copy).await?;
    }
    if let Some(state) = state {
        write_state(&mut writes, state).await?;
    }
    writes.flush().await
}

pub(crate) async fn write_state(writes: &mut Writes<'_>, state: &PersistedState) -> Result<(), DbErr> {
    let row = StateRow {
        sequence: state.head.sequence,
        hash: state.head.hash.0,
        receipt_from: state.receipt_from,
        desk: state.status.clone(),
        latest_ms: state.latest_ms,
    };
    write_state_row(writes, STATE_ROW, to_body(&row)).await
}

/// Notes that documents were restored and the fiscal device has not been checked yet.
pub(crate) async fn save_recovered(writes: &mut Writes<'_>, recovered: &RecoveredDocuments) -> Result<(), DbErr> {
    write_state_row(writes, RECOVERED_ROW, to_body(recovered)).await
}

pub(crate) async fn recovered_documents(connection: &dyn Executor) -> Result<Option<RecoveredDocuments>, DbErr> {
    read_state_row(connection, RECOVERED_ROW).await
}

/// Returns the Z reports that wait for the printer.
pub(crate) async fn owed_reports(connection: &dyn Executor) -> Result<VecDeque<Vec<PrintLine>>, DbErr> {
    Ok(read_state_row(connection, OWED_REPORTS_ROW).await?.unwrap_or_default())
}

pub(crate) async fn save_owed_reports(database: &Database, reports: &VecDeque<Vec<PrintLine>>) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let mut writes = Writes::new(&transaction);
    write_state_row(&mut writes, OWED_REPORTS_ROW, to_body(reports)).await?;
    writes.flush().await?;
    transaction.commit().await
}

async fn read_state_row<T: DeserializeOwned>(connection: &dyn Executor, id: i64) -> Result<Option<T>, DbErr> {
    till_state::Entity::find_by_id(id).fetch_optional(connection).await?.map(|row| decode(&row.body)).transpose()
}

async fn write_state_row(writes: &mut Writes<'_>, id: i64, body: Vec<u8>) -> Result<(), DbErr> {
    let sql = "INSERT INTO till_state (id, body) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET body = excluded.body";
    writes.add(db::sql(sql, [id.into(), body.into()])).await
}

/// Marks a parked receipt as recalled. One from another till gets a new row, so that it cannot be recalled here twice.
pub(crate) async fn mark_recalled(writes: &mut Writes<'_>, uid: ReceiptId, at_ms: i64) -> Result<(), DbErr> {
    let row = put_aside::ActiveModel {
        uid: Set(uid.to_string()),
        taken: Set(1),
        at_ms: Set(at_ms),
        name: Set(String::new()),
        body: Set(Vec::new()),
    };
    let only_mark = OnConflict::column(put_aside::Column::Uid).update_column(put_aside::Column::Taken).to_owned();
    writes.add(put_aside::Entity::insert(row).on_conflict(only_mark)).await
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
    writes.add(db::sql(sql, values)).await?;

    match &ended.how {
        ReceiptEnd::Closed => write_marks(writes, receipt).await?,
        ReceiptEnd::Cancelled => return Ok(()),
        ReceiptEnd::Parked(name) => {
            let row = put_aside::ActiveModel {
                uid: Set(receipt.uid.to_string()),
                taken: Set(0),
                at_ms: Set(receipt.at.timestamp_millis()),
                name: Set(name.clone()),
                body: Set(to_body(receipt)),
            };
            return writes.add(put_aside::Entity::insert(row).on_conflict(db::keep_existing())).await;
        }
    }

    let Some(of) = receipt.of else { return Ok(()) };
    for (line, quantity) in returned_quantities(receipt) {
        let sql = "INSERT INTO returned (of_uid, line, by_uid, quantity) VALUES ($1, $2, $3, $4)";
        let values = [
            of.to_string().into(),
            i64::from(line).into(),
            receipt.uid.to_string().into(),
            quantity.thousandths().into(),
        ];
        writes.add(db::sql(sql, values)).await?;
    }
    Ok(())
}

/// Sums up how much of each line of its sale a return takes back.
fn returned_quantities(receipt: &v1::Receipt) -> BTreeMap<u32, Quantity> {
    let mut returned = BTreeMap::new();
    for line in receipt.lines.iter().filter(|line| !line.voided) {
        if let Some(of_line) = line.of_line {
            let sum = returned.entry(of_line).or_insert(Quantity::ZERO);
            *sum = *sum + line.quantity;
        }
    }
    returned
}

/// `mark_sold` keeps a unit that came back under this key. No identity has a space in it.
pub(crate) fn returned_key(identity: &str) -> String {
    format!("returned {identity}")
}

/// `mark_sold` keeps the sale of a piece with a serial number under this key.
pub(crate) fn serial_key(serial: &str) -> String {
    format!("serial {serial}")
}

/// Records marked units, stamped bottles and numbered pieces as sold, or as returned.
async fn write_marks(writes: &mut Writes<'_>, receipt: &v1::Receipt) -> Result<(), DbErr> {
    let lines = receipt.lines.iter().filter(|line| !line.voided);
    let keys = |line: &v1::ReceiptLine| {
        [line.mark.clone(), line.fiscal.excise_stamp.clone(), line.fiscal.serial_number.as_deref().map(serial_key)]
    };
    for mark in &Vec::from_iter(lines.flat_map(keys).flatten()) {
        let (now, before) = match receipt.kind {
            ReceiptKind::Sale => (mark.clone(), returned_key(mark)),
            ReceiptKind::Return => (returned_key(mark), mark.clone()),
        };
        let insert = "INSERT INTO mark_sold (identity, receipt) VALUES ($1, $2) \
                      ON CONFLICT (identity) DO UPDATE SET receipt = excluded.receipt";
        writes.add(db::sql(insert, [now.into(), receipt.uid.to_string().into()])).await?;
        writes.add(db::sql("DELETE FROM mark_sold WHERE identity = $1", [before.into()])).await?;
    }
    Ok(())
}

/// Reads the first entry that is needed to rebuild the open receipt or one parked with its payment. None: there is
/// neither.
async fn receipt_from(connection: &dyn Executor) -> Result<Option<u64>, DbErr> {
    let Some(row) = read_state_row::<StateRow>(connection, STATE_ROW).await? else { return Ok(None) };
    Ok(row.desk.unsettled.map(|parked| parked.first_entry).or(row.receipt_from))
}

/// Reads the head saved in the state row. The journal reached at least this far, which reveals a truncated end.
pub(crate) async fn written_head(connection: &dyn Executor) -> Result<JournalHead, DbErr> {
    let row: Option<StateRow> = read_state_row(connection, STATE_ROW).await?;
    Ok(row.map_or(JournalHead::START, |row| JournalHead { sequence: row.sequence, hash: Hash(row.hash) }))
}

/// Decodes a body, which may be compressed.
fn decode<T: DeserializeOwned>(body: &[u8]) -> Result<T, DbErr> {
    from_stored(body).map_err(unreadable)
}

fn signed(number: u64) -> Result<i64, DbErr> {
    i64::try_from(number).map_err(unreadable)
}

fn unsigned(number: i64) -> Result<u64, DbErr> {
    u64::try_from(number).map_err(unreadable)
}

pub(crate) fn unreadable(error: impl std::fmt::Display) -> DbErr {
    DbErr::Custom(format!("a stored row cannot be read: {error}"))
}
