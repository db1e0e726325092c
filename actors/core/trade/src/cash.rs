//! Reads the cash that was put into a drawer or taken out of it.

use std::ops::RangeInclusive;

use chrono::NaiveDate;
use db::{Executor, QueryExt};
use domain::ids::{OperatorNumber, TillAddress};
use domain::money::Money;
use messages::v1::document::{CashKind, CashMoved};
use sea_orm::{DbErr, FromQueryResult};
use serde::Deserialize;
use serde::de::value::{Error, StrDeserializer};
use uuid::Uuid;

use crate::columns::{invalid, local_time, till_sql};

#[derive(Debug)]
pub struct StoredCashMovement {
    pub document: Uuid,
    /// This is the day of its shift, or its own date while the shift is unknown.
    pub business_day: NaiveDate,
    pub moved: CashMoved,
}

#[derive(FromQueryResult)]
struct MovementRow {
    document: Uuid,
    shift: i64,
    at_ms: i64,
    offset_s: i64,
    operator: String,
    amount: i64,
    reason: String,
    kind: String,
    business_day: Option<NaiveDate>,
}

/// Returns the first movements of these shifts, by shift and time.
pub async fn movements(
    db: &dyn Executor,
    till: &TillAddress,
    shifts: RangeInclusive<i64>,
    limit: usize,
) -> Result<Vec<StoredCashMovement>, DbErr> {
    let select = "SELECT c.*, s.business_day FROM cash_movement c \
                  LEFT JOIN shift s ON s.store = c.store AND s.till = c.till AND s.shift = c.shift \
                  WHERE c.store = $1 AND c.till = $2 AND c.shift BETWEEN $3 AND $4 \
                  ORDER BY c.shift, c.at_ms, c.document LIMIT $5";
    let values = [*shifts.start(), *shifts.end(), limit.try_into().map_err(invalid)?].map(Into::into);
    let movement = |row: MovementRow| {
        let at = local_time(row.at_ms, row.offset_s)?;
        let by_sign = if row.amount < 0 { CashKind::Pickup } else { CashKind::Loan };
        let moved = CashMoved {
            store: till.store.clone(),
            till: till.till,
            shift: row.shift.try_into().map_err(invalid)?,
            at,
            operator: OperatorNumber(row.operator),
            amount: Money::from_minor(row.amount),
            reason: row.reason,
            kind: CashKind::deserialize(StrDeserializer::<Error>::new(&row.kind)).unwrap_or(by_sign),
        };
        Ok(StoredCashMovement {
            document: row.document,
            business_day: row.business_day.unwrap_or(at.date_naive()),
            moved,
        })
    };
    till_sql(select, till, &values).fetch_rows(db).await?.into_iter().map(movement).collect()
}
