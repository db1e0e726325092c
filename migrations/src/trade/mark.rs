//! A marked unit, and the last known receipt from any store that sold or returned it.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "mark")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub identity: String,
    /// "sold" or "returned".
    pub state: String,
    pub receipt: Uuid,
    pub store: String,
    pub till: i64,
    pub sequence: i64,
    pub at_ms: i64,
}
