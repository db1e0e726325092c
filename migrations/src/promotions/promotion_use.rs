//! A row is a use that a receipt holds or has taken. `place` is the receipt's number, or empty while it is open.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "promotion_use")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub receipt: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub key: String,
    pub place: String,
}
