//! Progress in recovering sent documents after a restore. There is a row only while a recovery is running.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "recovery")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub channel: i32,
    pub seq: i64,
    pub chain: Vec<u8>,
    /// Recovered so far.
    pub documents: i64,
}
