//! The print job of the kitchen ticket `id`, last stored at `at_ms`. Open jobs are read at a start; the others stay for
//! a while, so that a repeated ticket is recognised.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "job")]
pub struct Model {
    #[sea_orm(primary_key)]
    pub position: i64,
    pub id: String,
    pub is_open: bool,
    pub at_ms: i64,
    pub body: Vec<u8>,
}
