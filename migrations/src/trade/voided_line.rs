//! A line of a receipt that was voided, in whole or in part.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "voided_line")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub business_day: Date,
    #[sea_orm(primary_key, auto_increment = false)]
    pub store: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub till: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub sequence: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub line: i64,
    #[sea_orm(primary_key, auto_increment = false)]
    pub partial: bool,
    /// When the receipt ended.
    pub at_ms: i64,
    /// Seconds by which the till's clock is east of UTC.
    pub offset_s: i64,
    /// As in table `receipt`.
    pub kind: String,
    pub operator: String,
    /// Who approved voids on the receipt; may be empty.
    pub approver: String,
    pub code: String,
    pub name: String,
    /// In thousandths.
    pub quantity: i64,
    /// In minor units.
    pub amount: i64,
}
