//! Parked documents that an operator put away for good. `id` is the document's UUID as text, and `body` is as it was
//! received.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "parked_away")]
pub struct Model {
    pub store: String,
    pub till: i64,
    pub sequence: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub type_id: i64,
    pub body: Vec<u8>,
}
