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

impl MovementRow {
    fn into_movement(self, till: &TillAddress) -> Result<StoredCashMovement, DbErr> {
        let at = local_time(self.at_ms, self.offset_s)?;
        let kind_by_sign = if self.amount < 0 { CashKind::Pickup } else { CashKind::Loan };
        let moved = CashMoved {
            store: till.store.clone(),
            till: till.till,
            shift: self.shift.try_into().map_err(invalid)?,
            at,
            operator: OperatorNumber(self.operator),
            amount: Money::from_minor(self.amount),
            reason: self.reason,
            kind: CashKind::deserialize(StrDeserializer::<Error>::new(&self.kind)).unwrap_or(kind_by_sign),
        };
        Ok(StoredCashMovement {
            document: self.document,
            business_day: self.business_day.unwrap_or(at.date_naive()),
            moved,
        })
    }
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
    let limit = i64::try_from(limit).map_err(invalid)?;
    let values = [(*shifts.start()).into(), (*shifts.end()).into(), limit.into()];
    let rows: Vec<MovementRow> = till_sql(select, till, &values).fetch_rows(db).await?;
    rows.into_iter().map(|row| row.into_movement(till)).collect()
}
