//! A row holds a store's stock value in minor units, and how many of its items are in stock or negative. `since_ms` is
//! NULL while the store keeps no stock.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_store")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    pub since_ms: Option<i64>,
    pub average: i64,
    pub fifo: i64,
    pub in_stock: i64,
    pub negative: i64,
}
