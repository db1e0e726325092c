//! The last report of a node. `body` is a `NodeReport` as MessagePack.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "node_report")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub node: String,
    pub heard_ms: i64,
    pub body: Vec<u8>,
}
