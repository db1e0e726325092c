//! A store's copy of a head office's user. `record` is JSON, `stamp` changes with it, and `last_step` is the time step
//! of the last authenticator code used here.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "office_user")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub name: String,
    pub record: String,
    pub stamp: String,
    pub last_step: i64,
}
