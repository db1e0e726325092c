//! The latest known state of each till.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use migrations::trade::till_state::{Column, Entity};
use sea_orm::{DatabaseConnection, DbErr, EntityTrait, QueryOrder};

use crate::days::TillDaySales;

pub use migrations::trade::till_state::Model as TillState;

/// By store and till.
pub async fn states(database: &DatabaseConnection) -> Result<Vec<TillState>, DbErr> {
    Entity::find().order_by_asc(Column::Store).order_by_asc(Column::Till).all(database).await
}

/// What each till of `store` sold on a business day, by the till's number.
pub async fn sold_on(
    database: &DatabaseConnection,
    store: &str,
    day: NaiveDate,
) -> Result<BTreeMap<i64, TillDaySales>, DbErr> {
    let select = "SELECT till, CAST(SUM(receipts) AS BIGINT), CAST(SUM(sales) AS BIGINT), CAST(SUM(returns) AS BIGINT) \
                  FROM sales_hour WHERE business_day = $1 AND store = $2 GROUP BY till";
    let rows: Vec<(i64, i64, i64, i64)> = db::scratch::rows(database, select, [day.into(), store.into()]).await?;
    Ok(rows
        .into_iter()
        .map(|(till, receipts, sales, returns)| (till, TillDaySales { receipts, sales, returns }))
        .collect())
}
