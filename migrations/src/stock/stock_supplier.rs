//! A row is a supplier, with the days from an order to its delivery and to the next order, and from an invoice
//! to its payment. `balance` is the sum of its entries in `stock_debt`.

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
    pub email: String,
    pub address: String,
    pub payment_days: Option<i64>,
    pub balance: i64,
    pub archived: i64,
}
