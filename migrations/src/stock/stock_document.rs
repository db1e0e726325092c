//! A row is a stock document, with `amount` in minor units. `body` holds all of it as JSON, which for a long one is
//! compressed with Zstandard and written in Base64.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_document")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: i64,
    pub store: String,
    pub kind: String,
    pub number: i64,
    pub state: String,
    pub day: Date,
    pub party: String,
    pub reference: String,
    pub basis: i64,
    pub replaces: i64,
    pub is_open: bool,
    pub lines: i64,
    pub amount: i64,
    pub body: String,
}
