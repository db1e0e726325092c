//! A sealed batch of a server's trail; `owner` is empty for this server's own. `body` is lines of JSON, compressed,
//! encrypted, and in Base64.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "trail_batch")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub owner: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub key_id: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    pub kept_ms: i64,
    pub body: String,
}
