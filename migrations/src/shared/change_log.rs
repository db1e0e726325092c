//! An entry in the log of changes. `fields` is JSON, with the old and the new value of each field.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "change_log")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub at_ms: i64,
    pub who: String,
    pub area: String,
    pub subject: String,
    pub name: String,
    pub store: String,
    pub action: String,
    pub fields: String,
}
