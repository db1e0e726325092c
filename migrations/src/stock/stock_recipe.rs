//! A row is an item's recipe from the moment `from_ms` on. `body` holds the `Recipe` as JSON.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_recipe")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub item: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub from_ms: i64,
    pub body: String,
}
