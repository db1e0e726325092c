//! A row says which receipts of a till the stock ledger has seen and posted. `seen` and `posted` hold a `NumberSet` as
//! JSON.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_cursor")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub till: i64,
    pub version: i64,
    pub seen: String,
    pub posted: String,
}
