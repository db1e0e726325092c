//! UNDOCUMENTED

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_article")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub supplier: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub article: String,
    pub item: String,
}
