//! A pause that the receiver of a webhook has asked for, valid for one URL. Without `until_ms` it wants no more calls.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "delivery_pause")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub channel: String,
    pub address_hash: String,
    pub until_ms: Option<i64>,
}
