//! A time during which the alarms of a node, and of a store's tills, are not announced. An empty `kind` means every
//! kind.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "alarm_silence")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub node: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub kind: String,
    pub until_ms: i64,
    pub who: String,
    pub why: String,
}
