//! A block of a dataset's last import, kept so that it can be undone. `edits` holds the packed rows before and after;
//! import ids sort by time.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "import_block")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub dataset: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub import_id: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    pub file: String,
    pub edits: Vec<u8>,
}
