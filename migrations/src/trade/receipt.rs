//! A closed receipt, or a cancelled or parked one that used up a number. Amounts are in minor units.

use crate::entity::*;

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

impl Entity {
    /// The receipt with this number at this till.
    pub fn find_by_number(store: &str, till: u32, sequence: i64) -> sea_orm::Select<Entity> {
        let of_till = Entity::find().filter(Column::Store.eq(store)).filter(Column::Till.eq(i64::from(till)));
        of_till.filter(Column::Sequence.eq(sequence))
    }
}
