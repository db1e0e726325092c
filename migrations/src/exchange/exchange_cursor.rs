//! How far a till's documents were exported to a partner. `taken` is the cursor as JSON; `version` is the till's
//! version when all were taken, or -1 while some are left.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "exchange_cursor")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub partner: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub till: i64,
    pub version: i64,
    pub taken: String,
}
