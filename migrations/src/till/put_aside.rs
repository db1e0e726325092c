//! A receipt that was parked or recalled at this till; `taken` becomes 1 when it is recalled. `body` is the receipt, or
//! empty if another till parked it.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "put_aside")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub uid: String,
    pub taken: i64,
    pub at_ms: i64,
    pub name: String,
    pub body: Vec<u8>,
}
