//! Reads what tills have noted for the loss-prevention report.

use db::{Executor, QueryExt};
use domain::ids::{OperatorNumber, ReceiptId, TillAddress};
use domain::money::Money;
use messages::v1::document::{AuditKind, AuditNoted};
use migrations::trade::audit;
use sea_orm::DbErr;
use serde::Deserialize;
use serde::de::value::{Error, StrDeserializer};
use uuid::Uuid;

use crate::columns::{invalid, local_time, till_sql};

#[derive(Debug)]
pub struct StoredNote {
    pub document: Uuid,
    pub noted: AuditNoted,
}

/// Returns the first notes of a shift, by time.
pub async fn notes(db: &dyn Executor, till: &TillAddress, shift: i64, limit: usize) -> Result<Vec<StoredNote>, DbErr> {
    let select = "SELECT * FROM audit WHERE store = $1 AND till = $2 AND shift = $3 ORDER BY at_ms, document LIMIT $4";
    let limit = i64::try_from(limit).map_err(invalid)?;
    let rows: Vec<audit::Model> = till_sql(select, till, &[shift.into(), limit.into()]).fetch_rows(db).await?;
    rows.into_iter().map(|row| note_from_row(till, row)).collect()
}

fn note_from_row(till: &TillAddress, row: audit::Model) -> Result<StoredNote, DbErr> {
    let noted = AuditNoted {
        store: till.store.clone(),
        till: till.till,
        shift: row.shift.try_into().map_err(invalid)?,
        at: local_time(row.at_ms, row.offset_s)?,
        kind: AuditKind::deserialize(StrDeserializer::<Error>::new(&row.kind)).map_err(invalid)?,
        operator: OperatorNumber(row.operator),
        subject: row.subject,
        reason: row.reason,
        item: None,
        approver: row.approver.map(OperatorNumber),
        amount: row.amount.map(Money::from_minor),
        receipt: row.receipt.map(ReceiptId),
        business_day: Some(row.business_day),
    };
    Ok(StoredNote { document: row.document, noted })
}
