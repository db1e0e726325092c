//! A row is one item's stock in one store: its quantity in thousandths, and its value in minor units by both cost
//! methods. `balance` holds the whole `StockBalance` as MessagePack.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_balance")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub item: String,
    pub quantity: i64,
    pub average: i64,
    pub fifo: i64,
    pub idle_since_ms: i64,
    pub expires: Option<Date>,
    pub balance: Vec<u8>,
}
