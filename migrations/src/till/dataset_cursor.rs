//! The version up to which a till's catalogue holds a dataset. A dataset that is stored in another `layout` is loaded
//! again.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "dataset_cursor")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub dataset: String,
    pub version: i64,
    pub layout: i64,
}
