//! How much of a receipt line each return took back, in any store.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "returned_line")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub receipt: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub line: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub by_receipt: Uuid,
    pub quantity: i64,
    pub amount: i64,
}
