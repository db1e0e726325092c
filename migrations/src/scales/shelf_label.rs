//! An item whose shelf label has gone out of date since all labels were last up to date.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "shelf_label")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub item: String,
    /// The catalogue version in which its price or name changed.
    pub version: i64,
    /// The new label is on the shelf.
    pub hung: bool,
}
