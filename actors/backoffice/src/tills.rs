//! The latest known state of each till.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::{QueryExt, SelectExt};
use migrations::trade::till_state::{Column, Entity};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, DatabaseConnection, DbErr, EntityTrait, ExprTrait, FromQueryResult, QueryFilter, QueryOrder,
};

use crate::net_sales::NetSales;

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
    sold: NetSales,
}

/// Sums what each till of `store` sold on a business day, by the till's number.
pub async fn sold_on(
    database: &DatabaseConnection,
    store: &str,
    day: NaiveDate,
) -> Result<BTreeMap<i64, NetSales>, DbErr> {
    let of_day = Expr::col("business_day").eq(day).and(Expr::col("store").eq(store));
    let rows: Vec<TillSalesRow> = NetSales::select(["store", "till"], of_day).fetch_rows(database).await?;
    Ok(rows.into_iter().map(|row| (row.till, row.sold)).collect())
}
