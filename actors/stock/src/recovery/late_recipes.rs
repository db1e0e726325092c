//! After a lost disk, receipts may be back before the recipes by which they were sold. Their stores are then computed again.

use std::collections::BTreeSet;

use db::json::to_json;
use db::{Executor, QueryExt};
use sea_orm::DbErr;

use crate::rows::values;
use crate::{Stock, StockError, rebuild, settings};

const STALE_STORES: &str = "stale_stores";

/// Notes the stores that have sold or used anything since recipes began to hold.
pub(crate) async fn note_stale_stores(db: &dyn Executor, from_ms: i64) -> Result<(), DbErr> {
    let select = "SELECT DISTINCT store FROM stock_balance WHERE idle_since_ms >= $1";
    let mut stores: BTreeSet<String> = settings::read(db, STALE_STORES).await?;
    stores.extend(db::sql(select, values![from_ms]).fetch_column::<String>(db).await?);
    settings::write(db, STALE_STORES, to_json(&stores)).await
}

/// Each store has a transaction of its own, so that others do not wait for a whole chain.
pub(super) async fn recompute(stock: &Stock) -> Result<(), StockError> {
    let stale: BTreeSet<String> = settings::read(&stock.database.reader, STALE_STORES).await?;
    let mut left = stale.clone();
    for store in &stale {
        let change = stock.begin().await?;
        Box::pin(rebuild::compute(&change, Some(store))).await?;
        left.remove(store);
        settings::write(&change.transaction, STALE_STORES, to_json(&left)).await?;
        change.transaction.commit().await?;
    }
    Ok(())
}
