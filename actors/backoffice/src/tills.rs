//! The latest known state of each till.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::{QueryExt, SelectExt};
use migrations::trade::till_state::{Column, Entity};
use sea_orm::{ColumnTrait, DatabaseConnection, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder};

use crate::days::TillDaySales;

pub use migrations::trade::till_state::Model as TillState;

/// Reads all states in the order of store and till.
pub async fn states(database: &DatabaseConnection) -> Result<Vec<TillState>, DbErr> {
    Entity::find().order_by_asc(Column::Store).order_by_asc(Column::Till).fetch_all(database).await
}

/// Reads the states of one store's tills, in no order.
pub async fn states_in(database: &DatabaseConnection, store: &str) -> Result<Vec<TillState>, DbErr> {
    Entity::find().filter(Column::Store.eq(store)).fetch_all(database).await
}

#[derive(FromQueryResult)]
struct TillSalesRow {
    till: i64,
    #[sea_orm(nested)]
    sold: TillDaySales,
}

/// Sums what each till of `store` sold on a business day, by the till's number.
pub async fn sold_on(
    database: &DatabaseConnection,
    store: &str,
    day: NaiveDate,
) -> Result<BTreeMap<i64, TillDaySales>, DbErr> {
    let select = "SELECT till, CAST(SUM(receipts) AS BIGINT) AS receipts, CAST(SUM(sales) AS BIGINT) AS sales, \
                  CAST(SUM(returns) AS BIGINT) AS returns \
                  FROM sales_hour WHERE business_day = $1 AND store = $2 GROUP BY till";
    let rows: Vec<TillSalesRow> = db::sql(select, [day.into(), store.into()]).fetch_rows(database).await?;
    Ok(rows.into_iter().map(|row| (row.till, row.sold)).collect())
}
