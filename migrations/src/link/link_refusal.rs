//! Refused connections: one row per minute, peer and reason, with a count.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "link_refusal")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub minute_ms: i64,
    /// The address it came from, and the name it gave if it gave one.
    #[sea_orm(primary_key, auto_increment = false)]
    pub peer: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub reason: String,
    pub count: i64,
    /// The message of the first refusal.
    pub sentence: String,
}
