//! A live record of a restaurant, such as an open order, a kitchen ticket or the menu, as MessagePack. `position` is
//! the order in which records were first stored.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "record")]
pub struct Model {
    #[sea_orm(primary_key)]
    pub position: i64,
    pub kind: String,
    pub id: String,
    pub body: Vec<u8>,
}
