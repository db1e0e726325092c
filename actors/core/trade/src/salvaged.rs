//! Finds the receipts that a store has taken from another disk. Their numbers may be below those that a reader has seen,
//! and their till does not have them.

use db::{Executor, QueryExt};
use domain::ids::TillAddress;
use sea_orm::{DbErr, FromQueryResult};

use crate::columns::till_sql;
use crate::receipts::{COLUMNS, StoredReceipt};

#[derive(FromQueryResult)]
pub struct SalvagedReceipt {
    /// It counts from 1, in the order in which they were taken.
    pub number: i64,
    pub till: i64,
    #[sea_orm(nested)]
    pub receipt: StoredReceipt,
}

/// Lists up to `limit` of those that were taken after the one with this number.
pub async fn after(db: &dyn Executor, number: i64, limit: usize) -> Result<Vec<SalvagedReceipt>, DbErr> {
    let select = format!(
        "SELECT s.number, till, {COLUMNS} FROM salvaged_receipt s JOIN receipt USING (store, till, sequence) \
         WHERE s.number > $1 ORDER BY s.number LIMIT {limit}"
    );
    db::sql(select, [number.into()]).fetch_rows(db).await
}

/// Lists up to `limit` of one shift that come after the receipt with the number `sequence`.
pub async fn of_shift(
    db: &dyn Executor,
    till: &TillAddress,
    shift: i64,
    sequence: i64,
    limit: usize,
) -> Result<Vec<StoredReceipt>, DbErr> {
    // The `+ 0` keeps SQLite from reading all receipts of the till.
    let select = format!(
        "SELECT {COLUMNS} FROM receipt WHERE store = $1 AND till = $2 AND shift + 0 = $3 AND sequence IN \
         (SELECT sequence FROM salvaged_receipt WHERE store = $1 AND till = $2 AND sequence > $4) \
         ORDER BY sequence LIMIT {limit}"
    );
    till_sql(&select, till, &[shift.into(), sequence.into()]).fetch_rows(db).await
}
