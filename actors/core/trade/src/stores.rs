//! Lists the stores and tills that have reported anything.

use std::collections::BTreeMap;

use db::{Executor, QueryExt};
use domain::ids::{StoreId, TillAddress};
use messages::v1::exchange::FIRST_FOREIGN_TILL;
use migrations::trade::till_state::{Column, Entity};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect};

use crate::columns::{store_id, till_address};

/// Returns the stores in the order of their codes.
pub async fn all(db: &dyn Executor) -> Result<Vec<StoreId>, DbErr> {
    let select = Entity::find().select_only().column(Column::Store).distinct().order_by_asc(Column::Store);
    select.fetch_column::<String>(db).await?.iter().map(|code| store_id(code)).collect()
}

/// Returns every till with the number of its last receipt, or 0. Backups of older releases have these columns too.
pub async fn last_receipts(db: &dyn Executor) -> Result<BTreeMap<TillAddress, i64>, DbErr> {
    #[derive(FromQueryResult)]
    struct NumberRow {
        store: String,
        till: i64,
        last_sequence: i64,
    }

    let select = Entity::find().select_only().columns([Column::Store, Column::Till, Column::LastSequence]);
    let rows: Vec<NumberRow> = select.fetch_rows(db).await?;
    rows.into_iter().map(|row| Ok((till_address(&row.store, row.till)?, row.last_sequence))).collect()
}

#[derive(Clone, Debug)]
pub struct TradingTill {
    pub address: TillAddress,
    pub last_receipt_ms: i64,
    pub shift_open: bool,
}

/// Lists the tills that have ever opened a shift, except those of other systems.
pub async fn own_tills(db: &dyn Executor) -> Result<Vec<TradingTill>, DbErr> {
    #[derive(FromQueryResult)]
    struct TillRow {
        store: String,
        till: i64,
        last_receipt_ms: i64,
        shift_open: bool,
    }

    let own = Entity::find().filter(Column::Till.lt(i64::from(FIRST_FOREIGN_TILL.0))).filter(Column::Shift.gt(0_i64));
    let select = own.select_only().columns([Column::Store, Column::Till, Column::LastReceiptMs, Column::ShiftOpen]);
    let rows: Vec<TillRow> = select.fetch_rows(db).await?;
    rows.into_iter()
        .map(|row| {
            let address = till_address(&row.store, row.till)?;
            Ok(TradingTill { address, last_receipt_ms: row.last_receipt_ms, shift_open: row.shift_open })
        })
        .collect()
}
