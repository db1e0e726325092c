//! A row says how a store buys an item; an empty `store` is the chain. `price`, `pack` and `least_stock` are in
//! thousandths.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_terms")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub item: String,
    pub supplier: Option<String>,
    pub price: Option<i64>,
    pub pack: Option<i64>,
    pub least_stock: Option<i64>,
}
