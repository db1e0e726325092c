//! Snapshots of accounts after a block, which speed up startup.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "account_page")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    /// The block number.
    pub as_of: i64,
    /// Covers `number`, `as_of` and `bytes`.
    pub checksum: i64,
    pub bytes: Vec<u8>,
}
