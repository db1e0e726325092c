//! The head office's latest order to revoke each node that this server has carried out. `ordered_ms` only tells orders
//! apart, so that none is carried out twice.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "node_revocation")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub name: String,
    pub ordered_ms: i64,
}
