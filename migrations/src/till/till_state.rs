//! Row 1 holds a till's state, row 2 notes restored documents that were not yet compared with the fiscal device, and
//! row 3 holds the head before the oldest journal entry that is kept.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "till_state")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: i64,
    pub body: Vec<u8>,
}
