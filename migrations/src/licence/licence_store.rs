//! A store's share of the licensed seats.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "licence_store")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    /// When its allotment ends. Null once the seats are back in the pool.
    pub until_ms: Option<i64>,
    /// JSON.
    pub body: String,
}
