//! UNDOCUMENTED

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
