//! What a store knows of one of its label scales.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "scale")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub name: String,
    /// Protocol and address. If they change, what is known about the scale's memory no longer applies.
    pub device: String,
    /// The scale has been cleared once, so it holds only what this server wrote.
    pub begun: bool,
    /// An operator emptied the scale on purpose.
    pub paused: bool,
    pub keys_digest: Option<i64>,
    pub checked_ms: Option<i64>,
}
