//! A user's saved report. `body` has its parameters and schedule as JSON, and `due_ms` is when it is made next.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "saved_report")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub owner: String,
    pub body: String,
    pub due_ms: Option<i64>,
    pub error: String,
}
