//! An action in the trail. `body` is a `db::trail::TrailAction` as JSON.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "trail_action")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub kept_ms: i64,
    pub area: String,
    pub redo_kind: Option<String>,
    pub redo_key: Option<String>,
    pub is_sealed: bool,
    pub restore_ms: Option<i64>,
    pub outcome: Option<String>,
    pub body: String,
}
