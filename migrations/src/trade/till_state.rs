//! The latest known state of a till, so that a page never has to search receipts for it.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "till_state")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub till: i64,
    pub last_sequence: i64,
    pub last_receipt_ms: i64,
    pub last_total: i64,
    pub shift: i64,
    pub shift_open: bool,
    pub operator: Option<String>,
}
