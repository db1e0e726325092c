//! The digests of an item's code and of what its shelf label should say.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "shelf_label_digest")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub item: i64,
    pub label: i64,
}
