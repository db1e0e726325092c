//! Computes stores again while the head office runs: when somebody asks for it, or when receipts came back after a lost
//! disk before the recipes by which they were sold.

use std::collections::BTreeSet;

use db::json::to_json;
use db::{Executor, QueryExt};
use sea_orm::DbErr;

use crate::rows::values;
use crate::{Stock, StockError, rebuild, settings, setup};

const STALE_STORES: &str = "stale_stores";

/// Notes the stores that have sold or used anything since recipes began to hold.
pub(crate) async fn note_stale_stores(db: &dyn Executor, from_ms: i64) -> Result<(), DbErr> {
    let select = "SELECT DISTINCT store FROM stock_balance WHERE idle_since_ms >= $1";
    let mut stores: BTreeSet<String> = settings::read(db, STALE_STORES).await?;
    stores.extend(db::sql(select, values![from_ms]).fetch_column::<String>(db).await?);
    settings::write(db, STALE_STORES, to_json(&stores)).await
}

pub(crate) async fn note_all_stores(stock: &Stock) -> Result<(), DbErr> {
    let transaction = stock.begin().await?.transaction;
    settings::write(&transaction, STALE_STORES, to_json(&setup::ledger_stores(&transaction).await?)).await?;
    transaction.commit().await
}

pub(crate) async fn waiting_stores(db: &dyn Executor) -> Result<BTreeSet<String>, DbErr> {
    settings::read(db, STALE_STORES).await
}

/// Each store has a transaction of its own, so that others do not wait for a whole chain.
pub(crate) async fn recompute(stock: &Stock) -> Result<(), StockError> {
    for store in waiting_stores(&stock.database.reader).await? {
        let change = stock.begin().await?;
        let mut left = waiting_stores(&change.transaction).await?;
        if left.remove(&store) {
            Box::pin(rebuild::compute(&change, Some(&store))).await?;
            settings::write(&change.transaction, STALE_STORES, to_json(&left)).await?;
            change.transaction.commit().await?;
        }
    }
    Ok(())
}
