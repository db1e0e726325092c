//! The rows of one till that a cursor lacks, turned back into documents.

use std::collections::VecDeque;

use anyhow::Context;
use chrono::{DateTime, FixedOffset, NaiveDate};
use db::scratch::sql;
use domain::ids::{OperatorNumber, TillId};
use domain::money::Money;
use messages::codec::from_body;
use messages::v1::document::ShiftTotals;
use messages::v1::document::{CashKind, CashMoved, Document, ReceiptCancelled, ShiftClosed, ShiftOpened};
use messages::v1::receipt::Receipt;
use migrations::trade::{cash_movement, receipt, shift};
use runtime::clock::WallTime;
use sea_orm::{ConnectionTrait, DatabaseConnection, EntityTrait, FromQueryResult, QueryResult};

use super::TillSnapshot;
use crate::batch::Sale;
use crate::cursor::{DocumentKey, ExportCursor};

const PAGE_ROWS: usize = 250;

const RECEIPTS: &str =
    "SELECT * FROM receipt WHERE store = $1 AND till = $2 AND sequence BETWEEN $3 AND $4 ORDER BY sequence";
const OPENINGS: &str = "SELECT * FROM shift WHERE store = $1 AND till = $2 AND shift BETWEEN $3 AND $4 \
                        AND opened_ms IS NOT NULL ORDER BY shift";
const CLOSINGS: &str = "SELECT * FROM shift WHERE store = $1 AND till = $2 AND shift BETWEEN $3 AND $4 \
                        AND closed_ms IS NOT NULL ORDER BY shift";
const CASH: &str = "SELECT c.*, s.business_day FROM cash_movement c \
                    LEFT JOIN shift s ON s.store = c.store AND s.till = c.till AND s.shift = c.shift \
                    WHERE c.store = $1 AND c.till = $2 AND c.shift BETWEEN $3 AND $4 \
                    ORDER BY c.shift, c.at_ms, c.document";

pub(super) struct DocumentRow {
    pub(super) key: DocumentKey,
    pub(super) shift: i64,
    pub(super) day: NaiveDate,
    at_ms: i64,
    /// `None` for a parked receipt, which only uses up a number.
    pub(super) document: Option<Document>,
}

impl DocumentRow {
    pub(super) fn order(&self) -> (i64, i64) {
        match self.key {
            DocumentKey::Opening => (self.shift, i64::MIN),
            DocumentKey::Receipt(_) | DocumentKey::Cash(_) => (self.shift, self.at_ms),
            DocumentKey::Closing => (self.shift, i64::MAX),
        }
    }
}

/// A page of one kind of document, in order.
pub(super) struct DocumentQueue {
    pub(super) rows: VecDeque<DocumentRow>,
    pub(super) has_more: bool,
}

pub(super) async fn load(
    reader: &DatabaseConnection,
    till: &TillSnapshot,
    cursor: &ExportCursor,
) -> anyhow::Result<[DocumentQueue; 4]> {
    type Decode = fn(&QueryResult) -> anyhow::Result<DocumentRow>;
    let page = async |query: &str, ranges: Vec<(i64, i64)>, limit: usize, decode: Decode| {
        let query = format!("{query} LIMIT $5");
        let mut rows = VecDeque::new();
        for (first, last) in ranges {
            let room = i64::try_from(limit - rows.len())?;
            let values = [till.store.as_str().into(), till.till.into(), first.into(), last.into(), room.into()];
            for row in reader.query_all_raw(sql(reader, &query, values)).await? {
                rows.push_back(decode(&row)?);
            }
            if rows.len() == limit {
                break;
            }
        }
        anyhow::Ok(DocumentQueue { has_more: rows.len() == limit, rows })
    };
    let mut cash = page(CASH, vec![(cursor.cash_from_shift, till.shift)], cursor.cash.len() + PAGE_ROWS, cash).await?;
    cash.rows.retain(|row| !matches!(row.key, DocumentKey::Cash(id) if cursor.cash.contains(&(row.shift, id))));
    Ok([
        page(OPENINGS, cursor.openings.gaps(till.shift), PAGE_ROWS, opening).await?,
        page(RECEIPTS, cursor.receipts.gaps(till.last_sequence), PAGE_ROWS, receipt).await?,
        cash,
        page(CLOSINGS, cursor.closings.gaps(till.shift - i64::from(till.shift_open)), PAGE_ROWS, closing).await?,
    ])
}

