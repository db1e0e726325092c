//! Cash put into a drawer or taken out of it, keyed by the id of its document.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "cash_movement")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub document: Uuid,
    pub store: String,
    pub till: i64,
    pub shift: i64,
    pub at_ms: i64,
    pub operator: String,
    pub amount: i64,
    pub reason: String,
    /// A serialised `messages::v1::document::CashKind`.
    pub kind: String,
    pub offset_s: i64,
}
