//! A row is a supplier, with the days from an order to its delivery and to the next order.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_supplier")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub name: String,
    pub tax_number: String,
    pub contact: String,
    pub lead_days: i64,
    pub interval_days: i64,
}
