//! UNDOCUMENTED

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_scan")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub document: i64,
    pub code: String,
    pub quantity: i64,
    pub at_ms: i64,
    pub who: String,
}
