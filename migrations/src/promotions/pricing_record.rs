//! A row is a promotion or a price document, which `body` holds as JSON. `from_at` and `until_at` are local times, or
//! empty for an open end.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "pricing_record")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub kind: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: i64,
    pub name: String,
    pub state: String,
    pub from_at: String,
    pub until_at: String,
    pub body: String,
}
