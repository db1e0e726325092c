//! A receipt that has ended at this till, of the `kind` "sale", "return", "cancelled" or "parked". `total` is in minor
//! units, and `body` is the receipt, which may be compressed.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "receipt")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub sequence: i64,
    pub uid: String,
    pub shift: i64,
    pub kind: String,
    pub at_ms: i64,
    pub total: i64,
    pub body: Vec<u8>,
    pub fiscal_device: Option<String>,
    pub fiscal_number: Option<i64>,
    pub copies: i64,
}
