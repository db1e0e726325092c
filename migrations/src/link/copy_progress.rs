//! Says how far a till's stored documents are queued for a node above whose cursor stood at `applied_seq`. There are
//! rows only while a gap is being crossed.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "copy_progress")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub till: i64,
    pub applied_seq: i64,
    pub shift: i64,
    pub receipt: i64,
    pub notes: i64,
}
