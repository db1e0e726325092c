//! An article in a label scale's memory, as a digest of all its fields. Without a digest its contents are unknown.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "scale_article")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub scale: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub plu: i64,
    pub digest: Option<i64>,
}
