//! The quantity, in thousandths, that the return `by_uid` took back from a line of the sale `of_uid`.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "returned")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub of_uid: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub line: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub by_uid: String,
    pub quantity: i64,
}
