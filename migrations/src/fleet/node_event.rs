//! An event of this server or of a node below it. `unsent` is 1 while it waits to be passed on to the head office.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "node_event")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub at_ms: i64,
    pub node: String,
    pub store: String,
    pub kind: String,
    pub subject: String,
    pub who: String,
    pub why: String,
    pub unsent: i64,
}
