//! A restore of this database from a backup.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "node_restore")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub at_ms: i64,
    pub backup_ms: Option<i64>,
    pub is_complete: bool,
    pub reviewed_by: Option<String>,
}
