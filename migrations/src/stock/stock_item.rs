//! A row is a catalogue item in the stock ledger's search index. Line breaks separate its `barcodes`. `deposit` is the
//! code of the deposit that is charged with it.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_item")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub code: String,
    pub name: String,
    pub search: String,
    pub item_group: String,
    pub barcodes: String,
    pub deposit: Option<String>,
    pub product: Option<String>,
    /// The item was merged, and this one stands for it today.
    pub successor: Option<String>,
}
