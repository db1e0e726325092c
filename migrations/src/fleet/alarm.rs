//! An alarm that is raised now. `announced` is 0 or 1, and `acknowledged_by` is empty until somebody has seen to it.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "alarm")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub node: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub kind: String,
    pub detail: String,
    pub since_ms: i64,
    pub announced: i64,
    pub acknowledged_by: String,
}
