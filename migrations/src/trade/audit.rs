//! An event for the loss prevention report, keyed by the id of its document.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "audit")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub document: Uuid,
    pub store: String,
    pub till: i64,
    pub shift: i64,
    pub business_day: Date,
    pub at_ms: i64,
    /// Seconds by which the till's clock is east of UTC.
    pub offset_s: i64,
    /// A serialised `messages::v1::document::AuditKind`.
    pub kind: String,
    pub operator: String,
    pub subject: String,
    pub reason: String,
    pub approver: Option<String>,
    pub amount: Option<i64>,
    pub receipt: Option<Uuid>,
}
