//! Queries on the tables other than the journal: closed and parked receipts, sold marked units, returned lines.

use chrono::{Days, NaiveDate, NaiveTime};
use db::writes::Writes;
use db::{Executor, QueryExt, SelectExt};
use domain::ids::ReceiptId;
use domain::quantity::Quantity;
use messages::v1::receipt as v1;
use migrations::till::receipt::{self, Column};
use migrations::till::{put_aside, returned};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect, Select};

use super::{EndedReceipt, decode, signed, unreadable, unsigned};

/// A receipt's business day is at most this many days ahead of its timestamp.
const BUSINESS_DAY_AHEAD_MAX: u64 = 2;
/// The driver cannot bind a larger limit.
const LIMIT_MAX: u64 = i64::MAX.unsigned_abs();

/// A receipt that was parked at this till.
pub(crate) struct ParkedEntry {
    pub(crate) name: String,
    pub(crate) receipt: v1::Receipt,
}

#[derive(FromQueryResult)]
struct FiscalRow {
    fiscal_device: String,
    fiscal_number: i64,
}

#[derive(FromQueryResult)]
struct EndedRow {
    kind: String,
    body: Vec<u8>,
}

impl EndedRow {
    fn decode(self) -> Result<EndedReceipt, DbErr> {
        Ok(EndedReceipt { receipt: decode(&self.body)?, kind: self.kind })
    }
}

/// Reads a receipt of this till that was closed.
pub(crate) async fn receipt(connection: &dyn Executor, uid: ReceiptId) -> Result<Option<v1::Receipt>, DbErr> {
    first_receipt(connection, select_closed().filter(Column::Uid.eq(uid.to_string()))).await
}

pub(crate) async fn receipt_by_number(connection: &dyn Executor, sequence: u64) -> Result<Option<v1::Receipt>, DbErr> {
    first_receipt(connection, select_closed().filter(Column::Sequence.eq(signed(sequence)?))).await
}

/// Reads the closed receipt with this number, or without one the last.
pub(crate) async fn closed_or_last(
    connection: &dyn Executor,
    sequence: Option<u64>,
) -> Result<Option<v1::Receipt>, DbErr> {
    match sequence {
        Some(sequence) => receipt_by_number(connection, sequence).await,
        None => Ok(last_closed(connection, 1).await?.pop()),
    }
}

pub(crate) async fn receipt_by_fiscal(
    connection: &dyn Executor,
    device: &str,
    number: u32,
) -> Result<Option<v1::Receipt>, DbErr> {
    let select =
        select_closed().filter(Column::FiscalNumber.eq(i64::from(number))).filter(Column::FiscalDevice.eq(device));
    first_receipt(connection, select).await
}

fn select_closed() -> Select<receipt::Entity> {
    receipt::Entity::find().select_only().column(Column::Body).filter(Column::Kind.is_in(["sale", "return"]))
}

async fn first_receipt(
    connection: &dyn Executor,
    bodies: Select<receipt::Entity>,
) -> Result<Option<v1::Receipt>, DbErr> {
    bodies.fetch_value::<Vec<u8>>(connection).await?.as_deref().map(decode).transpose()
}

async fn all_receipts(connection: &dyn Executor, bodies: Select<receipt::Entity>) -> Result<Vec<v1::Receipt>, DbErr> {
    bodies.fetch_column::<Vec<u8>>(connection).await?.iter().map(|body| decode(body)).collect()
}

fn select_ended() -> Select<receipt::Entity> {
    receipt::Entity::find().select_only().columns([Column::Kind, Column::Body])
}

pub(crate) async fn ended(connection: &dyn Executor, uid: ReceiptId) -> Result<Option<EndedReceipt>, DbErr> {
    let select = select_ended().filter(Column::Uid.eq(uid.to_string()));
    select.fetch_row(connection).await?.map(EndedRow::decode).transpose()
}

pub(crate) async fn last_ended(connection: &dyn Executor) -> Result<Option<EndedReceipt>, DbErr> {
    let select = select_ended().order_by_desc(Column::Sequence).limit(1);
    select.fetch_row(connection).await?.map(EndedRow::decode).transpose()
}

pub(crate) async fn ended_after(
    connection: &dyn Executor,
    sequence: u64,
    limit: u64,
) -> Result<Vec<EndedReceipt>, DbErr> {
    let select = select_ended()
        .filter(Column::Sequence.gt(i64::try_from(sequence).unwrap_or(i64::MAX)))
        .order_by_asc(Column::Sequence)
        .limit(limit.min(LIMIT_MAX));
    select.fetch_rows(connection).await?.into_iter().map(EndedRow::decode).collect()
}

