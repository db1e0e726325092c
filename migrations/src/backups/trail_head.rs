//! The single row with the key that seals this server's trail. Batches up to the number `pruned_to` were deleted for
//! their age.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "trail_head")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: i64,
    pub key_id: String,
    pub secret: Vec<u8>,
    pub pruned_to: i64,
}
