//! Queries on the tables other than the journal: closed and parked receipts, sold marked units, returned lines.

use chrono::{Days, NaiveDate, NaiveTime};
use domain::ids::ReceiptId;
use domain::quantity::Quantity;
use messages::v1::receipt as v1;
use sea_orm::{ConnectionTrait, DbErr, Value};

use super::{body, signed, statement, unreadable};

/// A receipt's business day is at most this many days ahead of its timestamp.
const BUSINESS_DAY_AHEAD_MAX: u64 = 2;

/// A receipt of this till that was closed.
pub(crate) async fn receipt(connection: &impl ConnectionTrait, uid: ReceiptId) -> Result<Option<v1::Receipt>, DbErr> {
    closed(connection, "uid = $1", [uid.to_string().into()]).await
}

pub(crate) async fn receipt_by_number(
    connection: &impl ConnectionTrait,
    sequence: u64,
) -> Result<Option<v1::Receipt>, DbErr> {
    closed(connection, "sequence = $1", [signed(sequence)?.into()]).await
}

pub(crate) async fn receipt_by_fiscal(
    connection: &impl ConnectionTrait,
    device: &str,
    number: u32,
) -> Result<Option<v1::Receipt>, DbErr> {
    closed(connection, "fiscal_number = $1 AND fiscal_device = $2", [i64::from(number).into(), device.into()]).await
}

async fn closed(
    connection: &impl ConnectionTrait,
    by: &str,
    values: impl IntoIterator<Item = Value>,
) -> Result<Option<v1::Receipt>, DbErr> {
    let sql = format!("SELECT body FROM receipt WHERE {by} AND kind IN ('sale', 'return')");
    connection.query_one_raw(statement(&sql, values)).await?.map(|row| body(&row)).transpose()
}

/// The last fiscal document that is known here: its storage and its number.
pub(crate) async fn last_fiscal(connection: &impl ConnectionTrait) -> Result<Option<(String, u32)>, DbErr> {
    let sql = "SELECT fiscal_device, fiscal_number FROM receipt WHERE fiscal_number IS NOT NULL \
               ORDER BY sequence DESC LIMIT 1";
    let row = connection.query_one_raw(statement(sql, [])).await?;
    row.map(|row| {
        let number = u32::try_from(row.try_get::<i64>("", "fiscal_number")?).map_err(unreadable)?;
        Ok((row.try_get("", "fiscal_device")?, number))
    })
    .transpose()
}

/// The receipts that were closed last, newest first.
pub(crate) async fn last_closed(connection: &impl ConnectionTrait, limit: u64) -> Result<Vec<v1::Receipt>, DbErr> {
    let sql = "SELECT body FROM receipt WHERE kind IN ('sale', 'return') ORDER BY sequence DESC LIMIT $1";
    connection.query_all_raw(statement(sql, [signed(limit)?.into()])).await?.iter().map(body).collect()
}

/// Receipts that were closed after this number, oldest first.
pub(crate) async fn closed_after(
    connection: &impl ConnectionTrait,
    sequence: u64,
    limit: u64,
) -> Result<Vec<v1::Receipt>, DbErr> {
    let sql = "SELECT body FROM receipt WHERE kind IN ('sale', 'return') AND sequence > $1 ORDER BY sequence LIMIT $2";
    let values = [signed(sequence)?.into(), signed(limit)?.into()];
    connection.query_all_raw(statement(sql, values)).await?.iter().map(body).collect()
}

/// The number of a receipt that precedes all those of this business day. It errs early by a few days, so that late
/// shifts and the time of day do not matter.
pub(crate) async fn last_before(connection: &impl ConnectionTrait, day: NaiveDate) -> Result<u64, DbErr> {
    let before = day - Days::new(BUSINESS_DAY_AHEAD_MAX);
    let sql = "SELECT COALESCE(MAX(sequence), 0) AS last FROM receipt WHERE at_ms < $1";
    let before_ms = before.and_time(NaiveTime::MIN).and_utc().timestamp_millis();
    let row = connection.query_one_raw(statement(sql, [before_ms.into()])).await?;
    row.map_or(Ok(0), |row| u64::try_from(row.try_get::<i64>("", "last")?).map_err(unreadable))
}

/// How many times a receipt was reprinted.
pub(crate) async fn copies(connection: &impl ConnectionTrait, sequence: u64) -> Result<u32, DbErr> {
    let sql = "SELECT copies FROM receipt WHERE sequence = $1";
    let row = connection.query_one_raw(statement(sql, [signed(sequence)?.into()])).await?;
    row.map_or(Ok(0), |row| u32::try_from(row.try_get::<i64>("", "copies")?).map_err(unreadable))
}

/// Receipts parked here and not yet recalled, oldest first, with their names.
pub(crate) async fn parked(connection: &impl ConnectionTrait) -> Result<Vec<(String, v1::Receipt)>, DbErr> {
    let sql = "SELECT name, body FROM put_aside WHERE taken = 0 ORDER BY at_ms";
    let rows = connection.query_all_raw(statement(sql, [])).await?;
    rows.iter().map(|row| Ok((row.try_get("", "name")?, body(row)?))).collect()
}

/// Whether this parked receipt was recalled at this till.
pub(crate) async fn was_recalled(connection: &impl ConnectionTrait, uid: ReceiptId) -> Result<bool, DbErr> {
    let sql = "SELECT 1 FROM put_aside WHERE uid = $1 AND taken = 1";
    Ok(connection.query_one_raw(statement(sql, [uid.to_string().into()])).await?.is_some())
}

/// The receipt by which this till sold the unit.
pub(crate) async fn mark_sold(connection: &impl ConnectionTrait, identity: &str) -> Result<Option<String>, DbErr> {
    let sql = "SELECT receipt FROM mark_sold WHERE identity = $1";
    let row = connection.query_one_raw(statement(sql, [identity.into()])).await?;
    row.map(|row| row.try_get("", "receipt")).transpose()
}

/// What this till has taken back from a sale: line, quantity and return receipt.
pub(crate) async fn returned(connection: &impl ConnectionTrait, of: ReceiptId) -> Result<Vec<v1::ReturnedLine>, DbErr> {
    let sql = "SELECT line, by_uid, quantity FROM returned WHERE of_uid = $1";
    let rows = connection.query_all_raw(statement(sql, [of.to_string().into()])).await?;
    rows.iter()
        .map(|row| {
            let by: String = row.try_get("", "by_uid")?;
            Ok(v1::ReturnedLine {
                line: u32::try_from(row.try_get::<i64>("", "line")?).map_err(unreadable)?,
                quantity: Quantity::from_thousandths(row.try_get("", "quantity")?),
                by: ReceiptId(by.parse().map_err(unreadable)?),
            })
        })
        .collect()
}
