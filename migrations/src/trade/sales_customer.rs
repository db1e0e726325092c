//! Totals per card or phone number, store and business day.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "sales_customer")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: String,
    /// 0 for money paid for goods; otherwise a loyalty programme, for points earned and taken back.
    #[sea_orm(primary_key, auto_increment = false)]
    pub asset: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub business_day: Date,
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    pub receipts: i64,
    pub sales: i64,
    pub returns: i64,
    /// Changed since the customer's tier was last checked.
    pub is_due: bool,
}
