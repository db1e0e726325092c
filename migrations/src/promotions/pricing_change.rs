//! A row is one line of the history of a promotion, a price document or the groups. `changes` holds the old and the new
//! value of each changed field as JSON.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "pricing_change")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub kind: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    pub at: String,
    pub who: String,
    pub action: String,
    pub changes: String,
}
