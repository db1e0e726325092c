//! The business days that are summed in `sales_chain`, each with its count of receipts at that time. A higher count in
//! `sales_store` means that the sums are out of date.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "sales_chain_day")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub business_day: Date,
    pub receipts: i64,
}
