//! A marked unit that an open receipt holds. The claim expires, or is removed when the receipt ends.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "mark_claim")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub identity: String,
    pub receipt: Uuid,
    /// Who asked: a till, or its store.
    pub by_peer: String,
    pub claimed_ms: i64,
}