/// Deletes those of the oldest `limit` receipts that ended before `before_ms`, but never the last receipt.
pub(crate) async fn delete_expired_receipts(writes: &mut Writes<'_>, before_ms: i64, limit: i64) -> Result<(), DbErr> {
    let sql = "DELETE FROM receipt WHERE sequence IN \
        (SELECT sequence FROM (SELECT sequence, at_ms FROM receipt ORDER BY sequence LIMIT $1) WHERE at_ms < $2) \
        AND sequence < (SELECT MAX(sequence) FROM receipt)";
    writes.add(db::sql(sql, [limit.into(), before_ms.into()])).await
}

/// Returns the device and the number of the last fiscal document, as the pair that `RecoveredDocuments` stores.
pub(crate) async fn last_fiscal(connection: &dyn Executor) -> Result<Option<(String, u32)>, DbErr> {
    let select = receipt::Entity::find()
        .select_only()
        .columns([Column::FiscalDevice, Column::FiscalNumber])
        .filter(Column::FiscalNumber.is_not_null())
        .order_by_desc(Column::Sequence)
        .limit(1);
    let Some(row) = select.fetch_row::<FiscalRow>(connection).await? else { return Ok(None) };
    Ok(Some((row.fiscal_device, u32::try_from(row.fiscal_number).map_err(unreadable)?)))
}

/// Reads the receipts that were closed last, newest first.
pub(crate) async fn last_closed(connection: &dyn Executor, limit: u64) -> Result<Vec<v1::Receipt>, DbErr> {
    all_receipts(connection, select_closed().order_by_desc(Column::Sequence).limit(limit.min(LIMIT_MAX))).await
}

/// Reads receipts that were closed after this number, oldest first.
pub(crate) async fn closed_after(
    connection: &dyn Executor,
    sequence: u64,
    limit: u64,
) -> Result<Vec<v1::Receipt>, DbErr> {
    let select = select_closed().filter(Column::Sequence.gt(signed(sequence)?)).order_by_asc(Column::Sequence);
    all_receipts(connection, select.limit(limit.min(LIMIT_MAX))).await
}

/// Returns the number of a receipt that precedes all those of this business day. It errs early by a few days, so that
/// late shifts and the time of day do not matter.
pub(crate) async fn last_before(connection: &dyn Executor, day: NaiveDate) -> Result<u64, DbErr> {
    let before = day - Days::new(BUSINESS_DAY_AHEAD_MAX);
    let sql = "SELECT MAX(sequence) FROM receipt WHERE at_ms < $1";
    let before_ms = before.and_time(NaiveTime::MIN).and_utc().timestamp_millis();
    db::sql(sql, [before_ms.into()]).fetch_value(connection).await?.map_or(Ok(0), unsigned)
}

/// Returns how many times a receipt was reprinted.
pub(crate) async fn copies(connection: &dyn Executor, sequence: u64) -> Result<u32, DbErr> {
    let select = receipt::Entity::find_by_id(signed(sequence)?).select_only().column(Column::Copies);
    u32::try_from(select.fetch_value::<i64>(connection).await?.unwrap_or(0)).map_err(unreadable)
}

/// Reads receipts parked here and not yet recalled, oldest first, with their names.
pub(crate) async fn parked(connection: &dyn Executor) -> Result<Vec<ParkedEntry>, DbErr> {
    let select = put_aside::Entity::find().filter(put_aside::Column::Taken.eq(0)).order_by_asc(put_aside::Column::AtMs);
    let rows = select.fetch_all(connection).await?;
    rows.into_iter().map(|row| Ok(ParkedEntry { name: row.name, receipt: decode(&row.body)? })).collect()
}

pub(crate) async fn parked_name(connection: &dyn Executor, uid: ReceiptId) -> Result<Option<String>, DbErr> {
    Ok(put_aside::Entity::find_by_id(uid.to_string()).fetch_optional(connection).await?.map(|row| row.name))
}

/// Whether this parked receipt was recalled at this till.
pub(crate) async fn was_recalled(connection: &dyn Executor, uid: ReceiptId) -> Result<bool, DbErr> {
    let recalled = put_aside::Entity::find_by_id(uid.to_string()).filter(put_aside::Column::Taken.eq(1));
    Ok(recalled.fetch_count(connection).await? > 0)
}

/// Returns the receipt by which this till sold the unit.
pub(crate) async fn mark_sold(connection: &dyn Executor, identity: &str) -> Result<Option<String>, DbErr> {
    db::sql("SELECT receipt FROM mark_sold WHERE identity = $1", [identity.into()]).fetch_value(connection).await
}

/// Lists the lines of a sale that this till has taken back.
pub(crate) async fn returned(connection: &dyn Executor, of: ReceiptId) -> Result<Vec<v1::ReturnedLine>, DbErr> {
    let rows =
        returned::Entity::find().filter(returned::Column::OfUid.eq(of.to_string())).fetch_all(connection).await?;
    rows.iter()
        .map(|row| {
            Ok(v1::ReturnedLine {
                line: u32::try_from(row.line).map_err(unreadable)?,
                quantity: Quantity::from_thousandths(row.quantity),
                by: ReceiptId(row.by_uid.parse().map_err(unreadable)?),
            })
        })
        .collect()
}
