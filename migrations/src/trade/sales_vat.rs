//! Turnover and VAT of a rate in a store on a business day.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "sales_vat")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub business_day: Date,
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    /// As `VatRate::number` gives it: hundredths of a per cent for most rates, and -1 for goods without VAT.
    #[sea_orm(primary_key, auto_increment = false)]
    pub rate: i64,
    pub receipts: i64,
    pub sales: i64,
    pub returns: i64,
    pub vat: i64,
}
