//! A closed receipt, or a cancelled or parked one that used up a number. Amounts are in minor units.

use super::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "receipt")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub uid: Uuid,
    pub store: String,
    pub till: i64,
    pub sequence: i64,
    pub business_day: Date,
    pub hour: i64,
    /// "sale", "return", "cancelled" or "parked".
    pub kind: String,
    pub total: i64,
    pub at_ms: i64,
    /// `messages::v1::receipt::Receipt` as received.
    pub body: Vec<u8>,
    pub shift: i64,
    /// What identifies the fiscal document, if there is one.
    pub fiscal_device: Option<String>,
    pub fiscal_number: Option<i64>,
}
