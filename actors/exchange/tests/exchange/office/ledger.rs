//! Writes documents into the ledger's tables. The ledger is another feature; the tests of the schemes run with it.

use db::database::Database;
use domain::word::word_of;
use messages::codec::to_body;
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use sea_orm::{ConnectionTrait, DbErr, Statement, Value};
use uuid::Uuid;

const RECEIPT: &str = "INSERT INTO receipt (store, till, shift, uid, sequence, business_day, kind, at_ms, body, hour, \
    total) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, 0, 0)";
const CASH: &str = "INSERT INTO cash_movement (store, till, shift, document, at_ms, offset_s, operator, amount, reason, \
    kind) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)";
const OPENING: &str = "INSERT INTO shift (store, till, shift, business_day, opened_ms, offset_s, operator, drawer_float) \
    VALUES ($1, $2, $3, $4, $5, $6, $7, $8)";
const CLOSING: &str = "UPDATE shift SET closed_ms = $4, closing = $5 WHERE store = $1 AND till = $2 AND shift = $3";
const HEAD: &str = "INSERT INTO origin_head (store, till, sequence, chain) VALUES ($1, $2, 1, '') \
    ON CONFLICT (store, till) DO UPDATE SET sequence = origin_head.sequence + 1";
const STATES: &str = "DELETE FROM till_state; \
    INSERT INTO till_state (store, till, last_receipt_ms, last_total, last_sequence, shift, shift_open) \
    SELECT store, till, 0, 0, \
    (SELECT COALESCE(MAX(sequence), 0) FROM receipt WHERE store = h.store AND till = h.till), \
    (SELECT COALESCE(MAX(shift), 0) FROM shift WHERE store = h.store AND till = h.till), \
    COALESCE((SELECT closed_ms IS NULL FROM shift WHERE store = h.store AND till = h.till \
    ORDER BY shift DESC LIMIT 1), FALSE) FROM origin_head h";

/// The store and till of `$of`, the shift, and further values.
macro_rules! row {
    ($of:expr, $shift:expr, $($value:expr),*) => {
        vec![$of.store.as_str().into(), i64::from($of.till.0).into(), i64::from($shift).into(), $(Value::from($value)),*]
    };
}

pub(super) async fn record(database: &Database, documents: &[Document]) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    for (insert, values) in documents.iter().map(row_of) {
        for (text, values) in [(HEAD, values[..2].to_vec()), (insert, values)] {
            let statement = Statement::from_sql_and_values(transaction.get_database_backend(), text, values);
            transaction.execute_raw(statement).await?;
        }
    }
    transaction.execute_unprepared(STATES).await?;
    transaction.commit().await
}

fn row_of(document: &Document) -> (&'static str, Vec<Value>) {
    let receipt = |it: &Receipt, kind: &str| {
        let sequence = it.sequence.cast_signed();
        let at_ms = it.at.timestamp_millis();
        (RECEIPT, row![it, it.shift, it.uid.0, sequence, it.business_day, kind, at_ms, to_body(it)])
    };
    match document {
        Document::ReceiptClosed(it) => receipt(it, word_of(&it.kind)),
        Document::ReceiptCancelled(it) => receipt(&it.receipt, "cancelled"),
        Document::ReceiptParked(it) => receipt(&it.receipt, "parked"),
        Document::ShiftOpened(it) => {
            let at_ms = it.at.timestamp_millis();
            let offset_s = i64::from(it.at.offset().local_minus_utc());
            (OPENING, row![it, it.shift, it.business_day, at_ms, offset_s, &*it.operator.0, it.float.minor()])
        }
        Document::CashMoved(it) => {
            let at_ms = it.at.timestamp_millis();
            let offset_s = i64::from(it.at.offset().local_minus_utc());
            let id = Uuid::now_v7();
            let amount = it.amount.minor();
            let kind = word_of(&it.kind);
            (CASH, row![it, it.shift, id, at_ms, offset_s, &*it.operator.0, amount, &*it.reason, kind])
        }
        Document::ShiftClosed(it) => (CLOSING, row![it, it.totals.shift, it.at.timestamp_millis(), to_body(it)]),
        other => panic!("{other:?} is never exported"),
    }
}
