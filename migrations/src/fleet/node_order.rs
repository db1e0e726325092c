//! An order on its way to a node. `body` is a `NodeOrder` and `outcome` its result, both as MessagePack.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "node_order")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub expires_ms: i64,
    pub body: Vec<u8>,
    pub outcome: Option<Vec<u8>>,
}