/// The sale that a return refers to.
pub(super) async fn sale(reader: &DatabaseConnection, document: &Document) -> anyhow::Result<Option<Sale>> {
    let uid = if let Document::ReceiptClosed(receipt) = document { receipt.of } else { None };
    let Some(uid) = uid else { return Ok(None) };
    let found = receipt::Entity::find_by_id(uid.0).one(reader).await?;
    found.map(|row| Ok(Sale::of(&Receipt::from_stored(&row.body)?))).transpose()
}

fn receipt(row: &QueryResult) -> anyhow::Result<DocumentRow> {
    let row = receipt::Model::from_query_result(row, "")?;
    let receipt = Receipt::from_stored(&row.body).with_context(|| format!("receipt {}", row.sequence))?;
    let document = match row.kind.as_str() {
        "parked" => None,
        "cancelled" => Some(Document::ReceiptCancelled(Box::new(ReceiptCancelled { receipt }))),
        _ => Some(Document::ReceiptClosed(Box::new(receipt))),
    };
    Ok(DocumentRow {
        key: DocumentKey::Receipt(row.sequence),
        shift: row.shift,
        day: row.business_day,
        at_ms: row.at_ms,
        document,
    })
}

fn opening(row: &QueryResult) -> anyhow::Result<DocumentRow> {
    let row = shift::Model::from_query_result(row, "")?;
    let at_ms = row.opened_ms.unwrap_or_default();
    // The row of a closed shift has the offset of its closing, and the clocks may have changed in between.
    let totals = row.totals.as_deref().and_then(|body| from_body::<ShiftTotals>(body).ok());
    let document = Some(Document::ShiftOpened(ShiftOpened {
        store: row.store.parse()?,
        till: TillId(row.till.try_into()?),
        shift: row.shift.try_into()?,
        business_day: row.business_day,
        at: totals.map_or(local_time(at_ms, row.offset_s)?, |totals| totals.opened_at.timezone().local(at_ms)),
        operator: OperatorNumber(row.operator),
        float: Money::from_minor(row.drawer_float),
    }));
    Ok(DocumentRow { key: DocumentKey::Opening, shift: row.shift, day: row.business_day, at_ms, document })
}

fn closing(row: &QueryResult) -> anyhow::Result<DocumentRow> {
    let row = shift::Model::from_query_result(row, "")?;
    let closed = row.closing.as_deref().map(from_body::<Box<ShiftClosed>>).transpose()?;
    let at_ms = row.closed_ms.unwrap_or_default();
    let document = closed.map(Document::ShiftClosed);
    Ok(DocumentRow { key: DocumentKey::Closing, shift: row.shift, day: row.business_day, at_ms, document })
}

fn cash(row: &QueryResult) -> anyhow::Result<DocumentRow> {
    let day: Option<NaiveDate> = row.try_get("", "business_day")?;
    let row = cash_movement::Model::from_query_result(row, "")?;
    let at = local_time(row.at_ms, row.offset_s)?;
    let by_sign = if row.amount < 0 { CashKind::Pickup } else { CashKind::Loan };
    let document = Some(Document::CashMoved(CashMoved {
        store: row.store.parse()?,
        till: TillId(row.till.try_into()?),
        shift: row.shift.try_into()?,
        at,
        operator: OperatorNumber(row.operator),
        amount: Money::from_minor(row.amount),
        reason: row.reason,
        kind: serde_json::from_value(row.kind.into()).unwrap_or(by_sign),
    }));
    let day = day.unwrap_or(at.date_naive());
    Ok(DocumentRow { key: DocumentKey::Cash(row.document), shift: row.shift, day, at_ms: row.at_ms, document })
}

fn local_time(at_ms: i64, offset_s: i64) -> anyhow::Result<DateTime<FixedOffset>> {
    let zone = FixedOffset::east_opt(offset_s.try_into()?).context("invalid time zone")?;
    Ok(DateTime::from_timestamp_millis(at_ms).context("invalid time")?.with_timezone(&zone))
}
